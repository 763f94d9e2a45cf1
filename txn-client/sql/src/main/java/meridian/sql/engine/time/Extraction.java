package meridian.sql.engine.time;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Implements `extract`, whose result is a `numeric`, and `date_part`, which computes in floating
/// point and therefore rounds differently.
public enum Extraction {
  EXACT,
  FLOATING;

  /// Returns a field of a local time, or of an instant as `zone` shows it.
  public @Nullable Number of(String field, Timestamp value, Optional<ZoneId> zone) {
    String type = zone.isPresent() ? "timestamp with time zone" : "timestamp without time zone";
    Unit unit = Unit.ofExtraction(field, type);
    if (!value.isFinite()) {
      return ofInfinity(unit, value.micros());
    }
    int offset = Zones.offsetAt(zone.orElse(ZoneOffset.UTC), value);
    long local = value.micros() + offset * Micros.SECOND;
    long days = Math.floorDiv(local, Micros.DAY);
    long time = Math.floorMod(local, Micros.DAY);
    return switch (unit) {
      case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR -> ofClock(unit, time);
      case TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE ->
          ofOffset(unit, zone.map(_ -> offset).orElseThrow(() -> Unit.unsupported(field, type)));
      case EPOCH -> epoch(value.micros());
      case JULIAN -> julian(days + Date.JULIAN_DAYS, time);
      default -> whole(ofDay(unit, Date.calendar(days)));
    };
  }

  public @Nullable Number of(String field, Date value) {
    Unit unit = Unit.ofExtraction(field, "date");
    if (unit.compareTo(Unit.DAY) < 0 || unit.isOffset()) {
      throw Unit.unsupported(field, "date");
    }
    if (!value.isFinite()) {
      return ofInfinity(unit, value.days());
    }
    return whole(
        switch (unit) {
          case EPOCH -> value.days() * 86_400L + Timestamp.UNIX_SECONDS;
          case JULIAN -> value.days() + Date.JULIAN_DAYS;
          default -> ofDay(unit, value.toLocalDate());
        });
  }

  public Number of(String field, Time value) {
    String type = "time without time zone";
    if (Unit.ofExtraction(field, type).isOffset()) {
      throw Unit.unsupported(field, type);
    }
    return of(field, new TimeTz(value, 0), type);
  }

  public Number of(String field, TimeTz value) {
    return of(field, value, "time with time zone");
  }

  private Number of(String field, TimeTz value, String type) {
    Unit unit = Unit.ofExtraction(field, type);
    long micros = value.time().micros();
    return switch (unit) {
      case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR -> ofClock(unit, micros);
      case TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE -> ofOffset(unit, value.offsetSeconds());
      case EPOCH ->
          this == EXACT
              ? BigDecimal.valueOf(value.utcMicros(), 6)
              : (Number) (micros / 1e6 - value.offsetSeconds());
      default -> throw Unit.unsupported(field, type);
    };
  }

  public Number of(String field, Interval value) {
    Unit unit = Unit.ofExtraction(field, "interval");
    int years = value.months() / 12;
    int months = value.months() % 12;
    return switch (unit) {
      case MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR -> ofClock(unit, value.micros());
      case DAY -> whole(value.days());
      case MONTH -> whole(months);
      case QUARTER -> whole(months / 3 + 1);
      case YEAR -> whole(years);
      case DECADE -> whole(years / 10);
      case CENTURY -> whole(years / 100);
      case MILLENNIUM -> whole(years / 1000);
      case EPOCH -> {
        // A year has 365.25 days here.
        long ofYears = years * 31_557_600L;
        long ofMonths = months * 86_400L * Interval.MONTH_DAYS;
        long ofDays = value.days() * 86_400L;
        yield this == EXACT
            ? BigDecimal.valueOf(value.micros(), 6)
                .add(BigDecimal.valueOf(ofYears + ofMonths + ofDays))
            : (Number) (value.micros() / 1e6 + ofYears + ofMonths + ofDays);
      }
      default -> throw Unit.unsupported(field, "interval");
    };
  }

