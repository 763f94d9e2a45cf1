package meridian.coordinate.routing;

import meridian.model.Limits;

/// A coordinator's timeouts and admission limits.
///
/// @param resendMicros the minimum wait for a vote before requesting it again, from every replica
/// @param readMicros the minimum wait for a read before trying the next replica
/// @param finishMicros how long an unacknowledged decision is resent; the participants then resolve
///   the transaction themselves
/// @param rememberMicros how long an outcome is cached for client retries
/// @param inFlightMax the maximum number of transactions in flight; more are refused
/// @param readsMax the maximum number of reads in flight; more are refused
/// @param skewMillisMax how far a transaction's begin time may be ahead of this clock
/// @param ageMillisMax how far it may be behind

public record CoordinatorLimits(
    long resendMicros,
    long readMicros,
    long finishMicros,
    long rememberMicros,
    int inFlightMax,
    int readsMax,
    long skewMillisMax,
    long ageMillisMax) {
  /// The production defaults.
  public static final CoordinatorLimits DEFAULT =
      new CoordinatorLimits(
          600_000,
          600_000,
          10_000_000,
          60_000_000,
          20_000,
          50_000,
          1_000,
          2 * Limits.TXN_MILLIS_MAX);

  /// Returns a copy that admits no transaction id that shards might treat as forgotten, since its
  /// outcome would stay unknown (rules C7 and L2). The margin covers delays and clock offsets.
  ///
  /// @param outcomeMillis how long shards retain outcomes
  public CoordinatorLimits within(long outcomeMillis) {
    return new CoordinatorLimits(
        resendMicros,
        readMicros,
        finishMicros,
        rememberMicros,
        inFlightMax,
        readsMax,
        skewMillisMax,
        Math.min(ageMillisMax, outcomeMillis * 3 / 4));
  }
}
