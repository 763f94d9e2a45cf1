package meridian.sql.engine.time;

import meridian.sql.engine.types.Ascii;

/// A cursor that reads the numbers within one token of a date, time or interval.
final class Digits {
  /// A time as it is written with colons. Its hours are not limited.
  record Clock(long hours, int minutes, int seconds, long micros) {}

  private final String text;
  private int at;

  Digits(String text) {
    this.text = text;
  }

  int position() {
    return at;
  }

  boolean atEnd() {
    return at == text.length();
  }

  boolean sees(char c) {
    return at < text.length() && text.charAt(at) == c;
  }

  boolean skip(char c) {
    boolean seen = sees(c);
    at += seen ? 1 : 0;
    return seen;
  }

  /// Reads an integer with an optional sign. Without digits, it reads nothing and returns 0.
  long longValue() {
    int first = sees('+') || sees('-') ? at + 1 : at;
    int end = first;
    while (end < text.length() && Ascii.isDigit(text.charAt(end))) {
      end++;
    }
    if (end == first) {
      return 0;
    }
    try {
      long value = Long.parseLong(text, at, end, 10);
      at = end;
      return value;
    } catch (NumberFormatException _) {
      throw BadInput.FIELD;
    }
  }

  int intValue() {
    long value = longValue();
    BadInput.requireInRange(value == (int) value);
    return (int) value;
  }

  /// Reads the rest of the token, which must be nothing or a point with any number of digits.
  double fraction() {
    if (atEnd()) {
      return 0;
    }
    int point = at;
    BadInput.require(skip('.'));
    for (; !atEnd(); at++) {
      BadInput.require(Ascii.isDigit(text.charAt(at)));
    }
    return at == point + 1 ? 0 : Double.parseDouble(text.substring(point));
  }

  long fractionMicros() {
    return (long) Math.rint(fraction() * Micros.SECOND);
  }

  /// Reads `h:m`, `h:m:s`, `h:m:s.f` or `m:s.f`.
  ///
  /// @param minutesFirst whether two numbers without a fraction are minutes and seconds too
  Clock clock(boolean minutesFirst) {
    long first = longValue();
    BadInput.require(skip(':'));
    int second = intValue();
    Clock clock;
    if (skip(':')) {
      clock = new Clock(first, second, intValue(), fractionMicros());
    } else if (atEnd() && !minutesFirst) {
      clock = new Clock(first, second, 0, 0);
    } else {
      long micros = fractionMicros();
      BadInput.requireInRange(first == (int) first);
      clock = new Clock(0, (int) first, second, micros);
    }
    BadInput.requireInRange(
        clock.hours >= 0
            && clock.minutes >= 0
            && clock.minutes <= 59
            && clock.seconds >= 0
            && clock.seconds <= 60);
    return clock;
  }

  /// Reads the rest of the token as `+h`, `+hhmm`, `+h:m` or `+h:m:s`.
  int offsetSeconds() {
    int length = text.length() - at;
    boolean west = skip('-');
    BadInput.require(west || skip('+'));
    int hours;
    int minutes = 0;
    int seconds = 0;
    try {
      hours = intValue();
      if (skip(':')) {
        minutes = intValue();
        seconds = skip(':') ? intValue() : 0;
      } else if (atEnd() && length > 3) {
        minutes = hours % 100;
        hours /= 100;
      }
    } catch (BadInput _) {
      throw BadInput.ZONE_OFFSET;
    }
    if ((hours | minutes | seconds) < 0 || hours > 15 || minutes > 59 || seconds > 59) {
      throw BadInput.ZONE_OFFSET;
    }
    BadInput.require(atEnd());
    int offset = hours * 3600 + minutes * 60 + seconds;
    return west ? -offset : offset;
  }
}
