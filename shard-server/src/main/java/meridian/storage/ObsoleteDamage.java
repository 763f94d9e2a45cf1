package meridian.storage;

import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/// Decides which damaged log entries recovery may cut, because the stored state has their effects
/// (rule M2).
public final class ObsoleteDamage {
  private ObsoleteDamage() {}

  /// Returns the last such slot. The entry at the state's slot is needed only if others follow,
  /// since it shows whether they continue the state.
  ///
  /// @param storedSlot returns the slot of the stored state; called only if there is damage
  public static OptionalLong last(long[] damaged, long slotLast, LongSupplier storedSlot) {
    long stored = damaged.length == 0 ? 0 : storedSlot.getAsLong();
    return LongStream.of(damaged).filter(slot -> slot < stored || slotLast <= stored).max();
  }
}
