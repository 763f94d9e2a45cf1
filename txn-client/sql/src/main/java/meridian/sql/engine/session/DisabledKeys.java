package meridian.sql.engine.session;

import java.util.HashSet;
import java.util.Set;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.TableAction;

/// The tables for which the session has run `ALTER TABLE ... DISABLE TRIGGER ALL`, as tools do to
/// load tables in any order. PostgreSQL then stops enforcing a table's foreign keys. Here they are
/// only deferred to the commit, which is refused if one is violated.
final class DisabledKeys {
  /// The numbers of the tables. A change replaces the set, so that a savepoint can keep it.
  private Set<Long> tables = Set.of();

  boolean isEmpty() {
    return tables.isEmpty();
  }

  boolean contains(long table) {
    return tables.contains(table);
  }

  /// Takes note of an ALTER TABLE that has succeeded.
  void observe(SchemaStatement.AlterTable statement, Utilities.Host host) {
    for (TableAction action : statement.actions()) {
      if (action instanceof TableAction.EnableTrigger(_, boolean isEnabled, boolean isAll)
          && isAll
          && host.run(running -> running.catalog().table(statement.name())).orElse(null)
              instanceof KeyValueTable table) {
        tables = new HashSet<>(tables);
        if (isEnabled) {
          tables.remove(table.number());
        } else {
          tables.add(table.number());
        }
      }
    }
  }

  /// Follows a table to the new number that a rewrite or TRUNCATE has given it.
  void follow(long from, long to) {
    if (tables.contains(from)) {
      tables = new HashSet<>(tables);
      tables.remove(from);
      tables.add(to);
    }
  }

  /// Returns an action that undoes the later changes.
  Runnable savepoint() {
    Set<Long> kept = tables;
    return () -> tables = kept;
  }
}
