package meridian.client;

import meridian.txn.SessionConfig;

/// Connects clients for tests that lose every reply, and would only wait out the grace period.
final class ShortGracePeriod {
  private static final long GRACE_MICROS = 50_000;

  private ShortGracePeriod() {}

  static Database connect(Transport transport, Options options) {
    SessionConfig defaults = SessionConfig.of(transport.endpoints());
    var config =
        new SessionConfig(
            defaults.endpoints(),
            defaults.resendMicros(),
            defaults.resendMicrosMax(),
            defaults.connectMicros(),
            defaults.reopenMicros(),
            defaults.reopenMicrosMax(),
            defaults.retryMicros(),
            defaults.retryMicrosMax(),
            GRACE_MICROS,
            defaults.bufferKeysMax());
    return Meridian.connect(transport, options, config, System::nanoTime);
  }
}
