package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Renames the WITH queries of a stored view. H2 looks for a table before it looks for a WITH
/// query, so a table of the same name, even one created later, would take the query's place.
final class CteRenamer {
  static final String SUFFIX = "$with";
  private static final Set<String> AFTER_FROM =
      Token.words(
          "where group having window qualify order offset fetch for union except intersect");
  private static final Set<String> HAVE_FROM = Set.of("select", "update", "delete", "merge");

  private CteRenamer() {}

  /// @param outer the new names of the WITH queries in scope, by their lower-case original names
  /// @param isJoin whether the nodes are in the position of a table, as in a parenthesized join
  static List<Node> renamed(List<Node> level, Map<String, Node> outer, boolean isJoin)
      throws SQLException {
    var out = new ArrayList<Node>();
    Map<String, Node> scope = outer;
    boolean isQuery = false;
    boolean isInFrom = isJoin;
    boolean isTableNext = isJoin;
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      Node next = SqlTree.at(level, i + 1);
      if (node.is("WITH") && body(level, next.is("RECURSIVE") ? i + 2 : i + 1) >= 0) {
        scope = new HashMap<>(scope);
        i = define(level, i, scope, out);
        isInFrom = false;
        isTableNext = false;
        continue;
      }
      Node query = isTableNext && node.isName() ? scope.get(node.key()) : null;
      if (query != null && !next.is(".") && !next.is("(") && !node.isAny(HAVE_FROM)) {
        out.add(query);
        if (next.kind() != Token.Category.QUOTED && !SqlTree.at(level, i - 1).is("TABLE")) {
          out.add(node);
        }
      } else if (node.isGroup()) {
        out.add(node.with(renamed(node.children(), scope, isTableNext)));
      } else {
        out.add(node);
      }
      isQuery |= node.isAny(HAVE_FROM);
      boolean isFrom = isQuery && node.is("FROM") && !SqlTree.at(level, i - 1).is("DISTINCT");
      isInFrom = isFrom || (isInFrom && !node.isAny(AFTER_FROM));
      isTableNext = isFrom || node.is("TABLE") || (isInFrom && (node.is("JOIN") || node.is(",")));
    }
    return out;
  }

  /// The position of the query in `name [(columns)] AS [[NOT] MATERIALIZED] (query)`, or -1.
  private static int body(List<Node> level, int name) {
    int at = SqlTree.at(level, name + 1).is("(") ? name + 2 : name + 1;
    if (!SqlTree.at(level, name).isName() || !SqlTree.at(level, at).is("AS")) {
      return -1;
    }
    at += SqlTree.at(level, at + 1).is("NOT") ? 2 : 1;
    at += SqlTree.at(level, at).is("MATERIALIZED") ? 1 : 0;
    return SqlTree.at(level, at).is("(") ? at : -1;
  }

  /// Whether a renamed WITH query has its body at a position.
  static boolean isBody(List<Node> level, int body) {
    int name = body - (SqlTree.at(level, body - 2).is("(") ? 3 : 2);
    return SqlTree.has(level, body - 1, "AS", "(")
        && SqlTree.at(level, name).text().endsWith(SUFFIX);
  }

  /// Writes a WITH clause, and adds its queries to the scope.
  ///
  /// @return the position of its last node
  private static int define(List<Node> level, int with, Map<String, Node> scope, List<Node> out)
      throws SQLException {
    boolean isRecursive = level.get(with + 1).is("RECURSIVE");
    int name = isRecursive ? with + 2 : with + 1;
    out.addAll(level.subList(with, name));
    while (true) {
      int body = body(level, name);
      Node old = level.get(name);
      Node fresh = Node.quoted(old.text().endsWith(SUFFIX) ? old.text() : old.text() + SUFFIX);
      if (isRecursive) {
        scope.put(old.key(), fresh);
      }
      List<Node> query = renamed(level.get(body).children(), scope, false);
      scope.put(old.key(), fresh);

      List<Node> columns =
          level.subList(name + 1, level.get(name + 1).is("(") ? name + 2 : name + 1);
      out.addAll(SqlTree.sql("$1 $2 AS ($3)", List.of(fresh), columns, query));
      if (!SqlTree.at(level, body + 1).is(",") || body(level, body + 2) < 0) {
        return body;
      }
      out.add(level.get(body + 1));
      name = body + 2;
    }
  }
}
