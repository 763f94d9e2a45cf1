package meridian.sql.engine.time;

import java.util.List;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// A type of times whose modifier is the number of decimal places of the seconds.
abstract class FractionalType<T extends Comparable<T>> extends Type<T> {
  static final int PRECISION_MAX = 6;

  FractionalType(Identity identity) {
    super(identity);
  }

  /// Checks a number of decimal places. More than microseconds are silently reduced.
  static int precision(Type<?> type, int places) {
    if (places < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("%s precision must not be negative", type);
    }
    return Math.min(places, PRECISION_MAX);
  }

  @Override
  public final int modifier(List<Integer> arguments) {
    if (arguments.size() != 1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid type modifier");
    }
    return precision(this, arguments.getFirst());
  }

  @Override
  public final String sqlName(int modifier) {
    return sqlName().replace(" with", "(" + modifier + ") with");
  }

  @Override
  public final int compare(T left, T right) {
    return left.compareTo(right);
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
