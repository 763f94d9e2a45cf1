package meridian.gateway.pg.dialect;

import static meridian.gateway.pg.dialect.SqlTree.at;

import java.util.List;
import java.util.Set;
import meridian.sql.syntax.Token;

/// Finds the end of a select list, and of the clauses that follow it.
public final class SelectList {
  private static final Set<String> CLAUSES =
      Token.words(
          "from where group having window order limit offset fetch for union intersect except");

  private SelectList() {}

  /// Returns the position of the query's next clause, or `level.size()` if there is none.
  public static int nextClause(List<Node> level, int start) {
    int end = Math.min(start, level.size());
    while (end < level.size() && !startsClause(level, end)) {
      end++;
    }
    return end;
  }

  private static boolean startsClause(List<Node> level, int index) {
    return level.get(index).isAny(CLAUSES)
        && !at(level, index - 1).isAny(Set.of("as", ".", "distinct", "within"));
  }
}
