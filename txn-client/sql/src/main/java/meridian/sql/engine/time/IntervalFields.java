package meridian.sql.engine.time;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The fields that a type such as `interval day to second` names. Only the last one restricts the
/// values, and it is also the unit of a number that has none.
public enum IntervalFields {
  ALL(0x7fff, Unit.SECOND),
  YEAR(0x4, Unit.YEAR),
  MONTH(0x2, Unit.MONTH),
  DAY(0x8, Unit.DAY),
  HOUR(0x400, Unit.HOUR),
  MINUTE(0x800, Unit.MINUTE),
  SECOND(0x1000, Unit.SECOND),
  YEAR_TO_MONTH(0x6, Unit.MONTH),
  DAY_TO_HOUR(0x408, Unit.HOUR),
  DAY_TO_MINUTE(0xc08, Unit.MINUTE),
  DAY_TO_SECOND(0x1c08, Unit.SECOND),
  HOUR_TO_MINUTE(0xc00, Unit.MINUTE),
  HOUR_TO_SECOND(0x1c00, Unit.SECOND),
  MINUTE_TO_SECOND(0x1800, Unit.SECOND);

  private final int mask;
  final Unit last;

  IntervalFields(int mask, Unit last) {
    this.mask = mask;
    this.last = last;
  }

  public static Optional<IntervalFields> ofMask(int mask) {
    return Arrays.stream(values()).filter(fields -> fields.mask == mask).findFirst();
  }

  /// The bits that stand for these fields in a type modifier, which clients decode.
  public int mask() {
    return mask;
  }

  /// The words that follow `interval` in the type's name.
  public String words() {
    return this == ALL ? "" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Drops what is smaller than the last field, and rounds the seconds to `precision` places.
  public Interval restrict(Interval value, int precision) {
    if (last != Unit.SECOND) {
      return Truncation.of(last, value);
    }
    try {
      return new Interval(value.months(), value.days(), Micros.round(value.micros(), precision));
    } catch (ArithmeticException _) {
      throw TimeErrors.wrapsAround("rounding an interval");
    }
  }
}
