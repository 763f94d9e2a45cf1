package meridian.sql.engine.time;

import static meridian.sql.engine.time.BadInput.require;
import static meridian.sql.engine.time.BadInput.requireInRange;

import java.time.LocalDate;
import java.util.ArrayList;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;

/// The fields of a date and time that the tokens so far have given. What a number means depends on
/// its length and on the fields that are still missing, and no field may be given twice.
final class DateTimeFields {
  static final int YEAR = 1;
  static final int MONTH = 1 << 1;
  static final int DAY = 1 << 2;
  static final int DATE = YEAR | MONTH | DAY;
  static final int TIME = 1 << 3;
  static final int ZONE = 1 << 4;
  static final int SUMMER = 1 << 5;
  static final int DST = 1 << 6;
  static final int MERIDIEM = 1 << 7;
  static final int ERA = 1 << 8;
  static final int WEEKDAY = 1 << 9;

  private static final int YEAR_MAX = 5_874_897;

  private final Context context;
  private int given;

  private int year;
  private int month;
  private int day;
  private int dayOfYear;
  private boolean shortYear;
  private boolean isJulian;
  private boolean namedMonth;
  private boolean beforeChrist;

  private long hour;
  private int minute;
  private int second;
  private long micros;
  private boolean afternoon;

  DateTimeFields(Context context) {
    this.context = context;
  }

  boolean has(int fields) {
    return (given & fields) == fields;
  }

  boolean hasAny(int fields) {
    return (given & fields) != 0;
  }

  void give(int fields) {
    require(!hasAny(fields));
    given |= fields;
  }

  /// Takes a Julian day, to which no era applies.
  void julian(int number) {
    date(Date.calendar((long) number - Date.JULIAN_DAYS));
    isJulian = true;
  }

  void date(LocalDate date) {
    give(DATE);
    year = date.getYear();
    month = date.getMonthValue();
    day = date.getDayOfMonth();
  }

  void time(long microsOfDay) {
    clock(new Digits.Clock(0, 0, 0, microsOfDay));
  }

  void clock(Digits.Clock clock) {
    give(TIME);
    hour = clock.hours();
    minute = clock.minutes();
    second = clock.seconds();
    micros = clock.micros();
  }

  void meridiem(boolean pm) {
    give(MERIDIEM);
    afternoon = pm;
  }

  void era(boolean bc) {
    give(ERA);
    beforeChrist = bc;
  }

  /// Takes the name of a month. A number that was taken for the month was the day, as in `2 Jan`.
  void monthName(int number) {
    if (has(MONTH) && !namedMonth && !has(DAY) && month >= 1 && month <= 31) {
      give(DAY);
      day = month;
    } else {
      give(MONTH);
    }
    month = number;
    namedMonth = true;
  }

  /// Takes a token such as `2026-01-02` or `02-jan-26`, which must complete the date.
  void joinedDate(String token) {
    var numbers = new ArrayList<String>(3);
    boolean named = false;
    for (int at = 0; at < token.length(); at++) {
      while (at < token.length() && !Character.isLetterOrDigit(token.charAt(at))) {
        at++;
      }
      require(at < token.length());
      int start = at;
      boolean digits = Ascii.isDigit(token.charAt(at));
      while (at < token.length()
          && (digits ? Ascii.isDigit(token.charAt(at)) : Ascii.isLetter(token.charAt(at)))) {
        at++;
      }
      String part = token.substring(start, at);
      if (digits || part.equals("at") || part.equals("on")) {
        numbers.add(part);
      } else {
        month = Words.month(part);
        require(month > 0);
        give(MONTH);
        named = true;
      }
    }
    for (String number : numbers) {
      number(number, named);
    }
    require((given & ~ZONE) == DATE);
  }

  void number(String token) {
    number(token, namedMonth);
  }

