package meridian.gateway.pg.wire;

import java.time.ZoneId;
import meridian.sql.copy.ClientEncoding;

/// The settings that affect the text of a value.
///
/// @param extraFloatDigits if positive, floats are exact; otherwise it is added to their precision
public record TextStyle(
    ZoneId zone, boolean hasIsoIntervals, int extraFloatDigits, ClientEncoding encoding) {
  public static TextStyle standard(ZoneId zone) {
    return new TextStyle(zone, false, 1, ClientEncoding.UTF8);
  }

  public TextStyle in(ClientEncoding other) {
    return new TextStyle(zone, hasIsoIntervals, extraFloatDigits, other);
  }
}
