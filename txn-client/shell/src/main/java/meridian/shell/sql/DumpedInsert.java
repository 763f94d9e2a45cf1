package meridian.shell.sql;

import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// An INSERT that only lists its rows, so that they can be joined with those of the next one.
///
/// @param table the table's name as written
/// @param head the statement up to and including VALUES
/// @param rows the rest of the statement
record DumpedInsert(String table, String head, String rows, int count, int tokens) {
  /// The words of a query, which could read the rows of an earlier statement.
  private static final Set<String> QUERIES = Token.words("SELECT TABLE");

  /// @param in the tokens of `sql`, none of which has been read
  static Optional<DumpedInsert> of(String sql, Tokens in) {
    int start = in.offset();
    if (!in.take("INSERT", "INTO") || !in.peek().isName()) {
      return Optional.empty();
    }
    String table = String.join(".", in.dottedLabels());
    in.skipGroup();
    in.take("OVERRIDING", "SYSTEM", "VALUE");
    if (!in.take("VALUES")) {
      return Optional.empty();
    }
    int first = in.index();
    int rowsStart = in.offset();
    int count = 0;
    do {
      if (!in.skipGroup()) {
        return Optional.empty();
      }
      count++;
    } while (in.take(","));
    int tokens = in.index() - first;
    for (int back = 1; back <= tokens; back++) {
      if (in.peek(-back).isAny(QUERIES)) {
        return Optional.empty();
      }
    }
    return in.isAtEnd()
        ? Optional.of(
            new DumpedInsert(
                table,
                sql.substring(start, rowsStart),
                sql.substring(rowsStart, in.peek(-1).end()),
                count,
                tokens))
        : Optional.empty();
  }

  /// Its size for a [RowLoader]. A token counts for several characters, so that a batch stays below
  /// the parser's limit.
  long weight() {
    return Math.max(rows.length(), 8L * tokens);
  }
}
