package meridian.sql.engine.eval;

import org.jspecify.annotations.Nullable;

/// A compiled expression.
public interface Evaluator {
  @Nullable Object evaluate(@Nullable Object[] row, Frame frame);

  /// Whether a condition is true, rather than false or NULL.
  default boolean holds(@Nullable Object[] row, Frame frame) {
    return evaluate(row, frame) instanceof Boolean result && result;
  }

  /// Evaluates several expressions, from left to right.
  static @Nullable Object[] all(Evaluator[] evaluators, @Nullable Object[] row, Frame frame) {
    @Nullable Object[] values = new Object[evaluators.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = evaluators[i].evaluate(row, frame);
    }
    return values;
  }
}
