package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.IntervalValue;
import meridian.sql.types.PostgresTimeZones;
import org.h2.api.IntervalQualifier;
import org.h2.util.IntervalUtils;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueInterval;
import org.h2.value.ValueNull;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestampTimeZone;

/// Functions on times and intervals. An interval argument is one of H2's, or PostgreSQL's text for
/// one.
public final class IntervalLibrary {
  private static final Pattern FORMAT_FIELD =
      Pattern.compile(
          "(?i)\"([^\"]*)\"|(FM)?(YYYY|HH24|HH12|HH|MM|DD(?!D)|MI|SS(?!SS)|MS|US|[A-Z]+)");

  private IntervalLibrary() {}

  static void register() {
    strict("interval", in -> interval(in.get(0)));
    strict("interval_length", in -> interval(in.get(0)).length());
    strict("interval_plus", in -> interval(in.get(0)).plus(interval(in.get(1))));
    strict("interval_times", in -> interval(in.get(0)).times(in.number(1)));
    strict(
        "interval_divided",
        in -> divided(interval(in.get(0)), NumberLibrary.divisor(in.get(1)).getBigDecimal()));
    strict(
        "interval_without_months",
        in ->
            IntervalUtils.intervalFromAbsolute(
                IntervalQualifier.DAY_TO_SECOND,
                interval(in.get(0)).length().movePointRight(9).toBigInteger()));
    strict("interval_rounded", in -> inMicroseconds((ValueInterval) in.get(0)));
    strict("interval_field", in -> field(in.text(0), interval(in.get(1))));
    strict(
        "interval_to_char",
        in ->
            in.text(1).isEmpty() ? ValueNull.INSTANCE : formatted(interval(in.get(0)), in.text(1)));
    strict("interval_sum", in -> intervals(in).reduce(IntervalValue::plus));
    strict(
        "interval_avg",
        in ->
            intervals(in)
                .reduce(IntervalValue::plus)
                .map(sum -> divided(sum, BigDecimal.valueOf(intervals(in).count()))));
    Comparator<IntervalValue> byLength = Comparator.comparing(IntervalValue::length);
    strict("interval_min", in -> intervals(in).min(byLength));
    strict("interval_least", in -> intervals(in).min(byLength));
    strict("interval_max", in -> intervals(in).max(byLength));
    strict("interval_greatest", in -> intervals(in).max(byLength));
    strict("plus_interval", in -> plus(in, in.get(0), interval(in.get(1))));
    strict("age", in -> age(local(in, in.get(0)), local(in, in.get(1))));
    strict("timestamp_for_rounding", in -> DateFunctions.forRounding(in.get(0), in.session()));
    strict(
        "time_for_rounding",
        in -> DateFunctions.beforeEndOfDay(in.get(0), in.integer(1), in.session()));
    strict("date_bin", IntervalLibrary::bin);
    strict("make_time", in -> time(in, 0));
    strict(
        "make_timestamp",
        in ->
            Objects.requireNonNull(DateFunctions.makeDate(in.get(0), in.get(1), in.get(2)))
                .atTime(time(in, 3)));
    strict(
        "make_interval",
        in ->
            new IntervalValue(
                in.integer(0) * 12L + in.integer(1),
                in.integer(2) * 7L + in.integer(3),
                in.number(6)
                    .setScale(6, RoundingMode.HALF_EVEN)
                    .add(BigDecimal.valueOf(in.integer(4) * 3_600L + in.integer(5) * 60L))));
    acceptingNull("overlaps", IntervalLibrary::overlaps);
  }

  public static IntervalValue interval(Value value) {
    if (!(value instanceof ValueInterval interval)) {
      return IntervalValue.parse(value.getString());
    }
    BigInteger size = IntervalUtils.intervalToAbsolute(interval);
    if (interval.getQualifier().isYearMonth()) {
      return IntervalValue.ofMonths(size.longValueExact());
    }
    IntervalValue time = IntervalValue.ofSeconds(new BigDecimal(size, 9));
    return interval.getQualifier().hasDays() ? time.justified() : time;
  }

  private static Stream<IntervalValue> intervals(Arguments in) {
    return in.list(0).stream().filter(one -> !Arguments.isNull(one)).map(IntervalLibrary::interval);
  }

  private static IntervalValue divided(IntervalValue interval, BigDecimal divisor) {
    return interval.times(BigDecimal.ONE.divide(divisor, MathContext.DECIMAL128));
  }

  /// Rounds a tie to even, like PostgreSQL's division. H2's cast would round it up.
  private static Value inMicroseconds(ValueInterval interval) {
    return IntervalUtils.intervalFromAbsolute(
        interval.getQualifier(),
        new BigDecimal(IntervalUtils.intervalToAbsolute(interval))
            .setScale(-3, RoundingMode.HALF_EVEN)
            .toBigInteger());
  }

  private static LocalDateTime local(Arguments in, Value time) {
    return JSR310Utils.valueToLocalDateTime(time, in.session());
  }

  private static LocalTime time(Arguments in, int first) {
    long micros =
        in.number(first + 2).movePointRight(6).setScale(0, RoundingMode.HALF_EVEN).longValueExact();
    return LocalTime.of(
        in.integer(first),
        in.integer(first + 1),
        Math.toIntExact(micros / 1_000_000),
        (int) (micros % 1_000_000) * 1_000);
  }

