package meridian.txn;

import java.util.OptionalLong;
import meridian.model.Timestamp;

/// An estimate of the coordinators' clock. Between replies it advances with the client's own clock.
///
/// When a reply arrives, the coordinator's time lies between the reply's clock reading and that
/// reading plus the round-trip time. The estimate moves to the nearest point of this interval, so a
/// delayed reply never makes it less accurate. The estimate can decrease: otherwise one fast clock
/// would make all other coordinators reject this client's transaction IDs.
final class ClockEstimate {
  private Timestamp reading = Timestamp.ZERO;
  private long readAtMicros;

  /// Updates the estimate from a coordinator's clock reading. A reading may be behind the estimate
  /// merely because the reply was slow, so the estimate is never set back below the reading plus
  /// the round-trip time. Otherwise a slow reply would make later snapshot reads too stale (rule
  /// C16).
  ///
  /// @param askedMicros when the corresponding request was made, if that is still known
  void learn(Timestamp clock, OptionalLong askedMicros, long nowMicros) {
    long behindMillis = at(nowMicros).millis() - clock.millis();
    long transitMillisMax =
        askedMicros.isPresent() ? (nowMicros - askedMicros.getAsLong()) / 1_000 : Long.MAX_VALUE;
    if (!isKnown() || behindMillis <= 0) {
      reading = clock;
      readAtMicros = nowMicros;
    } else if (behindMillis > transitMillisMax) {
      reading = clock.plusMillis(transitMillisMax);
      readAtMicros = nowMicros;
    }
  }

  /// Whether any reading was ever seen.
  boolean isKnown() {
    return reading.isAfter(Timestamp.ZERO);
  }

  Timestamp at(long nowMicros) {
    return reading.plusMillis((nowMicros - readAtMicros) / 1_000);
  }
}
