package meridian.kv;

import meridian.gateway.access.MessageBudget;

/// The memory of one call: its body, the objects parsed from that, and the rows of its response.
final class Allowance implements AutoCloseable {
  /// Enough for a transaction of the maximum size.
  static final int FIELDS_MAX = 500_000;

  /// A field of two bytes becomes an object of about this size.
  private static final int FIELD_BYTES = 64;

  private final MessageBudget.Reservation reservation;
  private final long limitBytes;
  private long chargedBytes;
  private int fields;

  Allowance(MessageBudget budget) {
    reservation = budget.reserve();
    limitBytes = budget.limitBytes();
  }

  void charge(long bytes) {
    chargedBytes += bytes;
    if (reservation.grow(bytes)) {
      return;
    }
    throw chargedBytes > limitBytes
        ? new CallFailure(
            Reason.LIMIT_EXCEEDED,
            "the call needs more than the gateway's %d bytes for messages: split it, or enlarge the heap"
                .formatted(limitBytes))
        : new CallFailure(
            Reason.UNAVAILABLE,
            "other calls occupy the gateway's %d bytes for messages: try again"
                .formatted(limitBytes));
  }

  void chargeField() {
    if (++fields > FIELDS_MAX) {
      throw new CallFailure(
          Reason.LIMIT_EXCEEDED, "the request has more than " + FIELDS_MAX + " fields: split it");
    }
    charge(FIELD_BYTES);
  }

  @Override
  public void close() {
    reservation.close();
  }
}
