package meridian.validation;

/// The upper bits of the slot that a page names. They count a shard's rebuilds (rule N14).
public final class SlotMarks {
  private static final int SLOT_BITS = 48;

  private SlotMarks() {}

  public static long with(long mark, long slot) {
    return (mark << SLOT_BITS) | slot;
  }

  public static long of(long marked) {
    return marked >>> SLOT_BITS;
  }

  /// The slot of the log that a marked one stands for.
  public static long inLog(long marked) {
    return marked & ((1L << SLOT_BITS) - 1);
  }

  /// The same mark on a slot that is no later than a limit.
  public static long atMost(long marked, long slotMax) {
    return marked - Math.max(0, inLog(marked) - slotMax);
  }
}
