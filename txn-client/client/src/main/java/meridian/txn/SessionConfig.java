package meridian.txn;

import meridian.model.Limits;
import meridian.model.StageRequest;

/// The timeouts and backoffs of a session. All times are in microseconds.
///
/// @param endpoints the number of coordinators, which are ordered nearest first; at least 1
/// @param resendMicros the time without a reply after which a request is resent; doubles each time
/// @param resendMicrosMax the maximum resend timeout
/// @param connectMicros how long to wait for an endpoint before also opening the next
/// @param reopenMicros the backoff before a lost stream is reopened; doubles each time
/// @param reopenMicrosMax the maximum reopen backoff
/// @param retryMicros the approximate backoff after the first conflict; doubles each time
/// @param retryMicrosMax the maximum retry backoff
/// @param graceMicros how long after its deadline the outcome of a sent commit is still queried
/// @param bufferKeysMax how many keys and ranges an attempt buffers before it stages them
public record SessionConfig(
    int endpoints,
    long resendMicros,
    long resendMicrosMax,
    long connectMicros,
    long reopenMicros,
    long reopenMicrosMax,
    long retryMicros,
    long retryMicrosMax,
    long graceMicros,
    int bufferKeysMax) {
  public SessionConfig {
    if (endpoints < 1) {
      throw new IllegalArgumentException("a session needs an endpoint");
    }
  }

  /// Returns the defaults, which suit wide-area networks.
  public static SessionConfig of(int endpoints) {
    return new SessionConfig(
        endpoints,
        1_500_000,
        6_000_000,
        500_000,
        100_000,
        5_000_000,
        4_000,
        500_000,
        750_000,
        Limits.TXN_KEYS_MAX);
  }

  /// Returns a copy with a smaller buffer, so that a test can stage small transactions.
  public SessionConfig withBufferKeys(int count) {
    return new SessionConfig(
        endpoints,
        resendMicros,
        resendMicrosMax,
        connectMicros,
        reopenMicros,
        reopenMicrosMax,
        retryMicros,
        retryMicrosMax,
        graceMicros,
        count);
  }

  /// The most keys and ranges in one block of a stage.
  int blockKeysMax() {
    return Math.clamp(bufferKeysMax / 2, 1, StageRequest.BLOCK_KEYS_MAX);
  }

  /// Returns `firstMicros` doubled `times` times, capped at `micros`.
  static long doubled(long firstMicros, int times, long micros) {
    return times >= Long.numberOfLeadingZeros(firstMicros) - 1
        ? micros
        : Math.min(micros, firstMicros << times);
  }
}
