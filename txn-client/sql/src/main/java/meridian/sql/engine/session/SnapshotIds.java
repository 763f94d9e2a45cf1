package meridian.sql.engine.session;

import java.util.HexFormat;
import java.util.regex.Pattern;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.sql.engine.types.SqlState;

/// The identifiers of exported snapshots. Each is a timestamp, so every gateway can import it.
final class SnapshotIds {
  private static final Pattern FORM = Pattern.compile("[0-7][0-9A-F]{15}");

  private SnapshotIds() {}

  static String format(Timestamp snapshot) {
    return HexFormat.of().withUpperCase().toHexDigits(snapshot.packed());
  }

  static Timestamp parse(String id, Timestamp now) {
    if (FORM.matcher(id).matches()) {
      var snapshot = new Timestamp(HexFormat.fromHexDigitsToLong(id));
      // The snapshot of idle shards can have any age. The store refuses one that it has discarded.
      if (snapshot.isAfter(Timestamp.ZERO)
          && !snapshot.isAfter(now.plusMillis(Limits.AHEAD_MILLIS_MAX))) {
        return snapshot;
      }
    }
    throw SqlState.INVALID_PARAMETER_VALUE.error(
        "invalid snapshot identifier: \"%s\": use a result of pg_export_snapshot()", id);
  }
}
