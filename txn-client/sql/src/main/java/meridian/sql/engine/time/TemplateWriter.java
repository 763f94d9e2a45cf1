package meridian.sql.engine.time;

import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.sql.engine.time.Template.Literal;
import meridian.sql.engine.time.Template.Part;
import meridian.sql.engine.time.Template.Slot;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Implements `to_char` of a timestamp or an interval. The fields of an interval can be negative.
final class TemplateWriter {
  private final StringBuilder out = new StringBuilder();

  /// The day of a timestamp. An interval has none.
  private final Optional<LocalDate> calendar;

  private final Optional<ZoneId> zone;
  private final int offsetSeconds;
  private final int year;
  private final int month;
  private final int day;
  private final long dayOfYear;
  private final long micros;

  TemplateWriter(Timestamp value, Optional<ZoneId> zone) {
    this.zone = zone;
    offsetSeconds = Zones.offsetAt(zone.orElse(ZoneOffset.UTC), value);
    long local = value.micros() + offsetSeconds * Micros.SECOND;
    LocalDate date = Date.calendar(Math.floorDiv(local, Micros.DAY));
    calendar = Optional.of(date);
    year = withoutEra(date.getYear());
    month = date.getMonthValue();
    day = date.getDayOfMonth();
    dayOfYear = date.getDayOfYear();
    micros = Math.floorMod(local, Micros.DAY);
  }

  TemplateWriter(Interval value) {
    zone = Optional.empty();
    offsetSeconds = 0;
    calendar = Optional.empty();
    year = value.months() / 12;
    month = value.months() % 12;
    day = value.days();
    dayOfYear = (long) value.months() * Interval.MONTH_DAYS + value.days();
    micros = value.micros();
  }

  String write(List<Part> parts) {
    for (Part part : parts) {
      switch (part) {
        case Literal literal -> out.appendCodePoint(literal.character());
        case Slot slot -> write(slot);
      }
    }
    return out.toString();
  }

  private void write(Slot slot) {
    long hour = micros / Micros.HOUR;
    int digits = slot.key().digits;
    switch (slot.key()) {
      case FX -> {}
      case MERIDIEM -> name(slot, hour % 24 >= 12 ? "PM" : "AM", 0);
      case MERIDIEM_DOTTED -> name(slot, hour % 24 >= 12 ? "P.M." : "A.M.", 0);
      case HH12 -> number(slot, hour % 12 == 0 ? 12 : hour % 12, hour < 0 ? 3 : 2);
      case HH24 -> signed(slot, hour);
      case MI -> signed(slot, micros / Micros.MINUTE % 60);
      case SS -> signed(slot, micros / Micros.SECOND % 60);
      case SSSS -> number(slot, micros / Micros.SECOND, 0);
      case MS, US, FF1, FF2, FF3, FF4, FF5, FF6 ->
          digits(slot, micros % Micros.SECOND / Math.powExact(10, 6 - digits), digits);
      case TZ, TZH, TZM, OF -> zone(slot);
      case ERA -> name(slot, date().getYear() > 0 ? "AD" : "BC", 0);
      case ERA_DOTTED -> name(slot, date().getYear() > 0 ? "A.D." : "B.C.", 0);
      case MONTH -> name(slot, Words.MONTHS.get(date().getMonthValue() - 1), 9);
      case MON -> name(slot, Words.MONTHS.get(date().getMonthValue() - 1).substring(0, 3), 0);
      case DAY -> name(slot, Words.WEEKDAYS.get(weekday() % 7), 9);
      case DY -> name(slot, Words.WEEKDAYS.get(weekday() % 7).substring(0, 3), 0);
      case RM -> romanMonth(slot);
      case MM -> signed(slot, month);
      case DDD -> number(slot, dayOfYear(), 3);
      case DD -> number(slot, day, 2);
      case D -> number(slot, weekday() % 7 + 1, 0);
      case ID -> number(slot, weekday(), 0);
      case WW -> number(slot, (dayOfYear() - 1) / 7 + 1, 2);
      case W -> number(slot, (day - 1) / 7 + 1, 0);
      case Q -> {
        if (month != 0) {
          number(slot, (month - 1) / 3 + 1, 0);
        }
      }
      case CC -> signed(slot, century());
      case Y_YYY -> {
        out.append(year / 1000).append(',');
        digits(slot, year % 1000, 3);
      }
      case YYYY, YYY, YY, Y -> year(slot, year);
      case IYYY, IYY, IY, I -> year(slot, withoutEra(isoDate().get(IsoFields.WEEK_BASED_YEAR)));
      case IW -> number(slot, isoWeek(), 2);
      case IDDD -> number(slot, (isoWeek() - 1) * 7L + weekday(), 3);
      case J -> number(slot, Date.daysOf(isoDate()) + Date.JULIAN_DAYS, 0);
    }
  }

