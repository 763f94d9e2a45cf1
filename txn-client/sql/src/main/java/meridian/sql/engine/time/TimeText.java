package meridian.sql.engine.time;

import java.time.LocalDate;
import java.time.ZoneId;

/// Writes dates and times in the output style `ISO`, and in the form that JSON uses.
public final class TimeText {
  private TimeText() {}

  static String date(Date date) {
    if (!date.isFinite()) {
      return infinity(date.days());
    }
    LocalDate day = date.toLocalDate();
    return era(calendar(new StringBuilder(13), day), day);
  }

  /// Writes a timestamp as the clocks of `zone` show it, with their offset if `zoned`.
  public static String timestamp(Timestamp value, ZoneId zone, boolean zoned) {
    return timestamp(value, zone, zoned, false);
  }

  /// Writes a timestamp as XML Schema does: with a `T`, and with the minutes of the offset.
  public static String json(Timestamp value, ZoneId zone, boolean zoned) {
    return timestamp(value, zone, zoned, true);
  }

  private static String timestamp(Timestamp value, ZoneId zone, boolean zoned, boolean json) {
    if (!value.isFinite()) {
      return infinity(value.micros());
    }
    int offset = Zones.offsetAt(zone, value);
    long local = value.micros() + offset * Micros.SECOND;
    LocalDate day = Date.calendar(Math.floorDiv(local, Micros.DAY));
    StringBuilder out = calendar(new StringBuilder(32), day).append(json ? 'T' : ' ');
    clock(out, Math.floorMod(local, Micros.DAY), value.nanos());
    if (zoned) {
      offset(out, offset).append(json && offset % 3600 == 0 ? ":00" : "");
    }
    return era(out, day);
  }

  private static String infinity(long sign) {
    return sign > 0 ? "infinity" : "-infinity";
  }

  private static StringBuilder calendar(StringBuilder out, LocalDate day) {
    padded(out, day.getYear() > 0 ? day.getYear() : 1 - day.getYear(), 4).append('-');
    padded(out, day.getMonthValue(), 2).append('-');
    return padded(out, day.getDayOfMonth(), 2);
  }

  private static String era(StringBuilder out, LocalDate day) {
    return out.append(day.getYear() > 0 ? "" : " BC").toString();
  }

  /// Appends the magnitude of `micros` as `hh:mm:ss.f`.
  static StringBuilder clock(StringBuilder out, long micros) {
    return afterHours(padded(out, Math.abs(micros / Micros.HOUR), 2), micros);
  }

  /// Appends a time of day that may have nanoseconds beyond its microseconds.
  static StringBuilder clock(StringBuilder out, long micros, int nanos) {
    if (nanos == 0) {
      return clock(out, micros);
    }
    long fraction = micros % Micros.SECOND;
    String digits = padded(new StringBuilder(), fraction * 1000 + nanos, 9).toString();
    return clock(out, micros - fraction).append('.').append(digits.replaceFirst("0+$", ""));
  }

  static StringBuilder afterHours(StringBuilder out, long micros) {
    padded(out.append(':'), Math.abs(micros / Micros.MINUTE % 60), 2);
    return seconds(out.append(':'), Math.abs(micros % Micros.MINUTE), 2);
  }

  /// Appends seconds that are not negative, with their fraction but without trailing zeros.
  static StringBuilder seconds(StringBuilder out, long micros, int width) {
    padded(out, micros / Micros.SECOND, width);
    long fraction = micros % Micros.SECOND;
    if (fraction == 0) {
      return out;
    }
    int places = 6;
    for (; fraction % 10 == 0; fraction /= 10) {
      places--;
    }
    return padded(out.append('.'), fraction, places);
  }

  static StringBuilder offset(StringBuilder out, int offsetSeconds) {
    int seconds = Math.abs(offsetSeconds);
    padded(out.append(offsetSeconds < 0 ? '-' : '+'), seconds / 3600, 2);
    if (seconds % 3600 != 0) {
      padded(out.append(':'), seconds / 60 % 60, 2);
    }
    return seconds % 60 == 0 ? out : padded(out.append(':'), seconds % 60, 2);
  }

  /// Appends a number that is not negative, with leading zeros up to `width` digits.
  static StringBuilder padded(StringBuilder out, long number, int width) {
    for (long limit = 10; width > 1; width--, limit *= 10) {
      if (number < limit) {
        out.append('0');
      }
    }
    return out.append(number);
  }
}
