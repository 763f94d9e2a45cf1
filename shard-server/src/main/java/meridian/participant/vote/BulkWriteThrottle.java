package meridian.participant.vote;

import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.participant.group.Settings;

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

  /// The longest delay on the fast path. A retry must be admitted before an elector reports its
  /// tentative vote, which aborts the transaction (rule E5).
  private final long fastDelayMillisMax;

  private KeyRange keys = KeyRange.NONE;
  private Timestamp until = Timestamp.ZERO;
  private long balanceBytes;

  BulkWriteThrottle(Settings settings) {
    this.fastDelayMillisMax = Math.min(DELAY_MILLIS_MAX, settings.orphanMicros() / 1_000 / 2);
  }

  /// Notes a chunk of a copy that has not caught up.
  public void copied(KeyRange moving, long bytes, Timestamp clock) {
    keys = moving;
    until = clock.plusMillis(DELAY_MILLIS_MAX);
    balanceBytes = Math.min(balanceBytes + bytes / COPIED_PER_WRITTEN, BALANCE_BYTES_MAX);
  }

  /// Returns whether a part may be voted on now, and if so charges it.
  boolean tryAdmit(PrepareTxn request, Timestamp clock) {
    TxnPart part = request.part();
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
    if (balanceBytes <= 0 && mayWait(request, clock)) {
      return false;
    }
    balanceBytes = Math.max(balanceBytes - bytes, -BALANCE_BYTES_MAX);
    return true;
  }

  private boolean mayWait(PrepareTxn request, Timestamp clock) {
    TxnPart part = request.part();
    long delayMillis = request.fast() ? fastDelayMillisMax : DELAY_MILLIS_MAX;
    return clock.isBefore(part.ts().plusMillis(delayMillis))
        && clock.plusMillis(DELAY_MILLIS_MAX).isBefore(part.deadline());
  }
}
