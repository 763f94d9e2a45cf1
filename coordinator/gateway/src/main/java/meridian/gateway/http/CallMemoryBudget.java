package meridian.gateway.http;

import meridian.gateway.access.MessageBudget;
import meridian.model.ErrorReason;
import meridian.model.Limits;
import meridian.txn.InvalidRequest;
import meridian.txn.ReadBudget;

/// Accounts for the memory of one call: its body, the objects parsed from the body, and the rows
/// that it has read.
public final class CallMemoryBudget implements ReadBudget, AutoCloseable {
  /// The maximum number of fields in a request; enough for a transaction of maximum size.
  public static final int FIELDS_MAX = 500_000;

  /// The approximate heap size of a parsed field, which may take only two bytes on the wire.
  private static final int FIELD_BYTES = 64;

  private final MessageBudget.Reservation reservation;
  private final long limitBytes;
  private long chargedBytes;
  private long rowBytes;
  private int fields;

  public CallMemoryBudget(MessageBudget budget) {
    reservation = budget.reserve();
    limitBytes = budget.limitBytes();
  }

  public synchronized void charge(long bytes) {
    if (!reservation.grow(bytes)) {
      throw refusal(bytes);
    }
    chargedBytes += bytes;
  }

  @Override
  public synchronized void hold(long bytes) {
    long more = bytes - rowBytes;
    long headroom = headroom(bytes);
    if (!reservation.grow(more + headroom)) {
      throw refusal(more);
    }
    reservation.grow(-headroom);
    rowBytes = bytes;
  }

  /// Returns the extra memory that must be free to accept the first rows of a large read: enough
  /// for a second reply of the same size. Without this margin, concurrent reads could all start,
  /// exhaust the budget when half done, and all fail.
  private long headroom(long bytes) {
    boolean startsLargeRead = rowBytes == 0 && bytes > Limits.PORTABLE_VALUE_BYTES_MAX;
    return startsLargeRead ? Math.clamp(limitBytes - chargedBytes - bytes, 0, bytes) : 0;
  }

  private InvalidRequest refusal(long more) {
    return chargedBytes + rowBytes + more > limitBytes
        ? new InvalidRequest(
            ErrorReason.LIMIT_EXCEEDED,
            "the call needs more than the gateway's %d bytes for messages: split it, or enlarge the heap"
                .formatted(limitBytes))
        : new InvalidRequest(
            ErrorReason.RESOURCE_EXHAUSTED,
            "other calls occupy the gateway's %d bytes for messages: try again"
                .formatted(limitBytes));
  }

  public void chargeField() {
    if (++fields > FIELDS_MAX) {
      throw new InvalidRequest(
          ErrorReason.LIMIT_EXCEEDED,
          "the request has more than " + FIELDS_MAX + " fields: split it");
    }
    charge(FIELD_BYTES);
  }

  @Override
  public void close() {
    reservation.close();
  }
}
