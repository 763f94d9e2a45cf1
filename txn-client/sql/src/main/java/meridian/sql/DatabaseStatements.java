package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.syntax.Control;

/// Executes CREATE, ALTER and DROP DATABASE.
record DatabaseStatements(SqlSession session, Consumer<String> warnings) {
  void run(Control.OnDatabase statement) throws SQLException {
    if (session.isInTransaction()) {
      throw new SQLException(
          "a database cannot be created, altered or dropped inside a transaction block: send the statement alone",
          "25001");
    }
    Database kv = session.database();
    try {
      kv.<Boolean, SQLException>transact(
          tx -> {
            apply(statement, tx);
            if (!(statement instanceof Control.DropDatabase) && Databases.all(tx).size() > 1) {
              // Sessions must check the name by which they opened the default database.
              CatalogFence.forceReload(tx, kv.epoch());
            }
            return true;
          });
    } catch (MeridianException failed) {
      throw failed.errorReason() == ErrorReason.PERMISSION_DENIED
          ? new SQLException(
              "permission denied to manage databases: an administrator can GRANT ALL ON ALL DATABASES",
              "42501",
              failed)
          : SqlErrorTranslator.translated(failed);
    }
    if (statement instanceof Control.CreateDatabase create) {
      create.warnings().forEach(warnings);
    }
    try {
      Databases.sweep(kv);
    } catch (MeridianException later) {
      // The statement has committed. The next of its kind deletes the remaining keys.
    }
  }

  private void apply(Control.OnDatabase statement, Transaction tx) throws SQLException {
    Optional<DatabaseId> found = Databases.find(tx, statement.name());
    switch (statement) {
      case Control.CreateDatabase create -> {
        requireFree(tx, create.name());
        Databases.create(tx, create.name(), session.database().epoch().number());
      }
      case Control.AlterDatabase(String name, Optional<String> to) -> {
        DatabaseId database = found.orElseThrow(() -> Databases.unknown(name, ""));
        if (to.isPresent()) {
          requireFree(tx, to.get());
          Databases.rename(tx, database, to.get());
        }
      }
      case Control.DropDatabase(String name, boolean ifExists) -> {
        if (found.isEmpty() && ifExists) {
          return;
        }
        DatabaseId database = found.orElseThrow(() -> Databases.unknown(name, ""));
        if (database.isDefault() || database.equals(session.databaseId())) {
          throw new SQLException(
              database.isDefault()
                  ? name + " is the default database, which cannot be dropped: drop its schemas"
                  : "cannot drop the currently open database: connect to another",
              "55006");
        }
        List<Definition.Tablespace> tablespaces = new Tablespaces(database.catalog(tx)).all();
        if (!tablespaces.isEmpty()) {
          throw new SQLException(
              "database %s has the tablespace %s, whose policy would remain: drop that first"
                  .formatted(name, tablespaces.getFirst().name()),
              "2BP01");
        }
        Databases.drop(tx, database, name);
      }
    }
  }

  private static void requireFree(Transaction tx, String name) throws SQLException {
    if (Databases.find(tx, name).isPresent() || name.equals("template0")) {
      throw new SQLException("database \"" + name + "\" already exists", "42P04");
    }
  }
}