  private void number(String token, boolean afterMonthName) {
    var digits = new Digits(token);
    int value = digits.intValue();
    require(digits.position() > 0);
    if (!digits.atEnd()) {
      micros = digits.fractionMicros();
    }
    int length = token.length();
    switch (given & DATE) {
      case 0 ->
          set(
              isYear(length) ? YEAR : DateOrder.of(context) == DateOrder.DMY ? DAY : MONTH,
              value,
              length);
      case YEAR -> {
        if (length == 3 && value >= 1 && value <= 366) {
          give(MONTH | DAY);
          dayOfYear = value;
        } else {
          set(MONTH, value, length);
        }
      }
      case MONTH -> set(afterMonthName && isYear(length) ? YEAR : DAY, value, length);
      case YEAR | MONTH -> {
        if (afterMonthName && length >= 3 && shortYear) {
          set(DAY, year, length);
          year = value;
          shortYear = false;
        } else {
          set(DAY, value, length);
        }
      }
      case DAY -> set(MONTH, value, length);
      case MONTH | DAY -> set(YEAR, value, length);
      case DATE -> packedTime(token);
      default -> throw BadInput.SYNTAX;
    }
  }

  private boolean isYear(int length) {
    return length >= 3 || DateOrder.of(context) == DateOrder.YMD;
  }

  private void set(int field, int value, int length) {
    give(field);
    switch (field) {
      case YEAR -> {
        year = value;
        shortYear = length <= 2;
      }
      case MONTH -> month = value;
      default -> day = value;
    }
  }

  /// Takes digits without separators: `yyyymmdd` or `yymmdd` if the date is missing, else a time.
  void packed(String token) {
    int length = token.length();
    if (has(DATE) || length < 6 || token.indexOf('.') >= 0) {
      packedTime(token);
      return;
    }
    set(YEAR, packedYear(token.substring(0, length - 4)), length - 4);
    set(MONTH, pair(token, length - 4), 2);
    set(DAY, pair(token, length - 2), 2);
  }

  /// Takes `hhmmss` or `hhmm`, with an optional fraction of a second.
  void packedTime(String token) {
    int point = token.indexOf('.');
    int length = point < 0 ? token.length() : point;
    require(length == 4 || length == 6);
    long fraction = point < 0 ? micros : new Digits(token.substring(point)).fractionMicros();
    clock(
        new Digits.Clock(
            pair(token, 0), pair(token, 2), length == 6 ? pair(token, 4) : 0, fraction));
  }

  /// As in PostgreSQL, a year that overflows keeps its low bits, and fails only when it is checked.
  private static int packedYear(String digits) {
    try {
      return (int) new Digits(digits).longValue();
    } catch (BadInput _) {
      return -1;
    }
  }

  private static int pair(String token, int start) {
    return new Digits(token.substring(start, start + 2)).intValue();
  }

  /// Interprets the year and the hour, now that the era and the half of the day are known.
  void finish() {
    if (has(YEAR) && !isJulian) {
      if (shortYear && !beforeChrist) {
        year += year < 70 ? 2000 : 1900;
      }
      requireInRange(year > 0);
      year = beforeChrist ? 1 - year : year;
    }
    if (dayOfYear > 0) {
      if (Math.abs(year) > YEAR_MAX) {
        throw SqlError.unsupported("a day of the year " + year, "write a year up to " + YEAR_MAX);
      }
      LocalDate date = LocalDate.ofYearDay(year, 1).plusDays(dayOfYear - 1);
      year = date.getYear();
      month = date.getMonthValue();
      day = date.getDayOfMonth();
    }
    requireInRange(!has(MONTH) || (month >= 1 && month <= 12));
    requireInRange(!has(DAY) || (day >= 1 && day <= 31));
    requireInRange(!has(DATE) || Date.exists(year, month, day));
    if (has(MERIDIEM)) {
      requireInRange(hour <= 12);
      hour = hour % 12 + (afternoon ? 12 : 0);
    }
  }

  /// The days since 2000-01-01.
  long days() {
    require(has(DATE));
    return Date.daysOf(LocalDate.of(year, month, day));
  }

  /// The microseconds since midnight.
  long time() {
    return Micros.of(hour, minute, second, micros);
  }

  void checkTime() {
    requireInRange(hour <= 24 && minute <= 59 && second <= 60 && time() <= Micros.DAY);
  }
}
