package meridian.federation.testbed;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import meridian.federation.node.LinkRouter;

/// One direction of a slow link between peer ports. Each of its two connections keeps the order of
/// its envelopes, and drops those that exceed the backlog.
public final class SlowLink {
  private static final long BACKLOG_BYTES_MAX = 16L << 20;
  private static final long SECOND = 1_000_000;

  private record Ping(long sentMicros, long dueMicros) {}

  private final long bytesPerSecond;
  private final LinkRouter router = new LinkRouter();
  private final List<Ping> pings = new ArrayList<>();
  private long lastMicros;
  private long mainFreeMicros;
  private long expressFreeMicros;
  private long carriedBytes;

  public SlowLink(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Returns the envelope's arrival time, or empty if it is dropped.
  public OptionalLong send(byte[] envelope, long nowMicros) {
    // A ping must not acknowledge what is sent after it at the same simulated time.
    long micros = Math.max(nowMicros, lastMicros + 1);
    lastMicros = micros;
    while (!pings.isEmpty() && pings.getFirst().dueMicros <= micros) {
      router.acknowledge(pings.removeFirst().sentMicros);
    }
    long transitMicros = 1 + envelope.length * SECOND / bytesPerSecond;
    return switch (router.route(envelope, micros)) {
      case DROP -> OptionalLong.empty();
      case EXPRESS -> {
        carriedBytes += envelope.length;
        mainFreeMicros += transitMicros; // The connections share the bandwidth.
        pings.replaceAll(ping -> new Ping(ping.sentMicros, ping.dueMicros + transitMicros));
        expressFreeMicros = Math.max(micros, expressFreeMicros) + transitMicros;
        yield OptionalLong.of(expressFreeMicros);
      }
      case MAIN -> {
        boolean hasRoom = (mainFreeMicros - micros) * bytesPerSecond / SECOND <= BACKLOG_BYTES_MAX;
        if (hasRoom) {
          carriedBytes += envelope.length;
          mainFreeMicros = Math.max(micros, mainFreeMicros) + transitMicros;
        }
        pings.add(new Ping(micros, mainFreeMicros));
        yield hasRoom ? OptionalLong.of(mainFreeMicros) : OptionalLong.empty();
      }
    };
  }

  public long carriedBytes() {
    return carriedBytes;
  }
}
