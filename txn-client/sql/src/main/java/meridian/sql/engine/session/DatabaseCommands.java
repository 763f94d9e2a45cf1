package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SqlError;

/// Runs CREATE, ALTER and DROP DATABASE.
record DatabaseCommands(Utilities.Host host) {
  StatementResult run(Control.OnDatabase statement) {
    String command =
        switch (statement) {
          case Control.CreateDatabase _ -> "CREATE DATABASE";
          case Control.AlterDatabase _ -> "ALTER DATABASE";
          case Control.DropDatabase _ -> "DROP DATABASE";
        };
    Environment environment = host.environment();
    host.refuseInTransaction(command);
    environment.requireWritable(command);
    String ownName = environment.databaseName();
    if (!commit(statement)) {
      environment.notice(
          "NOTICE",
          new SqlError("00000", "database \"" + statement.name() + "\" does not exist, skipping"));
    }
    if (statement instanceof Control.AlterDatabase(String name, var to, _)
        && name.equals(ownName)) {
      to.ifPresent(environment::renameDatabase);
    }
    if (statement instanceof Control.CreateDatabase create) {
      create.warnings().forEach(environment::warn);
    }
    try {
      Databases.sweep(host.database());
    } catch (MeridianException later) {
      // The statement has committed. The next of its kind deletes the remaining keys.
    }
    return StatementResult.of(command);
  }

  /// Returns false if the database to be dropped is missing.
  private boolean commit(Control.OnDatabase statement) {
    Database kv = host.database();
    try {
      return kv.<Boolean, RuntimeException>transact(
          tx -> {
            boolean isDone = apply(statement, tx);
            if (!(statement instanceof Control.DropDatabase) && Databases.all(tx).size() > 1) {
              // Sessions must check the name by which they opened the default database.
              CatalogFence.forceReload(tx, kv.epoch());
            }
            return isDone;
          });
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
      throw new SqlError(
          "42501",
          "permission denied to manage databases: an administrator can GRANT ALL ON ALL DATABASES");
    }
  }

  private boolean apply(Control.OnDatabase statement, Transaction tx) {
    Optional<DatabaseId> found = Databases.find(tx, statement.name());
    switch (statement) {
      case Control.CreateDatabase(String name, _, Optional<String> owner) -> {
        owner.ifPresent(role -> Roles.require(host.environment(), role));
        requireFree(tx, name);
        Databases.create(tx, name, host.database().epoch().number());
      }
      case Control.AlterDatabase(String name, Optional<String> to, Optional<String> owner) -> {
        owner.ifPresent(role -> Roles.require(host.environment(), role));
        DatabaseId database = found.orElseThrow(() -> unknown(name));
        if (to.isPresent()) {
          requireFree(tx, to.get());
          Databases.rename(tx, database, to.get());
        }
      }
      case Control.DropDatabase(String name, boolean ifExists) -> {
        if (found.isEmpty() && ifExists) {
          return false;
        }
        drop(tx, found.orElseThrow(() -> unknown(name)), name);
      }
    }
    return true;
  }

  private void drop(Transaction tx, DatabaseId database, String name) {
    if (database.isDefault()) {
      throw SqlState.OBJECT_IN_USE.error(
          "%s is the default database, which cannot be dropped: drop its schemas", name);
    }
    if (database.equals(host.environment().options.database())) {
      throw SqlState.OBJECT_IN_USE.error(
          "cannot drop the currently open database: connect to another");
    }
    List<Definition.Tablespace> tablespaces = new Tablespaces(database.catalog(tx)).all();
    if (!tablespaces.isEmpty()) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
          "database %s has the tablespace %s, whose policy would remain: drop that first",
          name, tablespaces.getFirst().name());
    }
    Databases.drop(tx, database, name);
  }

  private static void requireFree(Transaction tx, String name) {
    if (Databases.find(tx, name).isPresent() || name.equals("template0")) {
      throw new SqlError("42P04", "database \"" + name + "\" already exists");
    }
  }

  static SqlError unknown(String name) {
    return SqlState.INVALID_CATALOG_NAME.error("database \"%s\" does not exist", name);
  }
}
