package meridian.shell.sql;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.RowPrinter.Column;
import meridian.shell.RowPrinter.Kind;
import meridian.shell.ShellError;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Prints the result of a query.
///
/// @param isForPeople whether the output is an interactive terminal
record QueryOutput(RowOutputMode mode, PrintWriter out, boolean isForPeople) {
  /// PostgreSQL's label for an unnamed expression.
  private static final String NAMELESS = "?column?";

  private static final int NAME_LENGTH_MAX = 40;

  private static final Set<String> CLAUSES =
      Token.words("FROM WHERE GROUP HAVING ORDER LIMIT OFFSET FETCH UNION EXCEPT INTERSECT");

  /// The tokens after which a keyword starts no clause, as in `IS DISTINCT FROM`.
  private static final Set<String> WITHIN_ITEM = Token.words("DISTINCT WITHIN AS .");

  /// Prints all rows, with the text of each value that psql would show.
  ///
  /// @param sql the query, whose text supplies the labels of unnamed expressions
  /// @param isCancelled whether the user has cancelled the output
  /// @return the number of rows
  long print(StatementResult result, String sql, Context context, BooleanSupplier isCancelled) {
    List<Field> fields = result.fields().orElseThrow();
    RowPrinter printer = mode.printer(out, columns(fields, sql), isForPeople);
    long[] count = {0};
    result
        .rows()
        .forEach(
            row -> {
              if (isCancelled.getAsBoolean()) {
                throw SqlState.QUERY_CANCELED.error("cancelled after %d rows", count[0]);
              }
              var cells = new ArrayList<Optional<String>>();
              for (int i = 0; i < fields.size(); i++) {
                Type<Object> type = fields.get(i).type().erased();
                cells.add(Optional.ofNullable(row[i]).map(value -> type.format(value, context)));
              }
              printer.row(cells);
              if (++count[0] % Batches.SIZE == 0 && out.checkError()) {
                throw new ShellError(ExitCode.IO, "not all of the output could be written");
              }
            });
    printer.end();
    return count[0];
  }

  /// Labels an expression with its own text if it has no name, or is a call that shares its name.
  private static List<Column> columns(List<Field> fields, String sql) {
    List<String> names = fields.stream().map(Field::name).toList();
    List<String> selected = selected(sql);
    var columns = new ArrayList<Column>();
    for (int i = 0; i < fields.size(); i++) {
      String name = names.get(i);
      String item = selected.size() == fields.size() ? selected.get(i) : name;
      boolean needsText =
          name.equals(NAMELESS) || (item.endsWith(")") && Collections.frequency(names, name) > 1);
      columns.add(
          new Column(
              needsText && item.length() <= NAME_LENGTH_MAX ? item : name,
              kind(fields.get(i).type().base())));
    }
    return columns;
  }

  private static Kind kind(Type<?> type) {
    return switch (type.name()) {
      case "int2", "int4", "int8", "numeric", "float4", "float8" -> Kind.NUMBER;
      case "bool" -> Kind.TRUTH;
      case "json", "jsonb" -> Kind.JSON;
      case "bytea" -> Kind.BYTES;
      default -> Kind.TEXT;
    };
  }

  /// Returns the items of a query's select list as written, such as `count(*)` and `a + 1`.
  private static List<String> selected(String sql) {
    var in = new Tokens(Lexer.tokens(sql));
    if (!in.take("SELECT")) {
      return List.of();
    }
    if (in.takeAny("DISTINCT ON", "DISTINCT", "ALL").equals("DISTINCT ON")) {
      in.skip();
    }
    return in.list(() -> item(in, sql));
  }

  private static String item(Tokens in, String sql) {
    int start = in.offset();
    int end = start;
    int brackets = 0;
    while (!in.isAtEnd() && (brackets > 0 || !isAfterItem(in))) {
      brackets += in.is("[") ? 1 : in.is("]") ? -1 : 0;
      in.skip();
      end = in.peek(-1).end();
    }
    return sql.substring(start, end);
  }

  private static boolean isAfterItem(Tokens in) {
    return in.is(",") || (in.peek().isAny(CLAUSES) && !in.peek(-1).isAny(WITHIN_ITEM));
  }
}
