package meridian.node;

/// Decides when a node replaces a connection that it has dialled to a server (rule C24).
///
/// A firewall or NAT that has forgotten a connection drops its packets without an error, but admits
/// a new one. The server pings twice per second, so a live connection is never silent for long. The
/// timer counts checks instead of time, so that a pause of this process is not silence.
public final class RedialTimer {
  public static final long CHECK_MICROS = 250_000;

  private static final int SILENT_CHECKS = 5;

  private int silentChecks;

  /// Called every [#CHECK_MICROS].
  ///
  /// @param silenceMicros the time since any byte has arrived
  /// @return whether to dial again
  public boolean isDue(long silenceMicros) {
    silentChecks = silenceMicros < CHECK_MICROS ? 0 : silentChecks + 1;
    return silentChecks >= SILENT_CHECKS;
  }

  /// Whether nothing has arrived since [#isDue] returned true.
  public boolean isConfirmed(long silenceMicros) {
    return silenceMicros >= SILENT_CHECKS * CHECK_MICROS;
  }
}
