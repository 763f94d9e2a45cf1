package meridian.shell.sql;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.shell.RowPrinter;
import meridian.sql.catalog.ColumnDefinition;

/// Converts the fields of a file for the columns of a table. H2 does the conversion; this class
/// refuses the texts that H2 would misread.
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
  private static final Pattern TRUTH = Pattern.compile("(?i)true|false|yes|no|[tfyn01]");
  private static final int SHOWN_CHARS_MAX = 60;

  /// The kinds of columns that are converted differently.
  enum Kind {
    TEXT,
    JSON,
    BINARY,
    INTEGER,
    NUMBER,
    DATE,
    BOOLEAN,
    OTHER;

    static Kind of(ColumnDefinition column) {
      if (column.isArray()) {
        return OTHER;
      }
      return switch (column.type().split("\\(", 2)[0].split(" ", 2)[0]) {
        case "CHARACTER" -> TEXT;
        case "JSON" -> JSON;
        case "BINARY" -> BINARY;
        case "SMALLINT", "INTEGER", "BIGINT" -> INTEGER;
        case "NUMERIC", "DECIMAL", "DECFLOAT", "REAL", "DOUBLE", "FLOAT" -> NUMBER;
        case "DATE", "TIMESTAMP" -> DATE;
        case "BOOLEAN" -> BOOLEAN;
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

  /// Converts a field to a string or bytes for H2, or to empty for NULL.
  Optional<Object> convert(String field) throws SQLException {
    String text = field.strip();
    if (text.isEmpty() && kind != Kind.TEXT && kind != Kind.BINARY) {
      return Optional.empty(); // NULL even if quoted: some programs quote every field
    }
    return Optional.of(
        switch (kind) {
          case TEXT, JSON -> field;
          case BINARY -> bytes(field);
          case INTEGER -> integer(text);
          case NUMBER -> NOT_FINITE.matcher(text).matches() ? text : number(text);
          case DATE -> date(text);
          case BOOLEAN -> truth(text);
          case OTHER -> text;
        });
  }

  private String integer(String text) throws SQLException {
    if (INTEGER.matcher(text).matches()) {
      return text;
    }
    BigDecimal number = new BigDecimal(number(text)).stripTrailingZeros();
    if (number.scale() > 0) {
      throw invalid(column, text, "is not an integer", "22018");
    }
    return number.toPlainString();
  }

  private String number(String text) throws SQLException {
    if (!isNumber(text)) {
      throw invalid(
          column, text, "is not a number: write it like -1234.5, without a unit", "22018");
    }
    return text;
  }

  private String date(String text) throws SQLException {
    Matcher date = DATE.matcher(text);
    if (date.matches()) {
      return date.group(2).equals("-") ? text : date.replaceFirst("$1-$3-$4$5");
    }
    if (!COMPACT_DATE.matcher(text).matches()) {
      throw invalid(column, text, "is not an unambiguous date: write it like 2024-01-31", "22007");
    }
    return text;
  }

  private String truth(String text) throws SQLException {
    if (!TRUTH.matcher(text).matches()) {
      throw invalid(column, text, "is not a boolean: write true or false", "22018");
    }
    return text;
  }

  /// Converts a field to bytes. Hexadecimal digits follow `\x` (PostgreSQL) or `0x` (this shell);
  /// other text is encoded as UTF-8.
  private byte[] bytes(String text) throws SQLException {
    Matcher hex = HEX.matcher(text);
    if (hex.matches() && text.length() % 2 == 0) {
      return HexFormat.of().parseHex(hex.group(1));
    }
    if (text.contains("\\")) {
      throw invalid(
          column,
          text,
          "is ambiguous: write bytes as \\x and pairs of hexadecimal digits",
          "22P02");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static SQLException invalid(ColumnDefinition column, String text, String why, String state) {
    String shown =
        text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
    return new SQLDataException(
        "'%s' in column %s %s".formatted(RowPrinter.escapeControls(shown), column.name(), why),
        state);
  }
}
