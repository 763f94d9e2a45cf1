package meridian.sql.types;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Interprets time zones as PostgreSQL does. In H2, `PST` has daylight saving time, and `BST` means
/// Bangladesh.
public final class PostgresTimeZones {
  private static final Map<String, ZoneOffset> ABBREVIATIONS =
      offsets(
          "UTC+00 GMT+00 UCT+00 Z+00 WET+00 BST+01 CET+01 MET+01 CEST+02 EET+02 EEST+03 CAT+02"
              + " EAT+03 JST+09 KST+09 AEST+10 AEDT+11 NZST+12 NZDT+13 NST-0330 AST-04 EST-05"
              + " EDT-04 CST-06 CDT-05 MST-07 MDT-06 PST-08 PDT-07 AKST-09 AKDT-08 HST-10");

  private static final Pattern NAMED =
      Pattern.compile("\\s*([-+\\d]++)[ T]([\\d:.]++) ([A-Za-z][\\w/]*+)\\s*");

  /// Matches a timestamp whose offset directly follows the minutes. ISO 8601 makes seconds
  /// optional, but H2 requires them before an offset.
  private static final Pattern WITHOUT_SECONDS =
      Pattern.compile("^(\\s*[-+\\d]++[ T]\\d\\d?:\\d\\d?)(?= ?[-+]\\d)");

  /// Matches a time with an offset such as `+0530`, which H2 reads only with a colon.
  private static final Pattern WITHOUT_COLON =
      Pattern.compile("^(\\s*[-+\\d]++[ T][\\d:.]++) ?([-+]\\d\\d)(\\d\\d)\\s*$");

  private static final Pattern ZONED =
      Pattern.compile(
          "(\\s*[-+\\d]++[ T][\\d:.]++)(?:Z| ?[-+](?:0?\\d|1[0-5])(?::[0-5]\\d){0,2}| \\w+/[\\w/]+)\\s*");

  private PostgresTimeZones() {}

  private static Map<String, ZoneOffset> offsets(String list) {
    var offsets = new HashMap<String, ZoneOffset>();
    for (String entry : list.split(" ", -1)) {
      String[] parts = entry.split("(?=[+-])", -1);
      offsets.put(parts[0], ZoneOffset.of(parts[1]));
    }
    return Map.copyOf(offsets);
  }

  public static Optional<ZoneOffset> abbreviation(String name) {
    return Optional.ofNullable(ABBREVIATIONS.get(name.toUpperCase(Locale.ROOT)));
  }

  /// Converts a local time in a zone to an instant. If a clock change repeats that time, returns
  /// the later instant.
  public static OffsetDateTime instant(LocalDateTime time, ZoneId zone) {
    return time.atZone(zone).withLaterOffsetAtOverlap().toOffsetDateTime();
  }

  /// The text of a timestamp, with an offset in place of a zone that H2 would misread.
  public static String withOffset(String text) throws SQLException {
    String separated = WITHOUT_COLON.matcher(resolved(text)).replaceFirst("$1$2:$3");
    return WITHOUT_SECONDS.matcher(separated).replaceFirst("$1:00");
  }

  /// The text of a timestamp without its zone, which a TIMESTAMP ignores. H2 would convert it.
  public static String withoutOffset(String text) throws SQLException {
    Matcher zoned = ZONED.matcher(withOffset(text));
    return zoned.matches() ? zoned.group(1) : text;
  }

  /// Normalizes a date to use hyphens and a time to use colons. Without them, H2 would mistake the
  /// offset's hyphen or colon for these separators.
  private static String separated(String date, String time) {
    return date.replaceFirst("^([-+]?\\d{4,})(\\d\\d)(\\d\\d)$", "$1-$2-$3")
        + " "
        + time.replaceFirst("^(\\d\\d)(\\d\\d)(\\d\\d)(?!\\d)", "$1:$2:$3")
            .replaceFirst("^(\\d\\d)(\\d\\d)$", "$1:$2")
            .replaceFirst("^(\\d\\d?)\\.(\\d\\d?)\\.", "$1:$2:");
  }

  private static String resolved(String text) throws SQLException {
    Matcher named = NAMED.matcher(text);
    if (!named.matches()) {
      return text;
    }
    String zone = named.group(3);
    Optional<ZoneOffset> offset = abbreviation(zone);
    if (offset.isPresent()) {
      return separated(named.group(1), named.group(2)) + offset.get();
    }
    if (ZoneId.SHORT_IDS.containsKey(zone)) {
      throw new SQLFeatureNotSupportedException(
          "the time zone abbreviation "
              + zone
              + " is not supported: write an offset, or a name such as Asia/Kolkata",
          "0A000");
    }
    try {
      var time = LocalDateTime.parse(named.group(1) + "T" + named.group(2));
      return ZoneId.of(zone).getRules().getTransition(time) == null
          ? text
          : instant(time, ZoneId.of(zone)).toString();
    } catch (DateTimeException other) {
      return text; // leave it to H2, which parses more formats and reports invalid ones
    }
  }
}
