package meridian.shell.sql;

import static meridian.sql.engine.types.TextType.TEXT;

import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.StatementMemory;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The shell's session of the engine. Its methods run the statements that the shell needs for its
/// own work, and print nothing.
record ShellSession(Database store, DatabaseId database, Session session) {
  private static final String SAVEPOINT = "SAVEPOINT meridian_shell";

  /// Where to open a session, and for whom.
  ///
  /// @param database empty for the default one
  record Login(Database store, String database, String user) {
    /// The value of `current_user` without a login.
    static final String ANONYMOUS = "meridian";

    static Login anonymous(Database store) {
      return new Login(store, "", ANONYMOUS);
    }
  }

  static ShellSession open(Login login, Consumer<Session.Notice> notices) {
    Database store = login.store();
    DatabaseId database = SqlError.unchecked(() -> Databases.open(store, login.database()));
    var session =
        new Session(
            store,
            new Session.Options(
                database,
                login.database(),
                login.user(),
                0,
                InstantSource.system(),
                Thread::sleep,
                StatementMemory.standard(),
                Quota.UNLIMITED,
                notices));
    session.configure(Map.of(), Map.of("TimeZone", ZoneId.systemDefault().getId()));
    return new ShellSession(store, database, session);
  }

  void run(String sql) {
    try (Portal portal = session.execute(sql)) {
      portal.result().rows().forEach(_ -> {});
    }
  }

  /// Returns the first value of a query, unless that is NULL or missing.
  ///
  /// @param parameters texts for `$1`, `$2` and so on
  Optional<Object> value(String sql, @Nullable String... parameters) {
    List<Type<?>> types = Collections.nCopies(parameters.length, TEXT);
    try (Portal portal =
        session.execute(
            session.preparer().prepare(session.preparer().single(sql), types, false),
            new ArrayList<@Nullable Object>(Arrays.asList(parameters)))) {
      return portal.result().rows().next(1).stream().findFirst().map(row -> row[0]);
    }
  }

  /// Returns the current definitions under the session's search path.
  BoundCatalog catalog() {
    Catalog stored = session.catalog();
    return SessionCatalog.of(stored, SystemObjects.of(session.context()).currentSchemas(false))
        .bound();
  }

  /// Whether the session's database has a name.
  boolean isInDatabase(String name) {
    return store
        .withReservedKeys()
        .<Boolean>reading(ReadOptions.STRICT, tx -> Databases.isNamed(tx, database, name));
  }

  boolean isInTransaction() {
    return session.status() != Session.Status.IDLE;
  }

  /// Runs work whose failure must not abort the open transaction, if there is one.
  void attempt(Runnable work) {
    if (!isInTransaction()) {
      work.run();
      return;
    }
    run(SAVEPOINT);
    try {
      work.run();
    } catch (RuntimeException failure) {
      try {
        run("ROLLBACK TO " + SAVEPOINT);
        run("RELEASE " + SAVEPOINT);
      } catch (SqlError ended) {
        failure.addSuppressed(ended); // the failure has ended the transaction at the store
      }
      throw failure;
    }
    run("RELEASE " + SAVEPOINT);
  }
}
