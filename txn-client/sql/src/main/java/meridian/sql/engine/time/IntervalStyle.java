package meridian.sql.engine.time;

import java.util.Locale;
import meridian.sql.engine.types.Context;

/// The values of the setting `IntervalStyle`, each of which writes intervals in its own way.
public enum IntervalStyle {
  /// `1 year 2 mons 3 days 04:05:06`
  POSTGRES,
  /// `@ 1 year 2 mons 3 days 4 hours 5 mins 6 secs`
  POSTGRES_VERBOSE,
  /// `+1-2 +3 +4:05:06`
  SQL_STANDARD,
  /// `P1Y2M3DT4H5M6S`
  ISO_8601;

  private static final String[] UNITS = {"year", "mon", "day", "hour", "min"};

  public static IntervalStyle of(Context context) {
    return context
        .setting("intervalstyle")
        .map(name -> valueOf(name.toUpperCase(Locale.ROOT)))
        .orElse(POSTGRES);
  }

  public String format(Interval interval) {
    long micros = interval.micros();
    long[] parts = {
      interval.months() / 12,
      interval.months() % 12,
      interval.days(),
      micros / Micros.HOUR,
      micros / Micros.MINUTE % 60
    };
    var out = new StringBuilder();
    switch (this) {
      case POSTGRES -> postgres(out, parts, micros);
      case POSTGRES_VERBOSE -> verbose(out, parts, micros % Micros.MINUTE);
      case SQL_STANDARD -> standard(out, interval);
      case ISO_8601 -> iso(out, parts, micros);
    }
    return out.toString();
  }

  private static void postgres(StringBuilder out, long[] parts, long micros) {
    boolean afterNegative = false;
    for (int i = 0; i < 3; i++) {
      if (parts[i] != 0) {
        out.append(out.isEmpty() ? "" : " ").append(afterNegative && parts[i] > 0 ? "+" : "");
        quantity(out, parts[i], UNITS[i]);
        afterNegative = parts[i] < 0;
      }
    }
    if (out.isEmpty() || micros != 0) {
      out.append(out.isEmpty() ? "" : " ").append(micros < 0 ? "-" : afterNegative ? "+" : "");
      TimeText.clock(out, micros);
    }
  }

  /// The sign of the first part becomes `ago`, which negates all parts.
  private static void verbose(StringBuilder out, long[] parts, long secondMicros) {
    out.append('@');
    int sign = 0;
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] != 0) {
        sign = sign == 0 ? Long.signum(parts[i]) : sign;
        quantity(out.append(' '), sign * parts[i], UNITS[i]);
      }
    }
    if (secondMicros != 0) {
      sign = sign == 0 ? Long.signum(secondMicros) : sign;
      TimeText.seconds(out.append(sign * secondMicros < 0 ? " -" : " "), Math.abs(secondMicros), 1);
      out.append(Math.abs(secondMicros) == Micros.SECOND ? " sec" : " secs");
    }
    out.append(sign == 0 ? " 0" : sign < 0 ? " ago" : "");
  }

  private static void quantity(StringBuilder out, long count, String unit) {
    out.append(count).append(' ').append(unit).append(count == 1 ? "" : "s");
  }

  /// The standard has only year-month and day-time intervals, with one sign. Others get three.
  private static void standard(StringBuilder out, Interval interval) {
    long months = interval.months();
    long days = interval.days();
    long micros = interval.micros();
    String yearMonth = Math.abs(months) / 12 + "-" + Math.abs(months) % 12;
    var time =
        TimeText.afterHours(new StringBuilder().append(Math.abs(micros / Micros.HOUR)), micros);
    if (months != 0 ? days != 0 || micros != 0 : days * Long.signum(micros) < 0) {
      out.append(months < 0 ? "-" : "+").append(yearMonth);
      out.append(days < 0 ? " -" : " +").append(Math.abs(days));
      out.append(micros < 0 ? " -" : " +").append(time);
    } else if (months != 0) {
      out.append(months < 0 ? "-" : "").append(yearMonth);
    } else if (days != 0) {
      out.append(days).append(' ').append(time);
    } else {
      out.append(micros < 0 ? "-" : "").append(micros == 0 ? "0" : time);
    }
  }

  private static void iso(StringBuilder out, long[] parts, long micros) {
    out.append('P');
    for (int i = 0; i < parts.length; i++) {
      out.append(i == 3 && (micros != 0 || out.length() == 1) ? "T" : "");
      if (parts[i] != 0) {
        out.append(parts[i]).append("YMDHM".charAt(i));
      }
    }
    long secondMicros = micros % Micros.MINUTE;
    if (secondMicros != 0 || out.length() == 2) {
      TimeText.seconds(out.append(micros < 0 ? "-" : ""), Math.abs(secondMicros), 1).append('S');
    }
  }
}