  private static Duration duration(BigDecimal seconds) {
    return Duration.ofSeconds(
        seconds.toBigInteger().longValueExact(),
        seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
  }

  /// Adds the months and days in the session's zone, and then the time.
  static Value plus(Arguments in, Value time, IntervalValue interval) {
    Duration rest = duration(interval.seconds());
    if (time instanceof ValueTime) {
      return in.value(JSR310Utils.valueToLocalTime(time, in.session()).plus(rest));
    }
    LocalDateTime day = local(in, time).plusMonths(interval.months()).plusDays(interval.days());
    if (!(time instanceof ValueTimestampTimeZone)) {
      return in.value(day.plus(rest));
    }
    boolean isSameDay = interval.months() == 0 && interval.days() == 0;
    return in.value(
        (isSameDay
                ? JSR310Utils.valueToOffsetDateTime(time, in.session())
                : PostgresTimeZones.instant(day, in.zone()))
            .plus(rest));
  }

  /// Subtracts field by field. A borrowed month has the days of the earlier date's month.
  private static IntervalValue age(LocalDateTime later, LocalDateTime earlier) {
    if (later.isBefore(earlier)) {
      return age(/* later= */ earlier, /* earlier= */ later).negated();
    }
    long nanos = later.toLocalTime().toNanoOfDay() - earlier.toLocalTime().toNanoOfDay();
    long days = (long) later.getDayOfMonth() - earlier.getDayOfMonth() - (nanos < 0 ? 1 : 0);
    long months =
        (later.getYear() - earlier.getYear()) * 12L
            + later.getMonthValue()
            - earlier.getMonthValue()
            - (days < 0 ? 1 : 0);
    return new IntervalValue(
        months,
        days < 0 ? days + earlier.toLocalDate().lengthOfMonth() : days,
        BigDecimal.valueOf(Math.floorMod(nanos, Duration.ofDays(1).toNanos()), 9));
  }

  private static Value bin(Arguments in) {
    IntervalValue stride = interval(in.get(0));
    if (stride.months() != 0 || stride.length().signum() <= 0) {
      throw Arguments.invalid("the stride of date_bin must be positive, and have no months");
    }
    Duration since =
        in.get(1) instanceof ValueTimestampTimeZone
            ? Duration.between(
                JSR310Utils.valueToInstant(in.get(2), in.session()),
                JSR310Utils.valueToInstant(in.get(1), in.session()))
            : Duration.between(local(in, in.get(2)), local(in, in.get(1)));
    BigDecimal strides =
        BigDecimal.valueOf(since.toSeconds())
            .add(BigDecimal.valueOf(since.toNanosPart(), 9))
            .divide(stride.length(), 0, RoundingMode.FLOOR);
    return plus(in, in.get(2), IntervalValue.ofSeconds(strides.multiply(stride.length())));
  }

  private static Number field(String name, IntervalValue interval) {
    long months = interval.months();
    BigDecimal seconds = interval.seconds().remainder(BigDecimal.valueOf(60));
    return switch (name) {
      case "MILLENNIUM" -> months / 12_000;
      case "CENTURY" -> months / 1_200;
      case "DECADE" -> months / 120;
      case "YEAR", "YYYY" -> months / 12;
      case "QUARTER" -> months % 12 / 3 + 1;
      case "MONTH", "MM" -> months % 12;
      case "DAY", "DD" -> interval.days();
      case "HOUR", "HH24" -> interval.seconds().longValue() / 3_600;
      case "HH", "HH12" -> (interval.seconds().longValue() / 3_600 + 11) % 12 + 1;
      case "MINUTE", "MI" -> interval.seconds().longValue() / 60 % 60;
      case "SECOND", "SS" -> seconds;
      case "MILLISECOND", "MS" -> seconds.movePointRight(3);
      case "MICROSECOND", "US" -> seconds.movePointRight(6);
      // A year has 365.25 days here, rather than 360.
      case "EPOCH" -> interval.length().add(BigDecimal.valueOf(months / 12 * 453_600));
      default ->
          throw SqlError.unsupported(
              "the field " + name + " of an interval",
              "use years, months, days, hours, minutes or seconds");
    };
  }

  private static String formatted(IntervalValue interval, String format) {
    return FORMAT_FIELD
        .matcher(format)
        .replaceAll(
            match -> {
              if (match.group(1) != null) {
                return "$1";
              }
              String name = match.group(3).toUpperCase(Locale.ROOT);
              int digits = Map.of("YYYY", 4, "MS", 3, "US", 6).getOrDefault(name, 2);
              long value =
                  field(name, interval).longValue()
                      % (digits == 3 ? 1_000 : digits == 6 ? 1_000_000 : Long.MAX_VALUE);
              return match.group(2) != null
                  ? Long.toString(value)
                  : String.format(
                      Locale.ROOT, "%0" + (value < 0 ? digits + 1 : digits) + "d", value);
            });
  }

  private static Object overlaps(Arguments in) {
    List<List<Value>> periods =
        Stream.of(in.values().subList(0, 2), in.values().subList(2, 4))
            .map(
                ends ->
                    ends.stream()
                        .filter(one -> !Arguments.isNull(one))
                        .sorted(in.session())
                        .toList())
            .toList();
    if (periods.contains(List.<Value>of())) {
      return ValueNull.INSTANCE;
    }
    int order = in.session().compare(periods.getFirst().getFirst(), periods.getLast().getFirst());
    List<List<Value>> sorted = order <= 0 ? periods : periods.reversed();
    if (order != 0
        && in.session().compare(sorted.getLast().getFirst(), sorted.getFirst().getLast()) < 0) {
      return true;
    }
    return in.values().contains(ValueNull.INSTANCE) ? ValueNull.INSTANCE : order == 0;
  }
}
