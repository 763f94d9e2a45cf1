package meridian.runtime.grpc;

import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/// Reads the large messages of an address one at a time, once that address has filled a port with
/// unfinished ones. To read all that it sends, only to throw it away, would slow all others down.
///
/// It belongs to the event loop of its port.
final class ReadTurns {
  /// A turn ends sooner with a whole message, so those who finish theirs lose little.
  static final long TURN_MILLIS = 250;

  private static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// Until when, by `System.nanoTime`.
  private final Map<String, Long> suspects = new HashMap<>();

  /// Connections that are not read, the next first.
  private final SequencedSet<Channel> waiting = new LinkedHashSet<>();

  private Optional<Channel> reading = Optional.empty();
  private long turns;

  /// A connection of this address was closed to make room.
  void suspect(String host) {
    long now = System.nanoTime();
    suspects.values().removeIf(until -> until - now < 0);
    suspects.put(host, now + SUSPECT_NANOS);
  }

  /// More of a large message has arrived.
  void arrives(String host, Channel channel) {
    Long until = suspects.get(host);
    if (until == null || until - System.nanoTime() < 0 || reading.equals(Optional.of(channel))) {
      return;
    }
    channel.config().setAutoRead(false);
    waiting.add(channel);
    if (reading.isEmpty()) {
      next();
    }
  }

  /// A connection has no large unfinished message any more, or has gone.
  void leaves(Channel channel) {
    if (waiting.remove(channel)) {
      channel.config().setAutoRead(true);
    } else if (reading.equals(Optional.of(channel))) {
      next();
    }
  }

  private void next() {
    long turn = ++turns;
    reading = waiting.isEmpty() ? Optional.empty() : Optional.of(waiting.removeFirst());
    reading.ifPresent(
        channel -> {
          channel.config().setAutoRead(true);
          var _ = channel.eventLoop().schedule(() -> end(turn), TURN_MILLIS, TimeUnit.MILLISECONDS);
        });
  }

  private void end(long turn) {
    if (turn == turns) {
      next();
    }
  }
}
