package meridian.shell.sql;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Translates an INSERT of an SQLite dump. SQLite stores any value in any column, so each value
/// becomes a string, which the type of its column then reads.
record SqliteRows(SqliteText text, TableDefinition table) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u(\\p{XDigit}{4}))");

  /// Reads the statement from after the table's name. SQLite omits generated columns.
  String translate() {
    Tokens in = text.in();
    List<ColumnDefinition> columns =
        in.is("(")
            ? text.columns().stream().map(this::column).toList()
            : CsvColumnMapping.writable(table.visibleColumns());
    in.expect("VALUES");
    List<String> rows = in.list(() -> row(columns));
    in.expectEnd();
    return "INSERT INTO %s %s VALUES %s"
        .formatted(
            quoteIdent(table.name()),
            SqliteText.list(columns.stream().map(ColumnDefinition::name).toList()),
            String.join(",", rows));
  }

  private ColumnDefinition column(String name) {
    return table
        .columnNamed(name)
        .orElseThrow(() -> new SqlError("42703", table.name() + " has no column " + name));
  }

  private String row(List<ColumnDefinition> columns) {
    var row = new StringJoiner(",", "(", ")");
    String before = "(";
    for (ColumnDefinition column : columns) {
      text.in().expect(before);
      row.add(value(new FieldConverter(column)));
      before = ",";
    }
    text.in().expect(")");
    return row.toString();
  }

  private String value(FieldConverter column) {
    Tokens in = text.in();
    int start = in.index();
    boolean isBinary = column.kind() == FieldConverter.Kind.BINARY;
    if (isBinary && in.is(Token.Category.BYTES)) {
      return Token.literal("\\x" + SqliteText.unquoted(in.next()));
    }
    Optional<String> constant = number(column.kind()).or(this::string);
    if (constant.isEmpty() || !(in.is(",") || in.is(")"))) {
      in.seek(start);
      List<Token> tokens = text.until(Set.of(",", ")"));
      if (tokens.size() == 1 && tokens.getFirst().category() == Token.Category.BYTES) {
        // PostgreSQL would store the bytes in a text column as their hexadecimal digits.
        return "convert_from(" + SqliteText.print(tokens, Set.of()) + ", 'UTF8')";
      }
      return SqliteText.print(tokens, Set.of());
    }
    return constant
        .map(
            value ->
                isBinary
                    ? "\\x" + HexFormat.of().formatHex(value.getBytes(StandardCharsets.UTF_8))
                    : value)
        .flatMap(column::convert)
        .map(Token::literal)
        .orElse("NULL");
  }

  private Optional<String> number(FieldConverter.Kind kind) {
    Tokens in = text.in();
    boolean isSigned = in.is("-") || in.is("+");
    if (in.peek(isSigned ? 1 : 0).category() != Token.Category.NUMBER) {
      return Optional.empty();
    }
    String number = (isSigned ? in.next().value() : "") + in.next().value();
    if (kind != FieldConverter.Kind.NUMBER || !number.matches("[+-]?\\d+[.e][\\d.e+-]*")) {
      return Optional.of(number);
    }
    // Use the float's shortest form. A dump writes 0.1 as 0.10000000000000000555, and a NUMERIC
    // column would store the spurious digits. It writes infinity as a number that is too large.
    return Optional.of(Double.toString(Double.parseDouble(number)));
  }

  /// A dump encodes the line breaks in a string with `replace`, and since version 3.50 with
  /// `unistr`.
  private Optional<String> string() {
    Tokens in = text.in();
    if (in.is(Token.Category.STRING)) {
      return Optional.of(SqliteText.unquoted(in.next()));
    }
    if (in.take("UNISTR", "(")) {
      return string()
          .filter(_ -> in.take(")"))
          .map(escaped -> ESCAPE.matcher(escaped).replaceAll(SqliteRows::unescaped));
    }
    if (!in.take("REPLACE", "(")) {
      return Optional.empty();
    }
    Optional<String> inner = string().filter(_ -> in.take(","));
    Optional<String> mark = string().filter(_ -> in.take(",", "CHAR", "("));
    String code = in.next().value();
    return inner.isPresent() && mark.isPresent() && code.matches("1[03]") && in.take(")", ")")
        ? Optional.of(inner.get().replace(mark.get(), Character.toString(Integer.parseInt(code))))
        : Optional.empty();
  }

  private static String unescaped(MatchResult escape) {
    return Matcher.quoteReplacement(
        escape.group(1) == null ? "\\" : Character.toString(Integer.parseInt(escape.group(1), 16)));
  }
}
