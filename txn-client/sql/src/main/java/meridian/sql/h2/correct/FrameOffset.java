package meridian.sql.h2.correct;

import meridian.sql.h2.function.Functions;
import org.h2.engine.CastDataProvider;
import org.h2.value.CompareMode;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// A window frame offset that checks for cancellation whenever it is read. H2 aggregates each row's
/// frame without such a check, but rereads the offset for each row.
public final class FrameOffset extends Value {
  public static final String FUNCTION = "MERIDIAN_OFFSET";

  private final int rows;

  private FrameOffset(int rows) {
    this.rows = rows;
  }

  public static Value offset(Value rows) {
    return rows.equals(ValueNull.INSTANCE) ? rows : new FrameOffset(rows.getInt());
  }

  @Override
  public int getInt() {
    Functions.checkCancelled();
    return rows;
  }

  @Override
  public TypeInfo getType() {
    return TypeInfo.TYPE_INTEGER;
  }

  @Override
  public int getValueType() {
    return INTEGER;
  }

  @Override
  public String getString() {
    return Integer.toString(rows);
  }

  /// Prints this offset as a call of `MERIDIAN_OFFSET`, so that it survives when H2 parses a
  /// subquery again from its text.
  @Override
  public StringBuilder getSQL(StringBuilder sql, int flags) {
    return sql.append("\"PUBLIC\".\"" + FUNCTION + "\"(").append(rows).append(')');
  }

  @Override
  public int compareTypeSafe(Value other, CompareMode mode, CastDataProvider provider) {
    return Integer.compare(rows, other.getInt()); // getInt checks for cancellation
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FrameOffset offset && offset.rows == rows;
  }

  @Override
  public int hashCode() {
    return rows;
  }
}