  /// A field that grows with time is infinite too, and one that cycles is NULL.
  private static @Nullable Number ofInfinity(Unit unit, long sign) {
    return switch (unit) {
      case YEAR, DECADE, CENTURY, MILLENNIUM, JULIAN, ISOYEAR, EPOCH ->
          Double.valueOf(sign * Double.POSITIVE_INFINITY);
      default -> null;
    };
  }

  private Number ofClock(Unit unit, long micros) {
    long ofMinute = micros % Micros.MINUTE;
    long seconds = ofMinute / Micros.SECOND;
    long fraction = ofMinute % Micros.SECOND;
    return switch (unit) {
      case HOUR -> whole(micros / Micros.HOUR);
      case MINUTE -> whole(micros / Micros.MINUTE % 60);
      case SECOND ->
          this == EXACT ? BigDecimal.valueOf(ofMinute, 6) : (Number) (seconds + fraction / 1e6);
      case MILLISECOND ->
          this == EXACT
              ? BigDecimal.valueOf(ofMinute, 3)
              : (Number) (seconds * 1e3 + fraction / 1e3);
      default -> whole(ofMinute);
    };
  }

  private Number ofOffset(Unit unit, int seconds) {
    return whole(
        switch (unit) {
          case TIMEZONE_HOUR -> seconds / 3600;
          case TIMEZONE_MINUTE -> seconds / 60 % 60;
          default -> seconds;
        });
  }

  private static long ofDay(Unit unit, LocalDate day) {
    return switch (unit) {
      case DAY -> day.getDayOfMonth();
      case WEEK -> day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case MONTH -> day.getMonthValue();
      case QUARTER -> (day.getMonthValue() + 2) / 3;
      case YEAR -> ordinal(day.getYear(), 1);
      case ISOYEAR -> ordinal(day.get(IsoFields.WEEK_BASED_YEAR), 1);
      case DECADE -> Math.floorDiv(day.getYear(), 10);
      case CENTURY -> ordinal(day.getYear(), 100);
      case MILLENNIUM -> ordinal(day.getYear(), 1000);
      case DOW -> day.getDayOfWeek().getValue() % 7;
      case ISODOW -> day.getDayOfWeek().getValue();
      case DOY -> day.getDayOfYear();
      default -> throw new IllegalArgumentException(unit + " is not a field of a day");
    };
  }

  /// Numbers the periods of `years` years from 1 upwards after Christ, and from -1 before.
  static int ordinal(int isoYear, int years) {
    return Math.floorDiv(isoYear - 1, years) + (isoYear > 0 ? 1 : 0);
  }

  private Number epoch(long micros) {
    long shift = Timestamp.UNIX_SECONDS * Micros.SECOND;
    if (micros < Long.MAX_VALUE - shift) {
      return this == EXACT
          ? BigDecimal.valueOf(micros + shift, 6)
          : (Number) ((micros + shift) / 1e6);
    }
    // The last 30 years of the range need a division of numerics, which keeps four places.
    BigDecimal seconds = BigDecimal.valueOf(micros, 6).add(BigDecimal.valueOf(shift, 6));
    return this == EXACT
        ? seconds.setScale(4, RoundingMode.HALF_UP).setScale(6)
        : (Number) (((double) micros + shift) / 1e6);
  }

  private Number julian(long day, long time) {
    if (this == FLOATING) {
      long seconds = time / Micros.SECOND;
      return day + (seconds + time % Micros.SECOND / 1e6) / 86_400;
    }
    // A quotient of numerics has at least 16 significant digits, in groups of four places.
    int scale = 16;
    for (long leading = time; scale < 28 && leading < 86_500_000_000L; leading *= 10_000) {
      scale += 4;
    }
    return BigDecimal.valueOf(time)
        .divide(BigDecimal.valueOf(Micros.DAY), scale, RoundingMode.HALF_UP)
        .add(BigDecimal.valueOf(day));
  }

  private Number whole(long value) {
    return this == EXACT ? BigDecimal.valueOf(value) : (Number) (double) value;
  }
}
