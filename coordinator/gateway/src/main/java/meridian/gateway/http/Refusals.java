package meridian.gateway.http;

import java.time.Duration;
import meridian.gateway.access.MessageBudget;
import meridian.model.ErrorReason;
import meridian.txn.InvalidRequest;

/// The errors of requests that do not arrive within a port's limits.
public final class Refusals {
  private Refusals() {}

  public static InvalidRequest requestTooLarge() {
    return new InvalidRequest(
        ErrorReason.LIMIT_EXCEEDED,
        "the request has more than " + MessageBudget.MESSAGE_BYTES_MAX + " bytes: split it");
  }

  public static InvalidRequest requestTooSlow(Duration timeout) {
    return new InvalidRequest(
        ErrorReason.UNAVAILABLE,
        "the request made no progress for " + timeout.toMillis() + " ms: try again");
  }
}
