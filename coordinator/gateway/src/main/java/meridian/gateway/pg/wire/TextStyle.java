package meridian.gateway.pg.wire;

import java.time.ZoneId;

/// The settings that affect the text of a value.
///
/// @param extraFloatDigits if positive, floats are exact; otherwise it is added to their precision
public record TextStyle(ZoneId zone, boolean hasIsoIntervals, int extraFloatDigits) {
  public static TextStyle standard(ZoneId zone) {
    return new TextStyle(zone, false, 1);
  }
}
