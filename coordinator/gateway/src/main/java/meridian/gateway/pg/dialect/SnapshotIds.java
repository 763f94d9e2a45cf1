package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// The identifiers of exported snapshots. Each is a timestamp, so every gateway can import it.
public final class SnapshotIds {
  private static final Pattern FORM = Pattern.compile("[0-7][0-9A-F]{15}");

  private SnapshotIds() {}

  public static String format(Timestamp snapshot) {
    return HexFormat.of().withUpperCase().toHexDigits(snapshot.packed());
  }

  public static Timestamp parse(String id, Timestamp now) throws SQLException {
    if (FORM.matcher(id).matches()) {
      var snapshot = new Timestamp(HexFormat.fromHexDigitsToLong(id));
      if (snapshot.isAfter(now.minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX))
          && !snapshot.isAfter(now.plusMillis(Limits.AHEAD_MILLIS_MAX))) {
        return snapshot;
      }
    }
    throw new SQLException(
        "invalid snapshot identifier: \"" + id + "\": use a result of pg_export_snapshot()",
        "22023");
  }
}
