package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// `ALTER TABLE ... DISABLE TRIGGER ALL`, with which tools load tables in any order. PostgreSQL
/// then stops checking the table's foreign keys. Here they are only deferred, for this session: its
/// transaction checks the whole tables before it commits.
final class DeferredForeignKeys {
  private final SqlSession sql;
  private final Planner planner;

  // Sets of table numbers. The first two are replaced rather than changed.
  private Set<Long> disabled = Set.of();
  private Set<Long> committed = Set.of();
  private final Set<Long> unverified = new HashSet<>();

  DeferredForeignKeys(SqlSession sql, Planner planner) {
    this.sql = sql;
    this.planner = planner;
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

  /// Runs a change without the checks. Its transaction must be serializable, and call [#verify].
  Result runUnchecked(SqlSession.Work<Result> change) throws SQLException {
    unverified.addAll(disabled);
    return sql.withoutForeignKeys(disabled, change);
  }

  void verify() throws SQLException {
    if (unverified.isEmpty()) {
      return;
    }
    Catalog catalog = sql.catalog();
    for (TableDefinition child : catalog.all(TableDefinition.class)) {
      for (ForeignKey key : child.constraints(ForeignKey.class)) {
        if (unverified.contains(child.number()) || unverified.contains(key.parent())) {
          verify(catalog, child, key);
        }
      }
    }
    unverified.clear();
  }

  private void verify(Catalog catalog, TableDefinition child, ForeignKey key) throws SQLException {
    TableDefinition parent = catalog.table(key.parent()).orElseThrow();
    String query =
        "select 1 from %1$s c where %3$s is not null and not exists (select from %2$s p where %4$s = %3$s) limit 1"
            .formatted(
                name(catalog, child),
                name(catalog, parent),
                columns("c.", child, key.places()),
                columns("p.", parent, key.parentPlaces()));
    try (Result orphans =
        planner.job(WrittenStatement.parse(query).getFirst(), List.of()).work().run()) {
      if (orphans.next().isPresent()) {
        throw new SQLException(
            "table %s violates foreign key constraint %s, which DISABLE TRIGGER only defers: load its parent rows in the same transaction"
                .formatted(child.name(), ConstraintNames.shown(child, key.name())),
            "23503");
      }
    }
  }

  private static String name(Catalog catalog, TableDefinition table) {
    QualifiedName name = catalog.qualified(table.name());
    return Token.quoted(name.schema()) + "." + Token.quoted(name.name());
  }

  private static String columns(String qualifier, TableDefinition table, List<Integer> places) {
    return "(" + table.columnList(places, name -> qualifier + Token.quoted(name)) + ")";
  }

  void commit() {
    committed = disabled;
  }

  void restore(Set<Long> earlier) {
    disabled = earlier;
  }

  void rollback() {
    disabled = committed;
    unverified.clear();
  }
}
