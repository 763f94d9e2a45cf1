package meridian.shell.sql;

import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.syntax.SqlError;

/// Normalizes dates as spreadsheets format them: `31.01.2024`, `1/31/2024 2:30 PM`, `31 Jan 2024`,
/// `45322`.
final class DateNotation implements ValueNotation {
  private static final Pattern PARTS =
      Pattern.compile(
          "(\\d{1,4}|\\p{Alpha}{3,9})(?:[-/ ]|\\. ?)(\\d\\d?|\\p{Alpha}{3,9})(?:[-/ ]|[.,] ?)"
              + "(\\d{4}|\\d\\d?)(?:(?:,? |T)(\\d\\d?:.*))?");
  private static final Pattern MIDNIGHT = Pattern.compile("[ T]00?:00(:00(\\.0+)?)?$");
  private static final Pattern SERIAL = Pattern.compile("\\d{1,6}([.,]\\d+)?");
  private static final Pattern HALF_DAY = Pattern.compile("(?i)\\p{Zs}?([AP]M)$");

  private static final DateTimeFormatter TWELVE_HOURS =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("h:mm[:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .appendPattern("]a")
          .toFormatter(Locale.ENGLISH)
          .withResolverStyle(ResolverStyle.STRICT);

  /// Parses a year, a month and a day, separated by spaces. British English writes `Sept`.
  private static final DateTimeFormatter DATE =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("uuuu [MMMM][")
          .appendText(ChronoField.MONTH_OF_YEAR, Map.of(9L, "Sept"))
          .appendPattern("][MMM][M] d")
          .toFormatter(Locale.ENGLISH)
          .withResolverStyle(ResolverStyle.STRICT);

  /// The serial number of 1 March 1900. Earlier ones differ between spreadsheets, because Excel
  /// counts a 29 February 1900.
  private static final int FIRST_COMMON_SERIAL = 61;

  private static final int ISO_DATE_CHARS = 10;

  /// A date format: the order of day, month and year, or the epoch of a spreadsheet's serial day
  /// numbers.
  enum Form {
    DMY,
    MDY,
    YMD,
    EXCEL,
    EXCEL1904
  }

  private final ColumnDefinition column;
  private final ImportOptions options;
  private final Optional<Form> order;

  /// The separators of the sampled dates that revealed the order of day and month. That order
  /// applies only to these separators: 1/13/2024 implies nothing about 01.02.2024.
  private final Set<Character> separators = new HashSet<>();

  /// @param sample the first values of the column
  DateNotation(ColumnDefinition column, List<String> sample, ImportOptions options) {
    this.column = column;
    this.options = options;
    var shown = EnumSet.noneOf(Form.class);
    for (String text : sample) {
      Matcher date = PARTS.matcher(text);
      Optional<Form> form = date.matches() ? shownOrder(date) : Optional.empty();
      if (form.isPresent()) {
        shown.add(form.get());
        separators.add(separator(date));
      }
    }
    order = shown.size() == 1 ? shown.stream().findFirst() : Optional.empty();
  }

  private static char separator(Matcher date) {
    return date.group().charAt(date.end(1));
  }

  private static boolean isSerial(Form form) {
    return form == Form.EXCEL || form == Form.EXCEL1904;
  }

  private static Optional<Form> shownOrder(Matcher date) {
    if (date.group(3).length() < 4 || isName(date, 1) || isName(date, 2)) {
      return Optional.empty();
    }
    boolean isDayFirst = parse(date.group(3), date.group(2), date.group(1)).isPresent();
    boolean isDaySecond = parse(date.group(3), date.group(1), date.group(2)).isPresent();
    return isDayFirst == isDaySecond
        ? Optional.empty()
        : Optional.of(isDayFirst ? Form.DMY : Form.MDY);
  }

