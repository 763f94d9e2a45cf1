package meridian.sql.engine.time;

import static meridian.sql.engine.time.BadInput.require;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.time.Tokenizer.Shape;
import meridian.sql.engine.time.Tokenizer.Token;

/// The input parser of `interval`. It reads `1 day 2 hours ago`, the SQL standard's `1-2 3 4:05:06`
/// and ISO 8601's `P1DT2H`. Tokens are read from the right, because a unit follows its number.
public final class IntervalParser {
  private static final int LENGTH_MAX = 256;

  private final IntervalFields fields;
  private final IntervalSum sum = new IntervalSum();
  private final EnumSet<Unit> given = EnumSet.noneOf(Unit.class);

  /// The unit of the next number to the left. No number may stand before `ago`.
  private Optional<Unit> unit;

  /// Whether a leading minus applies to all fields, as the SQL standard says.
  private boolean allNegative;

  private IntervalParser(IntervalFields fields) {
    this.fields = fields;
    this.unit = Optional.of(fields.last);
  }

  public static Interval parse(String text, IntervalFields fields, IntervalStyle style) {
    try {
      try {
        return new IntervalParser(fields).read(Tokenizer.split(text, LENGTH_MAX), style);
      } catch (BadInput bad) {
        if (bad != BadInput.SYNTAX) {
          throw bad;
        }
        return IsoIntervalParser.parse(text);
      }
    } catch (BadInput bad) {
      throw (bad == BadInput.FIELD ? BadInput.INTERVAL_FIELD : bad).in("interval", text);
    } catch (ArithmeticException _) {
      throw BadInput.INTERVAL_FIELD.in("interval", text);
    }
  }

  private Interval read(List<Token> tokens, IntervalStyle style) {
    allNegative =
        style == IntervalStyle.SQL_STANDARD
            && !tokens.isEmpty()
            && tokens.getFirst().text().startsWith("-")
            && tokens.stream().skip(1).noneMatch(token -> token.text().matches("[-+].*"));
    boolean ago = false;
    for (Token token : tokens.reversed()) {
      String text = token.text();
      if (token.shape() == Shape.WORD) {
        ago |= text.equals("ago");
        unit = Unit.find(text);
        require(unit.isPresent() || text.equals("ago"));
      } else if (token.shape() == Shape.CLOCK) {
        time(clock(text));
      } else if (token.shape() == Shape.SIGNED && text.contains(":")) {
        signedClock(text);
      } else {
        quantity(text);
      }
    }
    require(!given.isEmpty());
    if (ago) {
      sum.negate();
    }
    return sum.total();
  }

  private long clock(String text) {
    Digits.Clock clock = new Digits(text).clock(fields == IntervalFields.MINUTE_TO_SECOND);
    return Math.addExact(
        Math.multiplyExact(clock.hours(), Micros.HOUR),
        Micros.of(0, clock.minutes(), clock.seconds(), clock.micros()));
  }

  /// A token that is no time is no quantity either, but gets the error of one.
  private void signedClock(String text) {
    long micros;
    try {
      micros = clock(text.substring(1));
    } catch (BadInput | ArithmeticException _) {
      quantity(text);
      return;
    }
    time(text.startsWith("-") ? -micros : micros);
  }

  private void time(long micros) {
    sum.setTime(allNegative ? -Math.abs(micros) : micros);
    EnumSet.range(Unit.MICROSECOND, Unit.HOUR).forEach(this::give);
    unit = Optional.of(Unit.DAY);
  }

  private void quantity(String text) {
    int sign = text.startsWith("-") ? -1 : 1;
    var digits = new Digits(text);
    long whole = digits.longValue();
    if (digits.skip('-')) {
      int months = digits.intValue();
      BadInput.requireInRange(months >= 0 && months < 12);
      require(digits.atEnd());
      whole = Math.addExact(Math.multiplyExact(whole, 12), (long) sign * months);
      unit = Optional.of(Unit.MONTH);
    }
    double fraction = sign * digits.fraction();
    Unit current = unit.orElseThrow(() -> BadInput.SYNTAX);
    sum.add(
        allNegative ? -Math.abs(whole) : whole,
        allNegative ? -Math.abs(fraction) : fraction,
        current);
    give(current);
    if (current == Unit.SECOND && fraction != 0) {
      give(Unit.MILLISECOND);
      give(Unit.MICROSECOND);
    } else if (current == Unit.HOUR) {
      unit = Optional.of(Unit.DAY);
    }
  }

  private void give(Unit part) {
    require(given.add(part));
  }
}
