package meridian.node;

import java.util.OptionalLong;

/// Leaves a node as much time for its clients as the last step of a long scan has taken. A step
/// that reads from disk can outlast any fixed interval, and the next would follow immediately.
public final class StepPacer {
  private static final long PAUSE_MICROS_MAX = 250_000;

  private final long toleratedMicros;

  /// When the last step began, until the next tick shows its duration.
  private OptionalLong begunMicros = OptionalLong.empty();

  private long dueMicros = Long.MIN_VALUE;

  /// @param toleratedMicros the longest step that needs no pause
  public StepPacer(long toleratedMicros) {
    this.toleratedMicros = toleratedMicros;
  }

  public void stepped(Now now) {
    begunMicros = OptionalLong.of(now.monotonicMicros());
  }

  /// Whether the pause is over. Call it at every tick.
  public boolean isDue(Now now) {
    long micros = now.monotonicMicros();
    if (begunMicros.isPresent()) {
      long taken = micros - begunMicros.getAsLong();
      dueMicros = micros + (taken > toleratedMicros ? Math.min(taken, PAUSE_MICROS_MAX) : 0);
      begunMicros = OptionalLong.empty();
    }
    return micros >= dueMicros;
  }
}
