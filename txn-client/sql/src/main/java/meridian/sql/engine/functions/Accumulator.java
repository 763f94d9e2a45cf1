package meridian.sql.engine.functions;

import org.jspecify.annotations.Nullable;

/// The state of an aggregate for one group.
public interface Accumulator<R> {
  /// Adds the arguments of one row. The caller reuses `row` afterwards.
  void add(Call row);

  /// Whether the state grows with each row, so that its memory must be accounted for.
  default boolean keepsArguments() {
    return false;
  }

  /// Returns the result for the rows so far. More rows may follow, as in a window.
  ///
  /// @param call has the types and the context, but no arguments
  @Nullable R result(Call call);
}
