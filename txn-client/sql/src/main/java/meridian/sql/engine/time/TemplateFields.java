package meridian.sql.engine.time;

import static meridian.sql.engine.time.BadInput.requireInRange;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import meridian.sql.engine.time.Template.Keyword;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// The fields that `to_date` or `to_timestamp` has read, and the time that they describe. As in
/// PostgreSQL, a zero counts as a field that was not given, and the default is 1 January of 1 BC.
final class TemplateFields {
  enum Item {
    BC,
    CENTURY,
    YEAR,
    MONTH,
    WEEK,
    WEEK_OF_MONTH,
    DAY_OF_YEAR,
    DAY,
    /// From 1 for Sunday to 7.
    WEEKDAY,
    JULIAN,
    PM,
    HOUR,
    MINUTE,
    SECOND,
    SECOND_OF_DAY,
    MILLISECOND,
    MICROSECOND,
    OFFSET_HOUR,
    OFFSET_MINUTE
  }

  private static final int NUMBER_MAX = 20_000_000;

  private final Map<Item, Integer> values = new EnumMap<>(Item.class);
  private boolean isGregorian;
  private boolean isIso;
  private boolean hasTwelveHours;
  private int yearDigits;
  private int precision = 6;

  /// 1 or -1 if the text has an offset.
  private int offsetSign;

  private int year;
  private int month = 1;
  private int day = 1;
  private boolean hasYear;
  private boolean hasMonth;
  private boolean hasDay;
  private long micros;

  void chooseCalendar(Keyword key) {
    switch (key) {
      case IDDD, ID, IW, IYYY, IYY, IY, I -> isIso = true;
      case DDD, DD, D, MM, MONTH, MON, RM, WW, W, Y_YYY, YYYY, YYY, YY, Y -> isGregorian = true;
      default -> {}
    }
    if (isIso && isGregorian) {
      throw SqlState.INVALID_DATETIME_FORMAT.error("invalid combination of date conventions");
    }
  }

  void set(Item item, int value) {
    if (get(item) != 0 && get(item) != value) {
      throw SqlState.INVALID_DATETIME_FORMAT.error(
          "conflicting values for a field in formatting string");
    }
    values.put(item, value);
    hasTwelveHours |= item == Item.PM;
  }

  private int get(Item item) {
    return values.getOrDefault(item, 0);
  }

  void weekday(int value, int shift) {
    set(Item.WEEKDAY, value);
    values.put(Item.WEEKDAY, shift == 0 ? value : value >= 7 ? 1 : value + shift);
  }

  void offsetSign(boolean isWest) {
    offsetSign = isWest ? -1 : 1;
  }

  void offsetMinute(int value) {
    offsetSign = offsetSign == 0 ? 1 : offsetSign;
    set(Item.OFFSET_MINUTE, value);
  }

  /// Takes the value of a numeric field, which had `length` characters.
  void number(Keyword key, int value, int length) {
    switch (key) {
      case HH12, HH24 -> {
        set(Item.HOUR, value);
        hasTwelveHours |= key == Keyword.HH12;
      }
      case MI -> set(Item.MINUTE, value);
      case SS -> set(Item.SECOND, value);
      case SSSS -> set(Item.SECOND_OF_DAY, value);
      case MS -> fraction(Item.MILLISECOND, value, 3 - length);
      case US -> fraction(Item.MICROSECOND, value, 6 - length);
      case FF1, FF2, FF3, FF4, FF5, FF6 -> {
        fraction(Item.MICROSECOND, value, 6 - length);
        precision = key.digits;
      }
      case MM -> set(Item.MONTH, value);
      case DDD, IDDD -> set(Item.DAY_OF_YEAR, value);
      case DD -> set(Item.DAY, value);
      case D -> weekday(value, 0);
      case ID -> weekday(value, 1);
      case WW, IW -> set(Item.WEEK, value);
      case W -> set(Item.WEEK_OF_MONTH, value);
      case CC -> set(Item.CENTURY, value);
      case J -> set(Item.JULIAN, value);
      case YYYY, YYY, YY, Y, IYYY, IYY, IY, I -> {
        set(Item.YEAR, value);
        yearDigits = key.digits;
        values.put(Item.YEAR, yearDigits < 4 && length < 4 ? nearestTo2020(value) : value);
      }
      default -> {}
    }
  }

  private void fraction(Item item, int value, int missingDigits) {
    set(item, value);
    values.put(item, value * Math.powExact(10, Math.max(0, missingDigits)));
  }

  private static int nearestTo2020(int year) {
    return year + (year < 70 ? 2000 : year < 100 ? 1900 : year < 520 ? 2000 : 1000);
  }

