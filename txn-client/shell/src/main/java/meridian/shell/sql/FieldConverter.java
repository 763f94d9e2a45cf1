package meridian.shell.sql;

import java.math.BigDecimal;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.shell.RowPrinter;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.syntax.SqlError;

/// Prepares the fields of a file for the input parsers of their columns' types. It rewrites the
/// further notations that files may use, and refuses the texts that a parser would have to guess
/// at.
final class FieldConverter {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d+)([eE][+-]?\\d{1,4})?");
  private static final Pattern NOT_FINITE = Pattern.compile("NaN|[+-]?Infinity");
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");

  /// Matches a date that begins with a year of at least four digits. With a shorter year, the order
  /// of the parts would be ambiguous.
  private static final Pattern DATE =
      Pattern.compile("([+-]?\\d{4,9})([-/])(\\d{1,2})\\2(\\d{1,2})([ T].*)?");

  private static final Pattern COMPACT_DATE = Pattern.compile("\\d{8}([ T].*)?");
  private static final Pattern HEX = Pattern.compile("(?:\\\\x|0x)(\\p{XDigit}*+)");
  private static final Pattern TIME_OF_DAY = Pattern.compile("[ T].*[1-9].*");
  private static final int SHOWN_CHARS_MAX = 60;

  /// The kinds of columns that are converted differently.
  enum Kind {
    TEXT,
    BINARY,
    INTEGER,
    NUMBER,
    DATE,
    OTHER;

    static Kind of(ColumnDefinition column) {
      if (column.isArray()) {
        return OTHER;
      }
      return switch (column.type().split("\\(", 2)[0].split(" ", 2)[0]) {
        case "CHARACTER", "bpchar" -> TEXT;
        case "BINARY" -> BINARY;
        case "SMALLINT", "INTEGER", "BIGINT" -> INTEGER;
        case "NUMERIC", "DECIMAL", "DECFLOAT", "REAL", "DOUBLE", "FLOAT" -> NUMBER;
        case "DATE", "TIMESTAMP" -> DATE;
        default -> OTHER;
      };
    }
  }

  private final ColumnDefinition column;
  private final Kind kind;

  FieldConverter(ColumnDefinition column) {
    this.column = column;
    this.kind = Kind.of(column);
  }

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  static boolean isDate(String text) {
    return DATE.matcher(text).matches();
  }

  Kind kind() {
    return kind;
  }

  /// Returns the text for the type's parser, or empty for NULL.
  Optional<String> convert(String field) {
    String text = field.strip();
    if (text.isEmpty() && kind != Kind.TEXT && kind != Kind.BINARY) {
      return Optional.empty(); // NULL even if quoted: some programs quote every field
    }
    return Optional.of(
        switch (kind) {
          case TEXT -> field;
          case BINARY -> bytes(field);
          case INTEGER -> integer(text);
          case NUMBER -> NOT_FINITE.matcher(text).matches() ? text : number(text);
          case DATE -> text.matches("-?infinity") ? text : date(text);
          case OTHER -> field;
        });
  }

  private String integer(String text) {
    if (INTEGER.matcher(text).matches()) {
      return text;
    }
    BigDecimal number = new BigDecimal(number(text)).stripTrailingZeros();
    if (number.scale() > 0) {
      throw invalid(column, text, "is not an integer", "22P02");
    }
    return number.toPlainString();
  }

  private String number(String text) {
    if (!isNumber(text)) {
      throw invalid(
          column, text, "is not a number: write it like -1234.5, without a unit", "22P02");
    }
    return text;
  }

  private String date(String text) {
    Matcher date = DATE.matcher(text);
    boolean isSeparated = date.matches();
    Matcher form = isSeparated ? date : COMPACT_DATE.matcher(text);
    if (!form.matches()) {
      throw invalid(column, text, "is not an unambiguous date: write it like 2024-01-31", "22007");
    }
    String rest = Objects.requireNonNullElse(form.group(form.groupCount()), "");
    if (column.type().equals("DATE") && TIME_OF_DAY.matcher(rest).matches()) {
      throw invalid(column, text, "has a time, which a date would lose", "22007");
    }
    return isSeparated ? date.replaceFirst("$1-$3-$4$5") : text;
  }

  /// Hexadecimal digits follow `\x` or `0x`. Other text stands for its bytes in UTF-8.
  private String bytes(String text) {
    Matcher hex = HEX.matcher(text);
    if (hex.matches() && text.length() % 2 == 0) {
      return "\\x" + hex.group(1);
    }
    if (text.contains("\\")) {
      throw invalid(
          column,
          text,
          "is ambiguous: write bytes as \\x and pairs of hexadecimal digits",
          "22P02");
    }
    return text;
  }

  static SqlError invalid(ColumnDefinition column, String text, String why, String state) {
    String shown =
        text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
    return new SqlError(
        state,
        "'%s' in column %s %s".formatted(RowPrinter.escapeControls(shown), column.name(), why));
  }
}
