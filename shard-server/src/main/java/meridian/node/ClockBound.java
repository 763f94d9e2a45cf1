package meridian.node;

import java.util.Optional;
import meridian.model.Hlc;
import meridian.model.Timestamp;

/// The operator's guarantee of the maximum difference between the wall clocks of any two machines,
/// servers and coordinators alike. It allows up-to-date reads without contacting another region
/// (rule S9).
///
/// A node delays an answer that reveals a version until its clock exceeds the version's timestamp
/// by the bound. Every clock has then passed that timestamp, so any later read as of a local clock
/// sees the version.
///
/// @param millis the maximum difference; 0 if there is no guarantee
/// @param aheadMillis how far ahead of their clocks leaders close timestamps. A larger value lets
///   replicas serve reads of the current time sooner, but makes writes wait longer
public record ClockBound(long millis, long aheadMillis) {
  /// No bound: clocks may differ arbitrarily, and there is no commit wait.
  public static final ClockBound NONE = new ClockBound(0, 0);

  /// The interval at which leaders close timestamps. The closed timestamp's lead over the clock
  /// shrinks by this much during each interval.
  public static final long CLOSE_MICROS = 25_000;

  private static final long BEHIND_MICROS_MAX = 2_000_000;

  /// An allowance for processing and network queueing.
  private static final long SLACK_MILLIS = 10;

  private static final long SLACK_DIVISOR = 8;

  /// An allowance for rounding clocks and latencies to whole milliseconds.
  private static final long ROUNDING_MILLIS = 2;

  /// Returns a bound whose `aheadMillis` is small enough that writes need no commit wait: a vote's
  /// timestamp has passed by the time the vote arrives.
  ///
  /// @param voteMicros the minimum transit time of a vote
  public static ClockBound favoringWrites(long millis, long voteMicros) {
    return new ClockBound(millis, Math.max(1, voteMicros / 1_000 - millis - ROUNDING_MILLIS));
  }

  /// Returns a bound under which leaders close timestamps far enough ahead that reads do not wait.
  ///
  /// @param knownMicros the time until all replicas know that an entry is chosen
  public static ClockBound favoringReads(long millis, long knownMicros) {
    long micros = knownMicros + knownMicros / SLACK_DIVISOR + CLOSE_MICROS;
    return new ClockBound(millis, micros / 1_000 + millis + SLACK_MILLIS);
  }

  public boolean isKnown() {
    return millis > 0;
  }

  /// Returns whether every clock of the cluster has passed `ts`. The bound applies to raw machine
  /// clocks, so this machine's clock is checked as well as cluster time, which other nodes may have
  /// pushed ahead. The machine's clock counts as at most `BEHIND_MICROS_MAX` behind cluster time. A
  /// clock that is further behind violates the bound anyway, and would only delay replies.
  public boolean isPast(Timestamp ts, Now now) {
    long own = Math.max(now.machineMicros(), now.wallMicros() - BEHIND_MICROS_MAX);
    long micros = Math.min(now.wallMicros(), own);
    return !isKnown() || micros / 1_000 > ts.millis() + millis;
  }

  /// Returns a read timestamp above every version that has been revealed so far.
  ///
  /// @param hlc the hybrid logical clock, which has merged every received reading
  /// @return empty if `hlc` and this machine's clock differ by more than the bound, which makes a
  ///   clock-based read unsafe
  public Optional<Timestamp> readTimestamp(Hlc hlc, Now now) {
    Timestamp heard = hlc.peek(now.wallMicros());
    Timestamp own = Timestamp.ofMicros(now.machineMicros());
    return Math.abs(heard.millis() - own.millis()) > millis
        ? Optional.empty()
        : Optional.of(Timestamp.max(heard, own));
  }
}
