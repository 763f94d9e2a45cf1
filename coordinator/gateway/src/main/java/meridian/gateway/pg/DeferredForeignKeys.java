package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.SqlSession;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;

/// `ALTER TABLE ... DISABLE TRIGGER ALL`, with which tools load tables in any order. PostgreSQL
/// then stops checking the table's foreign keys. Here they are only deferred, for this session.
final class DeferredForeignKeys {
  private final SqlSession sql;

  // Sets of table numbers. They are replaced rather than changed.
  private Set<Long> disabled = Set.of();
  private Set<Long> committed = Set.of();

  DeferredForeignKeys(SqlSession sql) {
    this.sql = sql;
  }

  /// Takes note of a statement that has succeeded.
  void observe(List<Node> statement) throws SQLException {
    int action = statement.size() - 3;
    if (!SqlTree.has(statement, 0, "alter", "table")
        || !SqlTree.has(statement, action + 1, "trigger", "all")) {
      return;
    }
    String table = SqlTree.at(statement, action - 1).text();
    List<String> name =
        SqlTree.has(statement, action - 2, ".")
            ? List.of(statement.get(action - 3).text(), table)
            : List.of(table);
    sql.relation(name)
        .filter(TableDefinition.class::isInstance)
        .ifPresent(
            found -> {
              disabled = new HashSet<>(disabled);
              if (statement.get(action).is("disable")) {
                disabled.add(found.number());
              } else {
                disabled.remove(found.number());
              }
            });
  }

  Set<Long> disabled() {
    return disabled;
  }

  void commit() {
    committed = disabled;
  }

  void restore(Set<Long> earlier) {
    disabled = earlier;
  }

  void rollback() {
    disabled = committed;
  }
}