  private LocalDate date() {
    return calendar.orElseThrow(
        () ->
            SqlState.INVALID_DATETIME_FORMAT.error(
                "invalid format specification for an interval value"));
  }

  private LocalDate isoDate() {
    return calendar.orElseThrow(
        () -> SqlError.unsupported("an ISO or Julian field of an interval", "use YYYY, MM and DD"));
  }

  private long dayOfYear() {
    if (Math.abs(dayOfYear) > Integer.MAX_VALUE) {
      throw SqlError.unsupported(
          "the day of the year of so long an interval", "use YYYY, MM and DD");
    }
    return dayOfYear;
  }

  private int isoWeek() {
    return isoDate().get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
  }

  private int weekday() {
    return date().getDayOfWeek().getValue();
  }

  private int century() {
    return calendar.map(date -> Extraction.ordinal(date.getYear(), 100)).orElse(year / 100);
  }

  private static int withoutEra(int isoYear) {
    return isoYear > 0 ? isoYear : 1 - isoYear;
  }

  private void year(Slot slot, int value) {
    int digits = slot.key().digits;
    int shown = digits == 4 ? value : value % Math.powExact(10, digits);
    number(slot, shown, value < 0 && digits > 1 ? digits + 1 : digits);
  }

  private void romanMonth(Slot slot) {
    if (month != 0 || year != 0) {
      int index = month > 0 ? month - 1 : month < 0 ? 12 + month : year > 0 ? 11 : 0;
      name(slot, Template.ROMAN_MONTHS.get(index), 4);
    }
  }

  private void zone(Slot slot) {
    LocalDate _ = date();
    int seconds = Math.abs(offsetSeconds);
    char sign = offsetSeconds < 0 ? '-' : '+';
    switch (slot.key()) {
      case TZH -> TimeText.padded(out.append(sign), seconds / 3600, 2);
      case TZM -> TimeText.padded(out, seconds / 60 % 60, 2);
      case OF -> {
        TimeText.padded(out.append(sign), seconds / 3600, slot.isPadded() ? 2 : 0);
        if (seconds % 3600 != 0) {
          TimeText.padded(out.append(':'), seconds / 60 % 60, 2);
        }
      }
      default -> zone.ifPresent(id -> name(slot, abbreviation(id), 0));
    }
  }

  /// The JDK does not have the abbreviations of the IANA database.
  private static String abbreviation(ZoneId zone) {
    String name = zone.getId().replace("Etc/", "");
    if (!name.equals("UTC") && !name.equals("GMT")) {
      throw SqlError.unsupported("the field TZ in a time zone other than UTC", "use OF");
    }
    return name;
  }

  /// Writes a word in the letter case of its field.
  private void name(Slot slot, String word, int width) {
    String spelling = slot.spelling();
    if (Character.isLowerCase(spelling.charAt(0))) {
      out.append(Ascii.toLowerCase(word));
    } else {
      out.append(Character.isLowerCase(spelling.charAt(1)) ? word : word.toUpperCase(Locale.ROOT));
    }
    if (slot.key() == Template.Keyword.RM ? slot.isPadded() : slot.prefix().isEmpty()) {
      out.repeat(' ', Math.max(0, width - word.length()));
    }
  }

  /// Writes two digits, after a minus sign if there is one.
  private void signed(Slot slot, long value) {
    number(slot, value, value < 0 ? 3 : 2);
  }

  private void number(Slot slot, long value, int width) {
    digits(slot, value, slot.isPadded() ? width : 0);
  }

  /// @param width the least number of characters, including a minus sign
  private void digits(Slot slot, long value, int width) {
    TimeText.padded(
        out.append(value < 0 ? "-" : ""), Math.abs(value), value < 0 ? width - 1 : width);
    if (slot.isOrdinal()) {
      String suffix = Ordinals.suffix(Math.abs(value));
      out.append(slot.suffix().equals("th") ? suffix : suffix.toUpperCase(Locale.ROOT));
    }
  }
}