  private static Optional<LocalDate> parse(String year, String month, String day) {
    try {
      return Optional.of(LocalDate.parse(String.join(" ", year, month, day), DATE));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static boolean isName(Matcher date, int part) {
    return Character.isLetter(date.group(part).charAt(0));
  }

  @Override
  public String standard(String text) {
    if (isPlain(text)) {
      return text;
    }
    String iso = iso(text);
    // Spreadsheets use one type for dates and timestamps, and may write a date with a time of zero.
    return column.type().equals("DATE") ? MIDNIGHT.matcher(iso).replaceFirst("") : iso;
  }

  /// Recognizes the common forms 2024-01-31 and 2024-01-31 14:30:00 without regular expressions,
  /// which slow an import down.
  private boolean isPlain(String text) {
    return text.length() >= ISO_DATE_CHARS
        && text.indexOf('-') == 4
        && text.charAt(7) == '-'
        && Character.isDigit(text.charAt(0))
        && Character.isDigit(text.charAt(text.length() - 1))
        && (text.length() == ISO_DATE_CHARS
            || (text.charAt(ISO_DATE_CHARS) != ',' && !column.type().equals("DATE")));
  }

  private String iso(String text) {
    Matcher date = PARTS.matcher(text);
    if (!date.matches()) {
      return SERIAL.matcher(text).matches() ? ofSerial(text) : text;
    }
    String time = date.group(4) == null ? "" : date.group(4);
    if (FieldConverter.isDate(text) && time(time).equals(time)) {
      return text;
    }
    String parts = orderOf(date).name();
    LocalDate day =
        parse(
                withCentury(date.group(parts.indexOf('Y') + 1), text),
                date.group(parts.indexOf('M') + 1),
                date.group(parts.indexOf('D') + 1))
            .orElseThrow(
                () ->
                    invalid(text, "is not a date in the order " + parts.toLowerCase(Locale.ROOT)));
    return (day + " " + time(time)).strip();
  }

  private Form orderOf(Matcher date) {
    if (isName(date, 1)) {
      return Form.MDY;
    }
    if (date.group(1).length() == 4) {
      return Form.YMD;
    }
    boolean endsWithYear = date.group(3).length() == 4;
    if (endsWithYear && (isName(date, 2) || date.group(1).equals(date.group(2)))) {
      return Form.DMY;
    }
    return options
        .dates()
        .filter(form -> !isSerial(form))
        .or(() -> order.filter(_ -> separators.contains(separator(date))))
        .orElseThrow(
            () ->
                invalid(
                    date.group(),
                    "is not an unambiguous date: add --dates dmy"
                        + (endsWithYear ? " or --dates mdy" : ", mdy or ymd, and --first-year")));
  }

  private String withCentury(String digits, String text) {
    if (!digits.matches("\\d\\d")) {
      return digits;
    }
    int first =
        options
            .firstYear()
            .orElseThrow(
                () -> invalid(text, "has no century: add --first-year 1950 for 1950 to 2049"));
    return String.valueOf(first + Math.floorMod(Integer.parseInt(digits) - first, 100));
  }

  /// Converts an AM or PM time to the 24-hour clock.
  static String time(String text) {
    Matcher half = HALF_DAY.matcher(text);
    try {
      return half.find()
          ? LocalTime.parse(half.replaceFirst("$1"), TWELVE_HOURS)
              .format(DateTimeFormatter.ISO_LOCAL_TIME)
          : text;
    } catch (DateTimeParseException _) {
      return text; // the column's type refuses it
    }
  }

  private String ofSerial(String text) {
    if (options.dates().filter(DateNotation::isSerial).isEmpty()) {
      throw invalid(
          text,
          "is not a date: for a spreadsheet's serial numbers, add --dates excel or excel1904");
    }
    boolean isFrom1900 = options.dates().equals(Optional.of(Form.EXCEL));
    double days = Double.parseDouble(text.replace(',', '.'));
    if (isFrom1900 && days < FIRST_COMMON_SERIAL) {
      throw invalid(text, "is before March 1900, where spreadsheets differ: write it as a date");
    }
    LocalDate epoch = isFrom1900 ? LocalDate.of(1899, 12, 30) : LocalDate.of(1904, 1, 1);
    Duration since = Duration.ofMillis(Math.round(days * Duration.ofDays(1).toMillis()));
    return epoch.atStartOfDay().plus(since).format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
  }

  private SqlError invalid(String text, String why) {
    return FieldConverter.invalid(column, text, why, "22007");
  }
}
