package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.sql.lower.Place;

/// A documented result of release 0.3.0 that differs from PostgreSQL's. A gateway keeps it, unless
/// `meridian.conventions` is `postgres`.
public enum Convention {
  TEXT_FORMS(Place.TABLE, "a value becomes H2's text, such as TRUE, 5.0 or 1E+2"),
  DECIMAL_FLOATS(Place.TABLE, "a float that meets an exact number is taken as a decimal"),
  JSON_COMPARISON(Place.TABLE, "JSON is compared by its text"),
  WHOLE_SECONDS(Place.TABLE, "extract separates whole seconds from their fraction"),
  REGULAR_EXPRESSIONS(Place.TABLE, "a regular expression has Java's rules"),
  FIXED_DAYS(Place.TABLE, "a day that is added to a TIMESTAMPTZ has 24 hours"),
  MUTABLE_COLUMNS(Place.TABLE, "a generated column may depend on the session"),
  ROUNDING(Place.VIEW, "a half is rounded up or away from zero"),
  FLOAT_RANGE(Place.VIEW, "a float beyond its range is not an error"),
  FLOAT_POWERS(Place.VIEW, "a power or a logarithm of a NUMERIC is a float"),
  PADDING(Place.VIEW, "a CHAR(n) may lose its trailing blanks"),
  CODE_UNITS(Place.VIEW, "a character beyond U+FFFF counts twice"),
  FORMATS(Place.VIEW, "a format has Oracle's rules"),
  OFFSETS(Place.VIEW, "a cast from text to a date or time has H2's rules for zones"),
  JSON_SCALARS(Place.VIEW, "a JSON scalar has no element 0"),
  QUOTED_NAMES(Place.VIEW, "quote_ident always quotes"),
  LOCAL_CONSTANTS(
      Place.VIEW,
      "a constant that is compared with a TIMESTAMPTZ stays in this session's time zone"),
  MIXED_STRINGS(
      Place.STATEMENT, "trailing blanks have H2's rules where a CHAR(n) meets another string"),
  DECIMAL_PLACES(Place.STATEMENT, "an array or a rounded number has H2's decimal places"),
  END_OF_DAY(Place.STATEMENT, "a time is never rounded up to 24:00:00"),
  CARRIED_HOURS(Place.STATEMENT, "24 hours of a computed interval become a day"),
  REPEATED_VIEWS(Place.STATEMENT, "a volatile view or subquery is evaluated for each use");

  /// The function with which `pg_dump` encloses an expression that depends on a convention. It
  /// returns its argument, and is refused wherever PostgreSQL's rules apply.
  public static final String MARKER = "meridian_convention";

  /// The syntax that the frozen regular expressions of tables read differently.
  private static final Pattern RARE_REGEX =
      Pattern.compile("\\\\v|\\[([.=]).\\1]|\\[:[<>]|\\(\\?\\w*m");

  private static final Pattern COMMON_FORMAT =
      Pattern.compile(
          "(?i)(FM)?9*+0++(\\.0++)?|(?:YYYY|YY(?!Y)|MON(?:TH)?|MM|DD|DA?Y|HH(?:24|12)?|MI|SS(?!SS)|MS|US|\"[^\"]*+\"|[- :/.,])*+");

  /// Where it applies: in tables, also in views, or also in statements.
  private final Place reach;

  private final String effect;

  Convention(Place reach, String effect) {
    this.reach = reach;
    this.effect = effect;
  }

  boolean appliesIn(Place place) {
    return place == reach || place == Place.TABLE || reach == Place.STATEMENT;
  }

  String warning() {
    return "in this definition, unlike in PostgreSQL, "
        + effect
        + ": for PostgreSQL's rule, create it with meridian.conventions = postgres";
  }

  /// Whether a call may depend on [#REGULAR_EXPRESSIONS].
  ///
  /// @param arguments the text of each argument that is a constant
  public static boolean affectsRegex(String function, List<Optional<String>> arguments) {
    String pattern = arguments.stream().skip(1).findFirst().flatMap(text -> text).orElse("(?m)");
    return RARE_REGEX.matcher(pattern).find()
        || (pattern.contains("|") && !function.endsWith("like"))
        || arguments.stream()
            .skip(function.endsWith("replace") ? 3 : 2)
            .anyMatch(option -> !option.orElse("n").matches("[gic]*"));
  }

  /// Whether a format of `to_char` or `to_date` means the same with and without [#FORMATS].
  public static boolean isCommonFormat(String format) {
    return COMMON_FORMAT.matcher(format).matches();
  }
}
