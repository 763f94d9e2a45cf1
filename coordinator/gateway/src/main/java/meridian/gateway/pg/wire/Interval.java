package meridian.gateway.pg.wire;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.sql.SQLException;
import java.time.LocalTime;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.h2.function.IntervalLibrary;
import meridian.sql.types.IntervalValue;
import org.h2.api.IntervalQualifier;
import org.h2.util.IntervalUtils;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/// PostgreSQL's representation of an interval.
record Interval(int months, int days, long micros) {
  private static final long SECOND = 1_000_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final BigInteger NANOS_PER_MICRO = BigInteger.valueOf(1_000);
  private static final Pattern PART =
      Pattern.compile(
          "\\G(?:([+-]?)(\\d{1,10}):([0-5]?\\d)(?::([0-5]?\\d(?:\\.\\d{1,9})?))?(?= |$)"
              + "|([+-]?\\d{1,18}(?:\\.\\d{1,18})?) *+([a-z]++))[ ,]*+");

  /// @param value an interval of H2, or the text that represents one with both months and days
  static Interval of(Value value) {
    IntervalValue parts = IntervalLibrary.interval(value);
    return new Interval(
        Math.toIntExact(parts.months()),
        Math.toIntExact(parts.days()),
        parts.seconds().movePointRight(6).toBigInteger().longValueExact());
  }

  Value toValue() throws SQLException {
    if (months == 0) {
      long total = Math.addExact(Math.multiplyExact(days, DAY), micros);
      return IntervalUtils.intervalFromAbsolute(
          days == 0 ? IntervalQualifier.HOUR_TO_SECOND : IntervalQualifier.DAY_TO_SECOND,
          BigInteger.valueOf(total).multiply(NANOS_PER_MICRO));
    }
    if (days != 0 || micros != 0) {
      return ValueVarchar.get(
          new IntervalValue(months, days, BigDecimal.valueOf(micros, 6)).toString());
    }
    return IntervalUtils.intervalFromAbsolute(IntervalQualifier.MONTH, BigInteger.valueOf(months));
  }

  /// Parses quantities with units, and a time: `1 day 02:03:04`.
  static Interval parse(String text) {
    Matcher part = PART.matcher(text.toLowerCase(Locale.ROOT));
    var sum = new Interval(0, 0, 0);
    while (part.find()) {
      Interval next =
          part.group(5) == null
              ? clock(part)
              : quantity(new BigDecimal(part.group(5)), part.group(6));
      sum =
          new Interval(
              Math.addExact(sum.months, next.months),
              Math.addExact(sum.days, next.days),
              Math.addExact(sum.micros, next.micros));
      if (part.end() == text.length()) {
        return sum;
      }
    }
    throw new IllegalArgumentException();
  }

  private static Interval clock(Matcher part) {
    long minutes = Long.parseLong(part.group(2)) * 60 + Long.parseLong(part.group(3));
    BigDecimal seconds =
        new BigDecimal(Objects.requireNonNullElse(part.group(4), "0"))
            .add(BigDecimal.valueOf(minutes * 60));
    return time(part.group(1).equals("-") ? seconds.negate() : seconds, SECOND);
  }

  private static Interval quantity(BigDecimal count, String unit) {
    return switch (unit) {
      case "y", "year", "years" -> quantity(count.multiply(BigDecimal.valueOf(12)), "mon");
      case "mon", "mons", "month", "months" -> new Interval(count.intValueExact(), 0, 0);
      case "w", "week", "weeks" -> quantity(count.multiply(BigDecimal.valueOf(7)), "day");
      case "d", "day", "days" ->
          new Interval(
              0,
              count.toBigInteger().intValueExact(),
              time(count.remainder(BigDecimal.ONE), DAY).micros);
      case "h", "hour", "hours" -> time(count, HOUR);
      case "m", "min", "mins", "minute", "minutes" -> time(count, MINUTE);
      case "s", "sec", "secs", "second", "seconds" -> time(count, SECOND);
      case "ms", "millisecond", "milliseconds" -> time(count, 1_000);
      case "us", "microsecond", "microseconds" -> time(count, 1);
      default -> throw new IllegalArgumentException();
    };
  }

  private static Interval time(BigDecimal count, long unitMicros) {
    BigDecimal micros = count.multiply(BigDecimal.valueOf(unitMicros));
    return new Interval(0, 0, micros.setScale(0, RoundingMode.HALF_EVEN).longValueExact());
  }

  /// The text in the `postgres` interval style.
  String format() {
    var parts = new StringJoiner(" ");
    add(parts, months / 12, "year");
    add(parts, months % 12, "mon");
    add(parts, days, "day");
    if (micros != 0 || parts.length() == 0) {
      long hours = Math.abs(micros / HOUR);
      String rest = DateTimeFormats.format(LocalTime.ofNanoOfDay(Math.abs(micros % HOUR) * 1_000));
      parts.add((micros < 0 ? "-" : "") + DateTimeFormats.padded(hours, 2) + rest.substring(2));
    }
    return parts.toString();
  }

  /// The text in the `iso_8601` interval style.
  String formatIso() {
    String date = isoPart(months / 12, "Y") + isoPart(months % 12, "M") + isoPart(days, "D");
    if (micros == 0) {
      return date.isEmpty() ? "PT0S" : "P" + date;
    }
    String seconds = BigDecimal.valueOf(micros % MINUTE, 6).stripTrailingZeros().toPlainString();
    return "P"
        + date
        + "T"
        + isoPart(micros / HOUR, "H")
        + isoPart(micros % HOUR / MINUTE, "M")
        + (micros % MINUTE == 0 ? "" : seconds + "S");
  }

  private static String isoPart(long count, String unit) {
    return count == 0 ? "" : count + unit;
  }

  private static void add(StringJoiner parts, int count, String unit) {
    if (count != 0) {
      parts.add(count + " " + unit + (count == 1 ? "" : "s"));
    }
  }
}
