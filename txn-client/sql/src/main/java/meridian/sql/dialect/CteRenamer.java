package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Renames the WITH queries of a stored view. H2 looks for a table before it looks for a WITH
/// query, so a table of the same name, even one created later, would take the query's place.
final class CteRenamer {
  static final String SUFFIX = "$with";
  private static final Set<String> AFTER_FROM =
      Set.of(
          "WHERE GROUP HAVING WINDOW QUALIFY ORDER OFFSET FETCH FOR UNION EXCEPT INTERSECT"
              .split(" "));
  private static final Set<String> HAVE_FROM = Set.of("SELECT", "UPDATE", "DELETE", "MERGE");

  List<SyntaxNode> renamed(List<SyntaxNode> statement) throws SQLException {
    return SyntaxNode.any(statement, node -> node.is("WITH"))
        ? renamed(statement, Map.of(), false)
        : statement;
  }

  /// @param outer the new names of the WITH queries in scope, by their upper-case original names
  /// @param isJoin whether the nodes are in the position of a table, as in a parenthesized join
  private List<SyntaxNode> renamed(
      List<SyntaxNode> level, Map<String, SyntaxNode> outer, boolean isJoin) throws SQLException {
    var out = new ArrayList<SyntaxNode>();
    Map<String, SyntaxNode> scope = outer;
    boolean isQuery = false;
    boolean isInFrom = isJoin;
    boolean isTableNext = isJoin;
    for (int i = 0; i < level.size(); i++) {
      SyntaxNode node = level.get(i);
      SyntaxNode next = SyntaxNode.at(level, i + 1);
      if (node.is("WITH") && body(level, next.is("RECURSIVE") ? i + 2 : i + 1) >= 0) {
        scope = new HashMap<>(scope);
        i = define(level, i, scope, out);
        isInFrom = false;
        isTableNext = false;
        continue;
      }
      SyntaxNode query = isTableNext && node.isName() ? scope.get(node.key()) : null;
      if (query != null && !next.is(".") && !next.is("(") && !node.isAny(HAVE_FROM)) {
        out.add(query);
        if (next.kind() != SyntaxNode.Kind.QUOTED_NAME
            && !SyntaxNode.at(level, i - 1).is("TABLE")) {
          out.add(node.after(" "));
        }
      } else if (node.kind() == SyntaxNode.Kind.GROUP) {
        out.add(node.with(renamed(node.children(), scope, isTableNext)));
      } else {
        out.add(node);
      }
      isQuery |= node.isAny(HAVE_FROM);
      boolean isFrom = isQuery && node.is("FROM") && !SyntaxNode.at(level, i - 1).is("DISTINCT");
      isInFrom = isFrom || (isInFrom && !node.isAny(AFTER_FROM));
      isTableNext = isFrom || node.is("TABLE") || (isInFrom && (node.is("JOIN") || node.is(",")));
    }
    return out;
  }

  /// The position of the query in `name [(columns)] AS [[NOT] MATERIALIZED] (query)`, or -1.
  private static int body(List<SyntaxNode> level, int name) {
    int at = SyntaxNode.at(level, name + 1).is("(") ? name + 2 : name + 1;
    if (!SyntaxNode.at(level, name).isName() || !SyntaxNode.at(level, at).is("AS")) {
      return -1;
    }
    at += SyntaxNode.at(level, at + 1).is("NOT") ? 2 : 1;
    at += SyntaxNode.at(level, at).is("MATERIALIZED") ? 1 : 0;
    return SyntaxNode.at(level, at).is("(") ? at : -1;
  }

  /// If a renamed WITH query has its body at a position, the position of its name; otherwise -1.
  static int nameOfBody(List<SyntaxNode> level, int body) {
    if (!SyntaxNode.startsWith(level, body - 1, "AS", "(")) {
      return -1;
    }
    int name = body - (SyntaxNode.at(level, body - 2).is("(") ? 3 : 2);
    return SyntaxNode.at(level, name).value().endsWith(SUFFIX) ? name : -1;
  }

  /// Writes a WITH clause, and adds its queries to the scope.
  ///
  /// @return the position of its last node
  private int define(
      List<SyntaxNode> level, int with, Map<String, SyntaxNode> scope, List<SyntaxNode> out)
      throws SQLException {
    boolean isRecursive = level.get(with + 1).is("RECURSIVE");
    int name = isRecursive ? with + 2 : with + 1;
    out.addAll(level.subList(with, name));
    while (true) {
      int body = body(level, name);
      SyntaxNode old = level.get(name);
      SyntaxNode fresh =
          SyntaxNode.quoted(old.value().endsWith(SUFFIX) ? old.value() : old.value() + SUFFIX);
      if (isRecursive) {
        scope.put(old.key(), fresh);
      }
      List<SyntaxNode> query = renamed(level.get(body).children(), scope, false);
      scope.put(old.key(), fresh);

      List<SyntaxNode> columns =
          level.subList(name + 1, level.get(name + 1).is("(") ? name + 2 : name + 1);
      out.addAll(SyntaxNode.sql("## AS (#)", fresh, columns, query));
      if (!SyntaxNode.at(level, body + 1).is(",") || body(level, body + 2) < 0) {
        return body;
      }
      out.add(level.get(body + 1));
      name = body + 2;
    }
  }
}
