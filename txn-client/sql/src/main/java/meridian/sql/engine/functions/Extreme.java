package meridian.sql.engine.functions;

import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The state of `min` or `max`.
final class Extreme<T> implements Accumulator<T> {
  private final Type<T> declared;
  private final int sign;
  private @Nullable T best;

  /// @param sign -1 for the least value, and 1 for the greatest
  Extreme(Type<T> declared, int sign) {
    this.declared = declared;
    this.sign = sign;
  }

  @Override
  public void add(Call row) {
    T value = row.get(0, declared);
    if (best == null || Integer.signum(row.type(0).compare(best, value)) != sign) {
      best = value;
    }
  }

  @Override
  public @Nullable T result(Call call) {
    return best;
  }
}
