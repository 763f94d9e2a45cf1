package meridian.gateway.pg;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Set;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.PgType;
import meridian.gateway.pg.wire.TextStyle;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.h2.function.TextFunctions;
import org.h2.jdbc.JdbcConnection;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/// Casts a value to the text that a client would receive for it. The SQL engine calls this.
public final class TextCast {
  private static final Set<Integer> TYPES =
      Set.of(Value.BINARY, Value.VARBINARY, Value.JSON, Value.TIMESTAMP_TZ, Value.ARRAY, Value.ROW);

  /// The settings of the session whose statement this thread runs.
  static final ScopedValue<SessionSettings> SETTINGS = ScopedValue.newInstance();

  private TextCast() {}

  /// @param length the length of the target type, if it has one
  public static @Nullable String text(Connection engine, Value value, Value... length)
      throws SQLException {
    boolean isRounded =
        (value.getValueType() == Value.REAL || value.getValueType() == Value.DOUBLE)
            && style(ZoneOffset.UTC).extraFloatDigits() <= 0;
    if (!isRounded
        && !TYPES.contains(value.getValueType())
        && !DataType.isIntervalType(value.getValueType())) {
      return TextFunctions.text(value, length);
    }
    var zone = ZoneId.of(((JdbcConnection) engine).getSession().currentTimeZone().getId());
    byte[] text =
        Format.TEXT
            .encode(value, PgType.TEXT.oid(), style(zone).in(ClientEncoding.UTF8))
            .orElseThrow();
    return TextFunctions.text(ValueVarchar.get(new String(text, StandardCharsets.UTF_8)), length);
  }

  private static TextStyle style(ZoneId zone) {
    return SETTINGS.isBound() ? SETTINGS.get().textStyle(zone) : TextStyle.standard(zone);
  }
}
