package meridian.model;

import java.util.Optional;

/// Internal: a hybrid logical clock, which is monotonic except for resets, stays close to the wall
/// clock, and is ahead of every reading that it has been shown (Kulkarni et al., 2014). Only what
/// an envelope says its sender's clock was is shown to it; commit timestamps lie in the future by
/// design and never are (rule K6).
public final class Hlc {
  /// Late messages and quick restarts cause leads of seconds, which end by themselves.
  private static final long RESET_LEAD_MILLIS = 30_000;

  /// The last reading given out or merged. Only `resetIfFarAhead` decreases it.
  private Timestamp last;

  /// The highest reading that a reset has given up, or that `unique` has returned since.
  private Timestamp abandoned = Timestamp.ZERO;

  private final long offsetMillisMax;

  /// @param floor where to go on from, so that a restart does not go back
  /// @param offsetMillisMax how far ahead of this node's wall clock another's may be
  public Hlc(Timestamp floor, long offsetMillisMax) {
    this.last = floor;
    this.offsetMillisMax = offsetMillisMax;
  }

  /// A new reading, above all since the last reset.
  public Timestamp tick(long wallMicros) {
    last = Timestamp.max(last.next(), Timestamp.ofMicros(wallMicros));
    return last;
  }

  /// The present reading, without using one up.
  public Timestamp peek(long wallMicros) {
    return Timestamp.max(last, Timestamp.ofMicros(wallMicros));
  }

  /// Returns to the wall clock from a reading that shards would refuse for a long time (rule K10).
  public void resetIfFarAhead(long wallMicros) {
    Timestamp wall = Timestamp.ofMicros(wallMicros);
    if (last.isAfter(wall.plusMillis(RESET_LEAD_MILLIS))) {
      abandoned = Timestamp.max(abandoned, last);
      last = wall;
    }
  }

  /// A new reading for other nodes. It is not below any earlier one, even after a reset (rule K4).
  public Timestamp stamp(long wallMicros) {
    return Timestamp.max(tick(wallMicros), abandoned);
  }

  /// A new reading for an id. It is above all earlier ones, even after a reset (rule K10).
  public Timestamp unique(long wallMicros) {
    Timestamp reading = tick(wallMicros);
    if (reading.isAfter(abandoned)) {
      return reading;
    }
    abandoned = abandoned.next();
    return abandoned;
  }

  /// Takes note of another clock, unless it is too far ahead: then nothing changes, and the
  /// complaint says so.
  public Optional<String> merge(Timestamp remote, long wallMicros) {
    Timestamp bound = Timestamp.ofMicros(wallMicros).plusMillis(offsetMillisMax);
    if (remote.isAfter(bound)) {
      return Optional.of(
          "a clock is "
              + (remote.millis() - wallMicros / 1_000)
              + " ms ahead, the limit is "
              + offsetMillisMax
              + " ms");
    }
    last = Timestamp.max(last, remote);
    return Optional.empty();
  }
}
