package meridian.sql.engine.time;

import static meridian.sql.engine.time.BadInput.require;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;

/// Reads the durations of ISO 8601: `P1Y2M3DT4H5M6S`, `P0001-02-03T04:05:06` and
/// `P00010203T040506`.
final class IsoIntervalParser {
  private static final Pattern NUMBER =
      Pattern.compile("-?(?:(\\d++)\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?");
  private static final Pattern EXOTIC_NUMBER = Pattern.compile("(?i)-inf|-nan|-?0x");

  /// The date or the time of a duration.
  private record Half(String designators, List<Unit> units, char separator, int packedDigits) {}

  private static final Half DATE =
      new Half("YMDW", List.of(Unit.YEAR, Unit.MONTH, Unit.DAY, Unit.WEEK), '-', 8);
  private static final Half TIME =
      new Half("HMS", List.of(Unit.HOUR, Unit.MINUTE, Unit.SECOND), ':', 6);

  private final IntervalSum sum;
  private final String text;
  private final Half half;
  private int at;

  private long whole;
  private double fraction;

  private IsoIntervalParser(IntervalSum sum, String text, Half half) {
    this.sum = sum;
    this.text = text;
    this.half = half;
  }

  static Interval parse(String text) {
    require(text.length() > 1 && text.charAt(0) == 'P');
    String[] halves = text.substring(1).split("T", 3);
    if (halves.length > 2) {
      throw SqlError.unsupported("a duration with a second T", "write it as P1DT2H");
    }
    var sum = new IntervalSum();
    for (int i = 0; i < halves.length; i++) {
      new IsoIntervalParser(sum, halves[i], i == 0 ? DATE : TIME).read();
    }
    return sum.total();
  }

  private void read() {
    for (boolean first = true; at < text.length(); first = false) {
      int digits = number();
      int designated = at < text.length() ? half.designators().indexOf(text.charAt(at)) : -1;
      if (designated >= 0) {
        sum.add(whole, fraction, half.units().get(designated));
        at++;
      } else {
        require(first);
        if (digits == half.packedDigits() && at == text.length()) {
          packed();
        } else {
          separated();
        }
      }
    }
  }

  private void packed() {
    sum.add(whole / 10_000, 0, half.units().get(0));
    sum.add(whole / 100 % 100, 0, half.units().get(1));
    sum.add(whole % 100, 0, half.units().get(2));
    sum.add(0, fraction, half.equals(DATE) ? Unit.DAY : Unit.MICROSECOND);
  }

  private void separated() {
    require(at == text.length() || text.charAt(at) == half.separator());
    sum.add(whole, fraction, half.units().getFirst());
    for (int i = 1; at < text.length(); i++) {
      require(i < 3 && text.charAt(at++) == half.separator());
      number();
      sum.add(whole, fraction, half.units().get(i));
    }
  }

  /// Reads a number, and returns how many digits precede its point.
  private int number() {
    if (EXOTIC_NUMBER.matcher(text).region(at, text.length()).lookingAt()) {
      throw SqlError.unsupported("this number in a duration", "write it in decimal digits");
    }
    Matcher number = NUMBER.matcher(text).region(at, text.length());
    require(number.lookingAt());
    double value = Double.parseDouble(number.group());
    require(Double.isFinite(value));
    BadInput.requireInRange(Math.abs(value) <= 1e15);
    whole = (long) value;
    fraction = value - whole;
    at = number.end();
    return number.end(1) - number.start(1);
  }
}
