package meridian.sql.types;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;

/// An interval as PostgreSQL has it: months, days and seconds are separate, and each has a sign.
public record IntervalValue(long months, long days, BigDecimal seconds) {
  public static final IntervalValue ZERO = new IntervalValue(0, 0, BigDecimal.ZERO);
  private static final BigDecimal DAY = BigDecimal.valueOf(86_400);
  private static final Pattern PART =
      Pattern.compile(
          "\\s*+([+-]?)\\s*+(?:(\\d{1,12}):([0-5]?\\d(?:\\.\\d{1,9}+(?!:))?)(?::([0-5]?\\d(?:\\.\\d{1,9})?))?|(\\d{1,9})-(1[01]|\\d)\\b"
              + "|(\\d{1,18}(?:\\.\\d{1,20})?|\\.\\d{1,20})\\s*+([a-z]*+))[\\s,]*+");

  /// ISO 8601 with a unit after each number. Its other form, `P0001-02-03`, is not supported.
  private static final Pattern ISO =
      Pattern.compile("p(?:[-+.\\d]++[ymwd])*+(?:t(?:[-+.\\d]++[hms])*+)?");

  private static final Pattern BEFORE_TIME = Pattern.compile("[+-]?\\d++:");

  /// Parses a text such as `1 year 2 days 03:00` or `P1Y2DT3H`.
  public static IntervalValue parse(String text) {
    String words = text.toLowerCase(Locale.ROOT).strip().replaceFirst("^@", "");
    if (words.startsWith("p")) {
      if (!ISO.matcher(words).matches()) {
        throw invalid(text);
      }
      String[] halves = words.substring(1).split("t", 2);
      words = halves[0].replace("m", "mon") + (halves.length > 1 ? halves[1] : "");
    }
    boolean isAgo = words.endsWith(" ago");
    Matcher part = PART.matcher(words).region(0, words.length() - (isAgo ? 4 : 0));
    IntervalValue sum = ZERO;
    do {
      if (!part.lookingAt()) {
        throw invalid(text);
      }
      IntervalValue size = size(part, words).orElseThrow(() -> invalid(text));
      sum = sum.plus(part.group(1).equals("-") != isAgo ? size.negated() : size);
    } while (part.region(part.end(), part.regionEnd()).regionStart() < part.regionEnd());
    return sum;
  }

  private static SqlError invalid(String text) {
    return new SqlError(
        "22007",
        "invalid interval '" + text + "': write it like '1 year 2 months 3 days 04:05:06'");
  }

  private static Optional<IntervalValue> size(Matcher part, String words) {
    if (part.group(2) != null) {
      // The first two fields are hours and minutes or, with a fraction, minutes and seconds.
      BigDecimal time =
          BigDecimal.valueOf(Long.parseLong(part.group(2)) * 60).add(new BigDecimal(part.group(3)));
      var third = new BigDecimal(Objects.requireNonNullElse(part.group(4), "0"));
      return Optional.of(
          ofSeconds(time.scale() > 0 ? time : time.multiply(BigDecimal.valueOf(60)).add(third)));
    }
    if (part.group(5) != null) {
      return Optional.of(
          ofMonths(Long.parseLong(part.group(5)) * 12 + Long.parseLong(part.group(6))));
    }
    String name = part.group(8);
    if (name.isEmpty()) {
      name =
          part.end() == part.regionEnd()
              ? "s"
              : BEFORE_TIME.matcher(words).region(part.end(), words.length()).lookingAt()
                  ? "d"
                  : "";
    }
    var count = new BigDecimal(part.group(7));
    return unit(name)
        .map(
            unit ->
                unit.months > 1
                    ? ofMonths(
                        count
                            .multiply(BigDecimal.valueOf(unit.months))
                            .setScale(0, RoundingMode.HALF_EVEN)
                            .longValueExact())
                    : unit.seconds.signum() > 0
                        ? ofSeconds(
                            unit.seconds.multiply(count).setScale(6, RoundingMode.HALF_DOWN))
                        : unit.times(count));
  }

