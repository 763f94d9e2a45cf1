package meridian.simulate.kernel;

import java.time.Duration;
import java.util.Locale;

/// A fault at a server that leads a shard, and the longest pauses that it may cause.
public enum NetworkFault {
  /// The server reaches its clients, but no other server.
  CUT_OFF(3_000, 3_000),
  /// The server's host drops all packets.
  BLACK_HOLE(2_500, 3_000),
  /// The server's packets to other regions are lost.
  ONE_WAY(3_000, 3_000),
  /// A firewall forgets all connections, and admits new ones.
  FORGOTTEN(3_000, 5_000),
  /// The server and one other cannot reach each other.
  PARTIAL(5_000, 5_000),
  /// The server and a standalone coordinator cannot reach each other.
  COORDINATOR(5_000, 5_000),
  /// Large packets to and from the server's region are lost, but small ones pass.
  LARGE_PACKETS(5_000, 5_000),
  /// All links between regions lose 5 % of their packets.
  LOSS(5_000, 5_000);

  private final int commitMillisMax;
  private final int eventMillisMax;

  NetworkFault(int commitMillisMax, int eventMillisMax) {
    this.commitMillisMax = commitMillisMax;
    this.eventMillisMax = eventMillisMax;
  }

  public Duration commitPauseMax() {
    return Duration.ofMillis(commitMillisMax);
  }

  public Duration eventPauseMax() {
    return Duration.ofMillis(eventMillisMax);
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
