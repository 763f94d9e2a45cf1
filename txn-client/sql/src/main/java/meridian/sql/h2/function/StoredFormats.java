package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.sql.Connection;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.util.JSR310Utils;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// TO_CHAR, TO_DATE and TO_TIMESTAMP in defaults, checks and generated columns. Their results must
/// not change: rows and indexes hold them, and earlier drivers write to the same tables.
public final class StoredFormats {
  private static final Pattern FIELD =
      Pattern.compile(
          "(?is)\"[^\"]*\"|FM|FF\\d?|Y,YYY|IYYY|YYYY|RRRR|I?YYY?|RR|MONTH|MON|MM|MI|MS|US|IDDD|ID"
              + "|IW|DDD|DD|DAY|DY|HH24|HH12|HH|SSSSS|SS|[AP]\\.?M\\.?|TZ[HMRD]|.");

  private static final Set<String> UNREADABLE =
      Set.of("IYYY", "IW", "ID", "IDDD", "WW", "W", "O", "Z");

  private StoredFormats() {}

  /// @param options the format, and H2's parameters for it
  public static @Nullable String toChar(Connection connection, Value value, Value... options) {
    if (isNull(value) || isNull(options)) {
      return null;
    }
    FormatFunctions.refuseInterval(value, options);
    SessionLocal session = DateFunctions.session(connection);
    Value local = DateFunctions.local(session, value);
    String format = options.length > 0 ? options[0].getString() : null;
    if (format != null && DataType.isDateTimeType(value.getValueType())) {
      format = corrected(format, JSR310Utils.valueToLocalDateTime(local, session));
    }
    return FormatFunctions.byH2(session, local, format, options.length > 1 ? options[1] : null);
  }

  private static String corrected(String format, LocalDateTime time) {
    boolean isCompact = format.toUpperCase(Locale.ROOT).contains("FM");
    return FIELD
        .matcher(format)
        .replaceAll(
            field ->
                Matcher.quoteReplacement(
                    switch (field.group().toUpperCase(Locale.ROOT)) {
                      case "MS", "US", "ID" -> FormatFunctions.corrected(field.group(), time);
                      case "DDD" ->
                          isCompact
                              ? "\"" + time.getDayOfYear() + "\""
                              : FormatFunctions.corrected(field.group(), time);
                      default -> field.group();
                    }));
  }

  public static @Nullable LocalDate toDate(Connection connection, Value text, Value format) {
    OffsetDateTime parsed = toTimestamp(connection, text, format);
    return parsed == null ? null : parsed.toLocalDate();
  }

  public static @Nullable OffsetDateTime toTimestamp(
      Connection connection, Value text, Value format) {
    if (isNull(text, format)) {
      return null;
    }
    List<String> fields = FormatFunctions.fields(format.getString());
    if (!Collections.disjoint(fields, UNREADABLE)) {
      throw DbException.fromUser(
          "0A000",
          "weeks, OF and TZ are not supported in the format '"
              + format.getString()
              + "': use days, and TZH:TZM");
    }
    OffsetDateTime time =
        FormatFunctions.parsed(
            DateFunctions.session(connection), text.getString(), format.getString());
    FormatFunctions.checkRanges(
        text.getString(),
        fields.stream().takeWhile(field -> !field.matches("DDD|YYY")).toList(),
        time);
    return time;
  }
}
