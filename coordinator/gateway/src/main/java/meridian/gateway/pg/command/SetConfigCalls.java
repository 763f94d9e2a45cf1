package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;

/// Finds the calls of `set_config` that the gateway makes on behalf of a query.
final class SetConfigCalls {
  private SetConfigCalls() {}

  /// Recognizes calls of `set_config` in a first WITH query that the rest of the statement names.
  static Command with(List<Node> nodes) throws SQLException {
    if (SqlTree.has(nodes, 2, "as", "(")
        && SqlTree.has(nodes.get(3).children(), 0, "select")
        && select(nodes.get(3).children()) instanceof Command.SetConfig inner
        && SqlTree.nextClause(inner.result(), 1) == inner.result().size()
        && SqlTree.split(inner.result(), ",").size() == inner.positions().size()
        && SqlTree.any(
            SqlTree.tail(nodes, 4), (level, i) -> level.get(i).isName(nodes.get(1).text()))) {
      return new Command.SetConfig(
          SqlTree.sql("$1 ($2) $3", nodes.subList(0, 3), inner.result(), SqlTree.tail(nodes, 4)),
          inner.arguments(),
          inner.positions(),
          true);
    }
    return new Command.Sql(nodes);
  }

  /// Recognizes calls of `set_config` that are whole items of a SELECT with at most FROM and WHERE.
  static Command select(List<Node> nodes) throws SQLException {
    int end = SqlTree.nextClause(nodes, 1);
    for (int at = end; at < nodes.size(); at = SqlTree.nextClause(nodes, at + 1)) {
      if (!nodes.get(at).is("from") && !nodes.get(at).is("where")) {
        return new Command.Sql(nodes);
      }
    }
    var items = new ArrayList<List<Node>>();
    var arguments = new ArrayList<List<Node>>();
    var positions = new ArrayList<Integer>();
    for (List<Node> item : SqlTree.split(nodes.subList(1, end), ",")) {
      int at = SqlTree.has(item, 0, "pg_catalog", ".") ? 2 : 0;
      List<List<Node>> given =
          SqlTree.has(item, at, "set_config", "(")
              ? SqlTree.split(item.get(at + 1).children(), ",")
              : List.of();
      boolean hasAs = SqlTree.has(item, at + 2, "as");
      List<Node> rest = SqlTree.tail(item, at + (hasAs ? 3 : 2));
      Node alias = rest.isEmpty() ? Node.quoted("set_config") : rest.getFirst();
      if (given.size() == 3 && rest.size() < 2 && (hasAs ? alias.isName() : alias.isIdentifier())) {
        Node label = Node.quoted(alias.text());
        positions.add(items.size());
        items.add(SqlTree.sql("($1)::text as $2", given.get(1), List.of(label)));
        arguments.add(SqlTree.sql("($1)::text, ($2)::boolean", given.get(0), given.get(2)));
      } else {
        items.add(item);
      }
    }
    return arguments.isEmpty() || items.stream().anyMatch(item -> SqlTree.last(item).is("*"))
        ? new Command.Sql(nodes)
        : new Command.SetConfig(
            SqlTree.sql("select $1 $2", SqlTree.join(items), SqlTree.tail(nodes, end)),
            SqlTree.sql(
                "select $1, $2 $3",
                SqlTree.join(items),
                SqlTree.join(arguments),
                SqlTree.tail(nodes, end)),
            positions,
            false);
  }
}
