package meridian.participant.vote;

import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;

/// Slows large writes to keys that a migration is copying (rule H15). A load is cheaper than a
/// copy, so it would otherwise outrun the split that it has caused.

public final class BulkWriteThrottle {
  private static final long LARGE_BYTES = 32 * 1024;

  /// Clients may write one byte for this many that are copied.
  private static final int COPIED_PER_WRITTEN = 4;

  /// The most credit, and the most debt.
  private static final long BALANCE_BYTES_MAX = 1024 * 1024;

  /// The longest delay of a transaction. The throttle also ends this long after the last chunk, so
  /// a stalled copy delays nothing.
  private static final long DELAY_MILLIS_MAX = 1_000;

  private KeyRange keys = KeyRange.NONE;
  private Timestamp until = Timestamp.ZERO;
  private long balanceBytes;

  /// Notes a chunk of a copy that has not caught up.
  public void copied(KeyRange moving, long bytes, Timestamp clock) {
    keys = moving;
    until = clock.plusMillis(DELAY_MILLIS_MAX);
    balanceBytes = Math.min(balanceBytes + bytes / COPIED_PER_WRITTEN, BALANCE_BYTES_MAX);
  }

  /// Returns whether a part may be voted on now, and if so charges it.
  boolean tryAdmit(TxnPart part, Timestamp clock) {
    if (!clock.isBefore(until) || part.sizeBytes() < LARGE_BYTES) {
      return true;
    }
    long bytes =
        part.isWithin(keys)
            ? Write.totalBytes(part.writes())
            : part.writes().stream()
                .filter(write -> keys.contains(write.key()))
                .mapToLong(Write::sizeBytes)
                .sum();
    if (bytes < LARGE_BYTES) {
      return true;
    }
    if (balanceBytes <= 0 && mayWait(part, clock)) {
      return false;
    }
    balanceBytes = Math.max(balanceBytes - bytes, -BALANCE_BYTES_MAX);
    return true;
  }

  private static boolean mayWait(TxnPart part, Timestamp clock) {
    return clock.isBefore(part.ts().plusMillis(DELAY_MILLIS_MAX))
        && clock.plusMillis(DELAY_MILLIS_MAX).isBefore(part.deadline());
  }
}
