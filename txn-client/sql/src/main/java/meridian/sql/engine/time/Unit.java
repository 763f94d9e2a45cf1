package meridian.sql.engine.time;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// A unit of an interval's text, or a field of `extract` and `date_trunc`, with its spellings.
enum Unit {
  MICROSECOND("microsecond us usec usecs usecond useconds"),
  MILLISECOND("millisecond ms msec msecs msecond mseconds"),
  SECOND("second seconds s sec secs"),
  MINUTE("minute minutes m min mins"),
  HOUR("hour hours h hr hrs"),
  DAY("day days d"),
  WEEK("week weeks w"),
  MONTH("month months mon mons"),
  QUARTER("quarter qtr"),
  YEAR("year years y yr yrs"),
  DECADE("decade decades dec decs"),
  CENTURY("century centuries c cent"),
  MILLENNIUM("millennium millennia mil mils"),
  TIMEZONE("timezone"),
  TIMEZONE_HOUR("timezone_hour"),
  TIMEZONE_MINUTE("timezone_minute"),
  // Only `extract` knows the rest.
  EPOCH("epoch"),
  DOW("dow"),
  ISODOW("isodow"),
  DOY("doy"),
  ISOYEAR("isoyear"),
  JULIAN("julian j jd");

  /// PostgreSQL ignores what follows this many letters of a unit.
  private static final int SIGNIFICANT_LETTERS = 10;

  private static final Map<String, Unit> BY_SPELLING = new HashMap<>();

  static {
    for (Unit unit : values()) {
      for (String spelling : unit.spellings.split(" ", -1)) {
        BY_SPELLING.put(significant(spelling), unit);
      }
    }
  }

  private final String spellings;

  Unit(String spellings) {
    this.spellings = spellings;
  }

  boolean isOffset() {
    return this == TIMEZONE || this == TIMEZONE_HOUR || this == TIMEZONE_MINUTE;
  }

  /// Finds a unit of an interval or of `date_trunc`.
  static Optional<Unit> find(String word) {
    return Optional.ofNullable(BY_SPELLING.get(significant(word)))
        .filter(unit -> unit.compareTo(EPOCH) < 0);
  }

  static Unit ofTruncation(String word, String type) {
    return find(word).orElseThrow(() -> unknown(word, type));
  }

  static Unit ofExtraction(String word, String type) {
    String key = significant(word);
    Unit unit = key.equals("mm") ? MINUTE : BY_SPELLING.get(key);
    if (unit == null) {
      throw key.matches("now|today|tomorrow|yesterday|-?infinity|allballs")
              && (type.startsWith("timestamp") || type.equals("date"))
          ? unsupported(word, type)
          : unknown(word, type);
    }
    return unit;
  }

  private static String significant(String word) {
    return word.substring(0, Math.min(word.length(), SIGNIFICANT_LETTERS)).toLowerCase(Locale.ROOT);
  }

  static SqlError unknown(String word, String type) {
    return SqlState.INVALID_PARAMETER_VALUE.error(
        "unit \"%s\" not recognized for type %s", word, type);
  }

  static SqlError unsupported(String word, String type) {
    return SqlState.FEATURE_NOT_SUPPORTED.error(
        "unit \"%s\" not supported for type %s", word, type);
  }
}
