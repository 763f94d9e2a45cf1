package meridian.sql.engine.exec;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Function;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import org.jspecify.annotations.Nullable;

/// Keeps a result, such as a hash table, for as long as the outer columns from which it was
/// computed keep their values. A result that reads none is computed once per run.
final class Reuse<T> {
  private record Kept(@Nullable Object[] outerValues, Object result) {}

  private final int[] outerSlots;
  private final int slot;

  Reuse(Compiler compiler, BitSet outerColumns) {
    this.outerSlots = outerColumns.stream().map(compiler.slots::ofColumn).toArray();
    this.slot = compiler.slots.reserve(2);
  }

  @SuppressWarnings("unchecked")
  T get(Frame frame, Function<Memory.Account, T> compute) {
    if (frame.slots()[slot] instanceof Kept kept && isCurrent(kept, frame)) {
      return (T) kept.result();
    }
    @Nullable Object[] outerValues = new Object[outerSlots.length];
    Arrays.setAll(outerValues, i -> frame.slots()[outerSlots[i]]);
    frame.slots()[slot] = null;
    T result = compute.apply(frame.account(slot + 1));
    frame.slots()[slot] = new Kept(outerValues, result);
    return result;
  }

  /// Compares by identity, because equal values such as 1.0 and 1.00 can give different results.
  @SuppressWarnings("ReferenceEquality")
  private boolean isCurrent(Kept kept, Frame frame) {
    for (int i = 0; i < outerSlots.length; i++) {
      if (kept.outerValues()[i] != frame.slots()[outerSlots[i]]) {
        return false;
      }
    }
    return true;
  }
}
