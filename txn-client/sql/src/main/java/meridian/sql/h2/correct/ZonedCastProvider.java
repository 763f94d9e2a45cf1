package meridian.sql.h2.correct;

import org.h2.api.JavaObjectSerializer;
import org.h2.engine.CastDataProvider;
import org.h2.engine.Mode;
import org.h2.table.Column;
import org.h2.util.TimeZoneProvider;
import org.h2.value.ValueTimestampTimeZone;

/// The cast settings of a writing session, with the time zone replaced by that of the session that
/// is changing a column's type.
record ZonedCastProvider(CastDataProvider writer, TimeZoneProvider currentTimeZone)
    implements CastDataProvider {
  /// Returns the cast settings for the temporary column of an online type change. That column's
  /// comment holds the time zone, if the conversion can depend on one.
  static CastDataProvider of(Column guard, CastDataProvider writer) {
    String zone = guard.getComment();
    return zone == null || zone.isEmpty()
        ? writer
        : new ZonedCastProvider(writer, TimeZoneProvider.ofId(zone));
  }

  @Override
  public ValueTimestampTimeZone currentTimestamp() {
    return writer.currentTimestamp();
  }

  @Override
  public Mode getMode() {
    return writer.getMode();
  }

  @Override
  public JavaObjectSerializer getJavaObjectSerializer() {
    return writer.getJavaObjectSerializer();
  }

  @Override
  public boolean zeroBasedEnums() {
    return writer.zeroBasedEnums();
  }
}
