package meridian.shell.sql;

import java.io.PrintWriter;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import meridian.shell.RowPrinter;
import meridian.shell.RowPrinter.Column;
import meridian.shell.RowPrinter.Kind;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Prints the result of a query.
///
/// @param isForPeople whether the output is an interactive terminal
/// @param bytesPrefix precedes binary values in hexadecimal
record QueryOutput(RowOutputMode mode, PrintWriter out, boolean isForPeople, String bytesPrefix) {
  /// H2's label for an unnamed expression.
  private static final String NAMELESS = "?column?";

  private static final int NAME_LENGTH_MAX = 40;

  private static final Set<String> CLAUSES =
      Token.words("FROM WHERE GROUP HAVING ORDER LIMIT OFFSET FETCH UNION EXCEPT INTERSECT");

  /// The tokens after which a keyword starts no clause, as in `IS DISTINCT FROM`.
  private static final Set<String> WITHIN_ITEM = Token.words("DISTINCT WITHIN AS .");

  /// Returns an output of CSV that PostgreSQL's COPY can also read.
  static QueryOutput forCopy(PrintWriter out) {
    return new QueryOutput(RowOutputMode.CSV, out, false, "\\x");
  }

  /// Prints all rows.
  ///
  /// @param sql the query, whose text supplies the labels of unnamed expressions
  /// @param isCancelled whether the user has cancelled the output
  /// @return the number of rows
  long print(ResultSet rows, String sql, BooleanSupplier isCancelled) throws SQLException {
    ResultSetMetaData meta = rows.getMetaData();
    List<String> selected = selected(sql);
    var columns = new ArrayList<Column>();
    for (int i = 1; i <= meta.getColumnCount(); i++) {
      String label = meta.getColumnLabel(i);
      boolean hasText =
          label.equals(NAMELESS)
              && selected.size() == meta.getColumnCount()
              && selected.get(i - 1).length() <= NAME_LENGTH_MAX;
      columns.add(new Column(hasText ? selected.get(i - 1) : label, kind(meta, i)));
    }
    RowPrinter printer = mode.printer(out, columns, isForPeople);
    long count = 0;
    for (; rows.next(); count++) {
      if (isCancelled.getAsBoolean()) {
        throw new SQLException("cancelled after " + count + " rows", "57014");
      }
      var cells = new ArrayList<Optional<String>>();
      for (int i = 1; i <= columns.size(); i++) {
        cells.add(cell(rows, i, columns.get(i - 1)));
      }
      printer.row(cells);
    }
    printer.end();
    return count;
  }

  private Optional<String> cell(ResultSet rows, int i, Column column) throws SQLException {
    if (column.kind() == Kind.BYTES) {
      return Optional.ofNullable(rows.getBytes(i))
          .map(bytes -> bytesPrefix + HexFormat.of().formatHex(bytes));
    }
    return Optional.ofNullable(rows.getString(i));
  }

  private static Kind kind(ResultSetMetaData meta, int column) throws SQLException {
    return switch (meta.getColumnTypeName(column)) {
      case "JSON" -> Kind.JSON;
      case "UUID" -> Kind.TEXT; // JDBC reports it as binary, but it is displayed as text
      default ->
          switch (meta.getColumnType(column)) {
            case Types.SMALLINT,
                Types.INTEGER,
                Types.BIGINT,
                Types.NUMERIC,
                Types.DECIMAL,
                Types.REAL,
                Types.FLOAT,
                Types.DOUBLE ->
                Kind.NUMBER;
            case Types.BOOLEAN -> Kind.TRUTH;
            case Types.BINARY, Types.VARBINARY, Types.BLOB -> Kind.BYTES;
            default -> Kind.TEXT;
          };
    };
  }

  /// Returns the items of a query's select list as written, such as `count(*)` and `a + 1`.
  private static List<String> selected(String sql) {
    var in = new Tokens(Lexer.tokens(sql, Profile.JDBC), Profile.JDBC);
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
    while (!in.is(Token.Category.END) && (brackets > 0 || !isAfterItem(in))) {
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
