package meridian.shell.sql;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.syntax.SqlError;

/// Normalizes numbers as spreadsheets format them: `1.234,5`, `$1,234.50`, `(12)`. It decides on
/// the decimal mark of a column, and refuses a value that this leaves ambiguous.
final class NumberNotation implements ValueNotation {
  private static final Pattern CURRENCY = Pattern.compile("\\p{Sc}");

  private static final Pattern MISSING = Pattern.compile("(?i)#?N/?A|NULL|\\\\N|-");

  /// A decimal mark. The other one separates thousands.
  enum Mark {
    POINT,
    COMMA;

    char decimal() {
      return this == POINT ? '.' : ',';
    }

    char thousands() {
      return this == POINT ? ',' : '.';
    }

    private boolean groups(String text) {
      return text.indexOf(thousands()) >= 0;
    }
  }

  /// The decimal marks that the unambiguous values of a sample use.
  ///
  /// @param groups whether one of those values has a point or a comma as a thousands separator
  record Evidence(Set<Mark> marks, boolean groups) {
    static Evidence of(List<String> sample) {
      var marks = EnumSet.noneOf(Mark.class);
      var parser = new NumberParser();
      boolean groups = false;
      for (String text : sample) {
        if (!isDigits(text)) {
          Set<Mark> fitting = parser.readings(text).keySet();
          if (fitting.size() == 1) {
            marks.addAll(fitting);
            groups |= fitting.iterator().next().groups(text);
          }
        }
      }
      return new Evidence(marks, groups);
    }
  }

  private final NumberParser parser = new NumberParser();
  private final ColumnDefinition column;
  private final boolean isMarkSpecified;
  private final Mark mark;
  private final Set<String> currencies;

  /// How the point or comma in an ambiguous value such as `1.234` may be read: as a decimal mark
  /// (`trustsDecimals`), or as a thousands separator (`trustsGroups`).
  private final boolean trustsDecimals;

  private final boolean trustsGroups;

  /// @param sample the first values of the column
  /// @param file the evidence from all numeric columns
  /// @param hasSemicolons whether the file comes from a locale in which 1.234 may be an integer
  NumberNotation(
      ColumnDefinition column,
      List<String> sample,
      Evidence file,
      boolean hasSemicolons,
      Optional<Mark> told) {
    this.column = column;
    boolean isInteger = FieldConverter.Kind.of(column) == FieldConverter.Kind.INTEGER;
    // Only an integer column takes its decimal mark from the whole file. Other columns use their
    // own sample, because one file can mix marks: for example, a point in coordinates and a comma
    // in prices.
    Evidence evidence = isInteger && file.marks().size() == 1 ? file : Evidence.of(sample);
    boolean isShown = evidence.marks().size() == 1;
    isMarkSpecified = told.isPresent();
    mark = told.orElse(isShown ? evidence.marks().iterator().next() : Mark.POINT);
    // In a semicolon-separated file, 1.234 may mean 1234. Suspect this only in a column with fewer
    // than three decimals: other columns expect such fractions, and store them exactly.
    boolean isSuspect =
        hasSemicolons
            && (isInteger || column.type().matches("(NUMERIC|DECIMAL)\\(\\d+(, [0-2])?\\)"));
    trustsDecimals =
        isMarkSpecified
            || (mark == Mark.COMMA
                ? !isInteger
                : !isSuspect && (isShown || !file.marks().contains(Mark.COMMA)));
    // Read an ambiguous mark as a thousands separator only if the user specified the decimal mark,
    // or other values clearly have such separators. Otherwise one mistyped 3,45 would make the
    // comma the decimal mark, and turn every 1.234 into 1234.
    trustsGroups = isMarkSpecified || (isShown && evidence.groups());
    currencies =
        CURRENCY
            .matcher(String.join("", sample))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
  }

  @Override
  public String standard(String text) {
    if (isDigits(text) || (mark == Mark.POINT && trustsDecimals && FieldConverter.isNumber(text))) {
      return text;
    }
    Map<Mark, String> readings = parser.readings(text);
    if (readings.isEmpty()) {
      if (MISSING.matcher(text).matches()) {
        throw invalid(text, "is not a number: if it means NULL, add --null " + text);
      }
      return text;
    }
    var currency = CURRENCY.matcher(text);
    if (currency.find() && !currencies.equals(Set.of(currency.group()))) {
      throw invalid(
          text,
          currencies.isEmpty()
              ? "has a currency symbol, and the first rows have none: remove it"
              : "differs in its currency from other values: convert them to one");
    }
    String standard = readings.get(mark);
    if (standard == null) {
      throw invalid(
          text,
          isMarkSpecified
              ? "has another decimal mark than --decimal says"
              : "has another decimal mark than other values: add --decimal comma or point");
    }
    boolean isTrusted =
        mark.groups(text) ? trustsGroups : trustsDecimals || text.indexOf(mark.decimal()) < 0;
    if (readings.size() > 1 && !isTrusted) {
      throw invalid(
          text,
          "is ambiguous: add --decimal point for %s, or --decimal comma for %s"
              .formatted(readings.get(Mark.POINT), readings.get(Mark.COMMA)));
    }
    return standard;
  }

  private static boolean isDigits(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  private SqlError invalid(String text, String why) {
    return FieldConverter.invalid(column, text, why, "22P02");
  }
}
