package meridian.model;

import java.util.Optional;

/// Internal: a hybrid logical clock (Kulkarni et al., 2014). It is monotonic except for resets,
/// stays close to the wall clock, and is ahead of every merged reading. Only senders' clock
/// readings from message envelopes are merged. Commit timestamps are not, because they are
/// deliberately chosen in the future: one client's transactions could otherwise push the clock
/// ahead, and so delay the transactions of all other clients (rule K6).
public final class Hlc {
  /// How far this clock must be ahead of the wall clock to be reset. Late messages and quick
  /// restarts put it a few seconds ahead, which needs no reset.
  private static final long RESET_LEAD_MILLIS = 30_000;

  /// The last reading given out or merged. Only `resetIfFarAhead` decreases it.
  private Timestamp last;

  /// The lower bound that keeps IDs and message timestamps from going back after a clock reset: the
  /// highest reading that a reset has discarded, or that `unique` has returned since.
  private Timestamp abandoned = Timestamp.ZERO;

  private final long offsetMillisMax;

  /// @param floor the initial reading, which keeps the clock from going back after a restart
  /// @param offsetMillisMax the maximum lead of another node's clock over this node's wall clock
  public Hlc(Timestamp floor, long offsetMillisMax) {
    this.last = floor;
    this.offsetMillisMax = offsetMillisMax;
  }

  /// Returns a new reading, greater than all readings since the last reset.
  public Timestamp tick(long wallMicros) {
    last = Timestamp.max(last.next(), Timestamp.ofMicros(wallMicros));
    return last;
  }

  /// Returns the current reading without advancing the clock.
  public Timestamp peek(long wallMicros) {
    return Timestamp.max(last, Timestamp.ofMicros(wallMicros));
  }

  /// Resets the clock to wall time if it is far ahead. Otherwise shards would refuse this node's
  /// transactions for a long time (rule K10).
  public void resetIfFarAhead(long wallMicros) {
    Timestamp wall = Timestamp.ofMicros(wallMicros);
    if (last.isAfter(wall.plusMillis(RESET_LEAD_MILLIS))) {
      abandoned = Timestamp.max(abandoned, last);
      last = wall;
    }
  }

  /// Returns a new reading for an outgoing message. Other nodes never see this clock go back, even
  /// after a reset (rule K4).
  public Timestamp stamp(long wallMicros) {
    return Timestamp.max(tick(wallMicros), abandoned);
  }

  /// Returns a new reading for an ID. It exceeds all earlier ones, even after a reset, so that no
  /// ID is reused (rule K10).
  public Timestamp unique(long wallMicros) {
    Timestamp reading = tick(wallMicros);
    if (reading.isAfter(abandoned)) {
      return reading;
    }
    abandoned = abandoned.next();
    return abandoned;
  }

  /// Merges a remote clock reading. If it is too far ahead, changes nothing and returns an error
  /// message.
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