  void resolve() {
    for (Item item :
        List.of(
            Item.CENTURY,
            Item.YEAR,
            Item.WEEK,
            Item.WEEK_OF_MONTH,
            Item.WEEKDAY,
            Item.DAY_OF_YEAR)) {
      if (Math.abs((long) get(item)) > (item == Item.CENTURY ? NUMBER_MAX / 100 : NUMBER_MAX)) {
        // PostgreSQL 15 would compute with overflowing integers.
        throw SqlError.unsupported("a field of a date with this many digits", "check the pattern");
      }
    }
    long hour = or(Item.HOUR, get(Item.SECOND_OF_DAY) / 3600);
    if (hasTwelveHours) {
      if (hour < 1 || hour > 12) {
        throw SqlState.INVALID_DATETIME_FORMAT.error(
            "hour \"%d\" is invalid for the 12-hour clock: use HH24", hour);
      }
      hour = hour % 12 + 12L * get(Item.PM);
    }
    resolveYear();
    resolveDay();
    requireInRange(month >= 1 && month <= 12 && day >= 1 && day <= 31);
    requireInRange(!(hasYear && hasMonth && hasDay) || Date.exists(year, month, day));
    int minute = or(Item.MINUTE, get(Item.SECOND_OF_DAY) % 3600 / 60);
    int second = or(Item.SECOND, get(Item.SECOND_OF_DAY) % 60);
    long fraction = get(Item.MILLISECOND) * 1000L + get(Item.MICROSECOND);
    requireInRange((hour | minute | second | fraction) >= 0);
    requireInRange(hour < 24 && minute < 60 && second < 60 && fraction < Micros.SECOND);
    micros = Micros.of(hour, minute, second, fraction);
    int offsetHour = get(Item.OFFSET_HOUR);
    int offsetMinute = get(Item.OFFSET_MINUTE);
    if ((offsetHour | offsetMinute) < 0 || offsetHour > 15 || offsetMinute > 59) {
      throw BadInput.ZONE_OFFSET;
    }
  }

  private int or(Item item, int otherwise) {
    return get(item) != 0 ? get(item) : otherwise;
  }

  private void resolveYear() {
    int sign = get(Item.BC) == 0 ? 1 : -1;
    int century = sign * get(Item.CENTURY);
    int given = get(Item.YEAR);
    hasYear = given != 0 || century != 0;
    if (given != 0 && (century == 0 || yearDigits > 2)) {
      year = sign * given + (sign * given < 0 ? 1 : 0);
    } else if (century != 0) {
      // Without a year, this is the first year of the century. The year 00 is its last.
      int within = given == 0 ? (century > 0 ? 1 : 100) : given % 100 == 0 ? 100 : given % 100;
      year = century > 0 ? (century - 1) * 100 + within : (century + 1) * 100 - within + 1;
    }
  }

  private void resolveDay() {
    if (get(Item.JULIAN) < 0) {
      throw SqlError.unsupported("a negative Julian day", "check the pattern");
    }
    if (get(Item.JULIAN) != 0) {
      take(Date.calendar((long) get(Item.JULIAN) - Date.JULIAN_DAYS));
    }
    int dayOfYear = get(Item.DAY_OF_YEAR);
    int week = get(Item.WEEK);
    if (week != 0 && isIso) {
      int weekday = get(Item.WEEKDAY);
      take(
          isoYearStart()
              .plusWeeks(week - 1)
              .plusDays(weekday == 0 ? 0 : weekday > 1 ? weekday - 2 : 6));
    } else if (week != 0) {
      dayOfYear = (week - 1) * 7 + 1;
    }
    int dayOfMonth =
        get(Item.WEEK_OF_MONTH) == 0 ? get(Item.DAY) : (get(Item.WEEK_OF_MONTH) - 1) * 7 + 1;
    hasDay |= dayOfMonth != 0;
    day = dayOfMonth != 0 ? dayOfMonth : day;
    hasMonth |= get(Item.MONTH) != 0;
    month = or(Item.MONTH, month);
    if (dayOfYear != 0 && (month <= 1 || day <= 1)) {
      resolveDayOfYear(dayOfYear);
    }
  }

  private void resolveDayOfYear(int dayOfYear) {
    if (year == 0 && get(Item.BC) == 0) {
      throw SqlState.INVALID_DATETIME_FORMAT.error(
          "cannot calculate day of year without year information");
    }
    if (isIso) {
      take(isoYearStart().plusDays(dayOfYear - 1));
      return;
    }
    LocalDate date = LocalDate.ofYearDay(year, 1).plusDays(dayOfYear - 1);
    int length = Year.of(year).length();
    if (month <= 1) {
      month = dayOfYear > length ? 13 : dayOfYear < 0 ? 1 : date.getMonthValue();
    }
    if (day <= 1) {
      day =
          dayOfYear > length
              ? dayOfYear - length
              : dayOfYear < 0 ? dayOfYear : date.getDayOfMonth();
    }
    hasMonth = true;
    hasDay = true;
  }

  private LocalDate isoYearStart() {
    return LocalDate.ofYearDay(year, 4).with(DayOfWeek.MONDAY);
  }

  private void take(LocalDate date) {
    year = date.getYear();
    month = date.getMonthValue();
    day = date.getDayOfMonth();
    hasYear = true;
    hasMonth = true;
    hasDay = true;
  }

  /// The days since 2000-01-01. Without a year, 30 February runs over into March.
  long days() {
    return Date.daysOf(LocalDate.of(year, month, 1)) + day - 1;
  }

  Timestamp toInstant(ZoneId sessionZone) {
    int offset = offsetSign * (get(Item.OFFSET_HOUR) * 3600 + get(Item.OFFSET_MINUTE) * 60);
    ZoneId zone = offsetSign == 0 ? sessionZone : ZoneOffset.ofTotalSeconds(offset);
    return Timestamp.ofLocal(Timestamp.count(days(), micros), zone).round(precision);
  }
}