  /// Returns the length of a unit, given by any of its names in lower case.
  public static Optional<IntervalValue> unit(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "millennium", "millennia" -> ofMonths(12_000);
          case "century", "centuries" -> ofMonths(1_200);
          case "decade", "decades" -> ofMonths(120);
          case "year", "years", "yr", "yrs", "y" -> ofMonths(12);
          case "month", "months", "mon", "mons" -> ofMonths(1);
          case "week", "weeks", "w" -> new IntervalValue(0, 7, BigDecimal.ZERO);
          case "day", "days", "d" -> new IntervalValue(0, 1, BigDecimal.ZERO);
          case "hour", "hours", "hr", "hrs", "h" -> ofSeconds(BigDecimal.valueOf(3_600));
          case "minute", "minutes", "min", "mins", "m" -> ofSeconds(BigDecimal.valueOf(60));
          case "second", "seconds", "sec", "secs", "s" -> ofSeconds(BigDecimal.ONE);
          case "millisecond", "milliseconds", "msec", "msecs", "ms" ->
              ofSeconds(BigDecimal.valueOf(1, 3));
          case "microsecond", "microseconds", "usec", "usecs", "us" ->
              ofSeconds(BigDecimal.valueOf(1, 6));
          default -> null;
        });
  }

  public static IntervalValue ofMonths(long months) {
    return new IntervalValue(months, 0, BigDecimal.ZERO);
  }

  public static IntervalValue ofSeconds(BigDecimal seconds) {
    return new IntervalValue(0, 0, seconds);
  }

  public IntervalValue plus(IntervalValue other) {
    return new IntervalValue(
        Math.addExact(months, other.months),
        Math.addExact(days, other.days),
        seconds.add(other.seconds));
  }

  public IntervalValue negated() {
    return new IntervalValue(-months, -days, seconds.negate());
  }

  /// Multiplies each field. A fraction of a month becomes days, and a fraction of a day seconds.
  public IntervalValue times(BigDecimal factor) {
    BigDecimal[] newMonths = split(factor.multiply(BigDecimal.valueOf(months)));
    BigDecimal[] newDays =
        split(
            factor
                .multiply(BigDecimal.valueOf(days))
                .add(
                    newMonths[1]
                        .multiply(BigDecimal.valueOf(30))
                        .setScale(6, RoundingMode.HALF_EVEN)));
    return new IntervalValue(
        newMonths[0].longValueExact(),
        newDays[0].longValueExact(),
        factor.multiply(seconds).add(newDays[1].multiply(DAY)).setScale(6, RoundingMode.HALF_EVEN));
  }

  private static BigDecimal[] split(BigDecimal number) {
    return number.setScale(15, RoundingMode.HALF_EVEN).divideAndRemainder(BigDecimal.ONE);
  }

  /// Turns every 24 hours into a day.
  public IntervalValue justified() {
    BigDecimal[] parts = new IntervalValue(0, days, seconds).length().divideAndRemainder(DAY);
    return new IntervalValue(months, parts[0].longValueExact(), parts[1]);
  }

  /// The seconds by which intervals are compared, with 30 days to a month.
  public BigDecimal length() {
    return BigDecimal.valueOf(Math.addExact(Math.multiplyExact(months, 30), days))
        .multiply(DAY)
        .add(seconds);
  }

  /// Returns the size of the seconds as `HH:MM:SS`.
  public String time() {
    BigDecimal[] parts = seconds.abs().divideAndRemainder(BigDecimal.valueOf(60));
    long minutes = parts[0].longValueExact();
    return String.format(
        Locale.ROOT,
        "%02d:%02d:%s%s",
        minutes / 60,
        minutes % 60,
        parts[1].intValue() < 10 ? "0" : "",
        parts[1].stripTrailingZeros().toPlainString());
  }

  /// Returns PostgreSQL's text.
  @Override
  public String toString() {
    var words = new ArrayList<String>();
    long[] counts = {months / 12, months % 12, days};
    boolean followsNegative = false;
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] != 0) {
        words.add(
            (followsNegative && counts[i] > 0 ? "+" : "")
                + counts[i]
                + List.of(" year", " mon", " day").get(i)
                + (counts[i] == 1 ? "" : "s"));
        followsNegative = counts[i] < 0;
      }
    }
    if (words.isEmpty() || seconds.signum() != 0) {
      words.add((seconds.signum() < 0 ? "-" : followsNegative ? "+" : "") + time());
    }
    return String.join(" ", words);
  }
}
