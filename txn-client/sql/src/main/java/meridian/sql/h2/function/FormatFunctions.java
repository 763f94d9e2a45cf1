package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.sql.Connection;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.types.PostgresTimeZones;
import org.h2.engine.SessionLocal;
import org.h2.expression.ValueExpression;
import org.h2.expression.function.ToCharFunction;
import org.h2.message.DbException;
import org.h2.mode.ToDateParser;
import org.h2.util.JSR310Utils;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueInterval;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/// TO_CHAR, TO_DATE and TO_TIMESTAMP. H2 implements Oracle's formats; these correct the patterns
/// that PostgreSQL defines differently.
public final class FormatFunctions {
  /// Matches one format field. The alternatives are tried in order.
  private static final Pattern FIELD =
      Pattern.compile(
          "(?is)\"[^\"]*\"|FM|FF\\d?|Y,YYY|IYYY|YYYY|RRRR|I?YYY?|IY|RR|RM|MONTH|MON|MM|MI|MS|US|IDDD|ID"
              + "|IW|WW|DDD|DD|DAY|DY|HH24|HH12|HH|SSSSS?|SS|[AP]\\.?M\\.?|TZ[HMRD]|.");

  private static final Pattern PADDED =
      Pattern.compile("[IY]Y+|MONTH|MM|RM|[IW]W|I?DDD|DD|DAY|HH\\d*|MI|SS");

  private static final Pattern PADDING = Pattern.compile("^0+(?=\\d)| +$");

  private static final Pattern MERIDIEM = Pattern.compile("[AP]\\.?M\\.?");

  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /// The format fields that H2 would skip or misread when parsing. The single letters include W and
  /// parts of OF and TZ.
  private static final Set<String> UNREADABLE =
      Set.of("IYYY", "IW", "ID", "IDDD", "WW", "W", "O", "Z", "IYY", "IY", "I", "Y", "D", "SSSS");

  private FormatFunctions() {}

  /// @param options the format, and H2's parameters for it
  public static @Nullable String toChar(Connection connection, Value value, Value... options) {
    if (isNull(value) || isNull(options)) {
      return null;
    }
    refuseInterval(value, options);
    SessionLocal session = DateFunctions.session(connection);
    Value local = DateFunctions.local(session, value);
    String format = options.length > 0 ? options[0].getString() : null;
    if (format != null && DataType.isDateTimeType(value.getValueType())) {
      return printed(session, local, format);
    }
    return Optional.ofNullable(options.length == 1 ? format : null)
        .flatMap(picture -> ToCharNumberFormat.printed(value, picture))
        .orElseGet(() -> byH2(session, local, format, options.length > 1 ? options[1] : null));
  }

  static void refuseInterval(Value value, Value... options) {
    if (value instanceof ValueInterval && options.length > 0) {
      throw DbException.fromUser("0A000", "TO_CHAR of an interval is not supported: use EXTRACT");
    }
  }

  static String byH2(
      SessionLocal session, Value value, @Nullable String format, @Nullable Value parameters) {
    return new ToCharFunction(ValueExpression.get(value), null, null)
        .getValue(session, value, format == null ? null : ValueVarchar.get(format), parameters)
        .getString();
  }

  /// Formats a date or time. FM removes the padding of the next field, whereas H2 treats it as a
  /// toggle that affects only names.
  private static String printed(SessionLocal session, Value value, String format) {
    LocalDateTime time = JSR310Utils.valueToLocalDateTime(value, session);
    var corrected = new StringBuilder();
    boolean isPadded = true;
    for (Matcher fields = FIELD.matcher(format); fields.find(); ) {
      String name = fields.group().toUpperCase(Locale.ROOT);
      String field = corrected(fields.group(), time);
      if (PADDED.matcher(name).matches() && !isPadded) {
        field = '"' + PADDING.matcher(byH2(session, value, field, null)).replaceAll("") + '"';
      } else if (name.equals("RM")) {
        field = "\"%-4s\"".formatted(byH2(session, value, field, null));
      }
      isPadded = !name.equals("FM");
      corrected.append(isPadded ? field : "\"\"");
    }
    return byH2(session, value, corrected.toString(), null);
  }

