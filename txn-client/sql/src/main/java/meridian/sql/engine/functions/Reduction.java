package meridian.sql.engine.functions;

import java.util.function.BinaryOperator;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Combines the values of a group from left to right. The result of no values is NULL.
final class Reduction<T> implements Accumulator<T> {
  private final Type<T> type;
  private final BinaryOperator<T> step;
  private @Nullable T state;

  Reduction(Type<T> type, BinaryOperator<T> step) {
    this.type = type;
    this.step = step;
  }

  @Override
  public void add(Call row) {
    T value = row.get(0, type);
    state = state == null ? value : step.apply(state, value);
  }

  @Override
  public @Nullable T result(Call call) {
    return state;
  }
}
