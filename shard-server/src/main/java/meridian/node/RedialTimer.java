package meridian.node;

/// Decides when a node replaces a connection that it has dialled to a server (rule C24).
///
/// A firewall or NAT that has forgotten a connection drops its packets without an error, but admits
/// a new one. The server pings twice per second, so a live connection is never silent for long. The
/// timer counts checks instead of time, so that a pause of this process is not silence.
public final class RedialTimer {
  public static final long CHECK_MICROS = 250_000;

  /// The handshake begins early, since it competes with those of all clients, and since a node
  /// counts as cut off after [Reachability#SILENCE_MICROS].
  private static final int SILENT_CHECKS = 3;

  /// The silence after which the new connection replaces the old one.
  private static final long CONFIRMED_MICROS = 1_250_000;

  private int silentChecks;

  /// Called every [#CHECK_MICROS].
  ///
  /// @param silenceMicros the time since any byte has arrived
  /// @return whether to dial again
  public boolean isDue(long silenceMicros) {
    silentChecks = silenceMicros < CHECK_MICROS ? 0 : silentChecks + 1;
    return silentChecks >= SILENT_CHECKS;
  }

  /// Returns how much longer the old connection must stay silent before it is given up.
  public static long microsUntilConfirmed(long silenceMicros) {
    return Math.max(0, CONFIRMED_MICROS - silenceMicros);
  }
}
