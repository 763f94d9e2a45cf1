package meridian.pg.dialect;

import static meridian.pg.dialect.Tree.at;
import static meridian.pg.dialect.Tree.has;
import static meridian.pg.dialect.Tree.sql;
import static meridian.pg.dialect.Tree.tail;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;

/// The engine truncates one table at a time, and none that rows reference. So referencing tables
/// have to come first.
public final class TruncateOrder {
  private final Catalog catalog;
  private final Set<Long> visited = new HashSet<>();
  private final List<TableDefinition> ordered = new ArrayList<>();

  private TruncateOrder(Catalog catalog) {
    this.catalog = catalog;
  }

  /// A TRUNCATE with its tables in that order, including those that CASCADE stands for.
  public static List<Node> apply(List<Node> statement, SessionValues session, Catalog catalog)
      throws SQLException {
    List<Node> nodes =
        PgDialect.normalize(statement, session).stream().filter(node -> !node.is("only")).toList();
    var order = new TruncateOrder(catalog);
    var listed = new HashSet<Long>();
    int end = has(nodes, 1, "table") ? 1 : 0;
    do {
      Node name = at(nodes, end + 1);
      if (!name.isName()) {
        throw SqlStates.syntaxAt(name.text());
      }
      if (!(catalog.named(name.text()).orElse(null) instanceof TableDefinition table)) {
        throw new SQLException("table \"" + name.text() + "\" does not exist", "42P01");
      }
      listed.add(table.number());
      order.visit(table);
      end += 2;
    } while (has(nodes, end, ","));
    List<Node> options = tail(nodes, end);
    boolean cascades = Tree.last(options).is("cascade");
    List<List<Node>> names =
        order.ordered.stream()
            .filter(table -> cascades || listed.contains(table.number()))
            .map(table -> List.of(Node.quoted(table.name())))
            .toList();
    return sql(
        "truncate table $1 $2",
        Tree.join(names),
        cascades || Tree.last(options).is("restrict")
            ? options.subList(0, options.size() - 1)
            : options);
  }

  private void visit(TableDefinition table) {
    if (!visited.add(table.number())) {
      return;
    }
    for (TableDefinition other : catalog.all(TableDefinition.class)) {
      if (other.constraints().stream()
          .anyMatch(
              one ->
                  one instanceof ConstraintDefinition.ForeignKey key
                      && key.parent() == table.number())) {
        visit(other);
      }
    }
    ordered.add(table);
  }
}