  /// Replaces a field that H2 lacks or prints differently with a literal. Returns other fields
  /// unchanged.
  static String corrected(String field, LocalDateTime time) {
    int weekday = time.getDayOfWeek().getValue();
    return switch (field.toUpperCase(Locale.ROOT)) {
      case "MS" -> literal(time.get(ChronoField.MILLI_OF_SECOND), 3);
      case "US" -> literal(time.get(ChronoField.MICRO_OF_SECOND), 6);
      case "SSSS" -> literal(time.get(ChronoField.SECOND_OF_DAY), 1);
      case "Y,YYY" -> literal(time.getYear() / 1000, 1) + "," + literal(time.getYear() % 1000, 3);
      case "ID" -> literal(weekday, 1);
      case "IDDD" -> literal(7 * (time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR) - 1) + weekday, 3);
      case "DDD" -> literal(time.getDayOfYear(), 3);
      default -> field;
    };
  }

  private static String literal(int number, int digits) {
    return String.format(Locale.ROOT, "\"%0" + digits + "d\"", number);
  }

  public static @Nullable LocalDate toDate(Connection connection, Value text, Value format) {
    OffsetDateTime parsed = toTimestamp(connection, text, format);
    return parsed == null ? null : parsed.toLocalDate();
  }

  public static @Nullable OffsetDateTime toTimestamp(
      Connection connection, Value value, Value format) {
    if (isNull(value, format)) {
      return null;
    }
    SessionLocal session = DateFunctions.session(connection);
    String pattern = format.getString();
    List<String> fields = fields(pattern);
    if (!Collections.disjoint(fields, UNREADABLE)
        || fields.containsAll(List.of("MS", "US"))
        || (fields.contains("HH24") && fields.stream().anyMatch(MERIDIEM.asMatchPredicate()))) {
      throw DbException.fromUser(
          "0A000",
          "the format '"
              + pattern
              + "' is not supported: instead of weeks, D, Y, SSSS, OF, TZ, MS with US, or"
              + " HH24 with AM, use DD, YYYY, SSSSS, TZH:TZM, US or HH12");
    }
    pattern = FIELD.matcher(pattern).replaceAll(one -> one.group().matches("(?i)FM") ? "" : "$0");
    OffsetDateTime time = parsed(session, value.getString(), pattern);
    if (fields.contains("YYY")) {
      int year = time.getYear() % 1000;
      time = time.withYear(year + (year >= 520 ? 1000 : year >= 70 && year < 100 ? 1900 : 2000));
    }
    checkRanges(value.getString(), fields, time);
    return fields.stream().anyMatch(field -> field.startsWith("TZ"))
        ? time
        : PostgresTimeZones.instant(
            time.toLocalDateTime(), ZoneId.of(session.currentTimeZone().getId()));
  }

  static List<String> fields(String format) {
    return FIELD
        .matcher(format)
        .results()
        .map(one -> one.group().toUpperCase(Locale.ROOT))
        .toList();
  }

  static OffsetDateTime parsed(SessionLocal session, String written, String format) {
    List<String> fields = fields(format);
    String pattern =
        FIELD.matcher(format).replaceAll(one -> one.group().matches("(?i)MS|US") ? "FF" : "$0");
    String text = written;
    if (Collections.disjoint(fields, Set.of("MM", "MON", "MONTH", "DDD", "J"))) {
      // Default to January; H2 would default to the current month.
      text = "01 " + text;
      pattern = "MM " + pattern;
    }
    Value parsed = ToDateParser.toTimestampTz(session, text, pattern);
    OffsetDateTime time = JSR310Utils.valueToOffsetDateTime(parsed, session);
    if (fields.contains("YY") && time.getYear() % 100 >= 70) {
      time = time.withYear(1900 + time.getYear() % 100);
    }
    return time;
  }

  /// Rejects out-of-range fields in a parsed date. H2 carries the excess into the next field, so
  /// February 31 would become a day in March.
  static void checkRanges(String text, List<String> fields, OffsetDateTime time) {
    Matcher number = NUMBER.matcher(text);
    int at = 0;
    for (String field : fields) {
      int digits =
          switch (field) {
            case "YYYY", "RRRR" -> 4;
            case "DDD", "YYY" -> 3;
            case "YY", "RR", "MM", "DD", "HH24", "HH12", "HH", "MI", "SS" -> 2;
            default -> 0;
          };
      if (digits == 0 && !field.matches("\\W|\"\\D*\"|MON|MONTH|[AP]\\.?M\\.?|FM")) {
        return; // the position of later numbers is not known
      }
      if (digits > 0 && number.find(at)) {
        at = Math.min(number.end(), number.start() + digits);
        int given = Integer.parseInt(text, number.start(), at, 10);
        boolean isValid =
            switch (field) {
              case "MM" -> given == time.getMonthValue();
              case "DD" -> given == time.getDayOfMonth();
              case "DDD" -> given == time.getDayOfYear();
              case "HH24" -> given < 24;
              case "HH12", "HH" -> given <= 12;
              case "MI", "SS" -> given < 60;
              default -> true;
            };
        if (!isValid) {
          throw DbException.fromUser("22008", "date or time field out of range in '" + text + "'");
        }
      }
    }
  }
}
