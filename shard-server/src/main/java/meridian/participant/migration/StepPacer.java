package meridian.participant.migration;

import java.util.OptionalLong;
import meridian.node.Now;

/// Leaves a node as much time for its clients as the last step of a long scan has taken. A step
/// that reads from disk can outlast any fixed interval, and the next would follow immediately.
final class StepPacer {
  private static final long PAUSE_MICROS_MAX = 250_000;

  /// When the last step began, until the next tick shows its duration.
  private OptionalLong begunMicros = OptionalLong.empty();

  private long dueMicros = Long.MIN_VALUE;

  void stepped(Now now) {
    begunMicros = OptionalLong.of(now.monotonicMicros());
  }

  /// Whether the pause is over. Call it at every tick.
  boolean isDue(Now now) {
    long micros = now.monotonicMicros();
    if (begunMicros.isPresent()) {
      long begun = begunMicros.getAsLong();
      dueMicros = begun + 2 * Math.min(micros - begun, PAUSE_MICROS_MAX);
      begunMicros = OptionalLong.empty();
    }
    return micros >= dueMicros;
  }
}
