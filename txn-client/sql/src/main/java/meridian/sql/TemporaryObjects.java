package meridian.sql;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.MeridianException;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.bind.BoundDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.Engine;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementText;
import org.h2.value.ValueNull;

/// A session's temporary tables, views and sequences. They are stored like others, in a schema that
/// only this session searches, and that it drops as it ends.
///
/// A note that belongs to a lease shows that the session is alive. If it dies, the next session
/// that ends with a temporary schema drops that one too.
final class TemporaryObjects {
  private static final Duration LEASE_TTL = Duration.ofSeconds(60);

  private record Owner(String schema, Lease lease) {}

  private final SqlSession session;
  private final Engine engine;
  private Optional<Owner> owner = Optional.empty();

  /// The stored names of the open transaction's tables with ON COMMIT DROP.
  private final Set<String> droppedAtCommit = new LinkedHashSet<>();

  TemporaryObjects(SqlSession session, Engine engine) {
    this.session = session;
    this.engine = engine;
  }

  /// Chooses the session's schema before the first statement that needs it is planned.
  void willPlan(StatementText sql) throws SQLException {
    if (owner.isEmpty()
        && sql.verb().equals("CREATE")
        && sql.parsed().statement() instanceof Statement.Utility utility
        && QualifiedName.namesTemporary(utility.subject())) {
      session.refresh(); // from now on all definitions are loaded, so no lookup misses these
      String schema =
          QualifiedName.TEMPORARY
              + "_"
              + ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE >> 8);
      owner = Optional.of(new Owner(schema, announce(schema)));
      engine.setTemporarySchema(schema);
    }
  }

  private Lease announce(String schema) throws SQLException {
    Database kv = session.database();
    Optional<Lease> granted = Optional.empty();
    try {
      Lease lease = kv.leases().grant(LEASE_TTL);
      granted = Optional.of(lease);
      kv.transact(
          tx -> {
            tx.put(note(schema), Value.EMPTY, lease);
          });
      return lease;
    } catch (MeridianException failed) {
      granted.ifPresent(Lease::close);
      throw SqlErrorTranslator.translated(failed, engine.catalog());
    }
  }

  private Key note(String schema) {
    return SqlKeyLayout.note(engine.databaseId(), schema);
  }

  /// Without its temporary table, a statement could reach a permanent one of the same name.
  void requireAlive() throws SQLException {
    if (owner.isPresent() && !owner.get().lease().isAlive()) {
      throw new SQLException(
          "the session has lost its temporary tables, because its lease has ended: connect again",
          "08006");
    }
  }

  /// Runs a statement, and notes whether it has created a table with ON COMMIT DROP.
  <T> T observing(ClassifiedStatement plan, SqlSession.Work<T> statement) throws SQLException {
    requireAlive();
    Optional<String> created =
        plan.translation()
            .definition()
            .filter(bound -> owner.isPresent() && bound.statement().createsSubject())
            .map(BoundDefinition::subject)
            .filter(name -> engine.catalog().named(name).isEmpty());
    T result = statement.run();
    if (created.isPresent()) {
      droppedAtCommit.remove(created.get());
      if (plan.hasAction(SchemaAction.DropAtCommit.class)) {
        droppedAtCommit.add(created.get());
        if (!session.isInTransaction()) {
          willCommit();
        }
      }
    }
    return result;
  }

  void willCommit() throws SQLException {
    List<String> names = List.copyOf(droppedAtCommit);
    droppedAtCommit.clear();
    for (String name : names) {
      run("DROP TABLE IF EXISTS public." + Ddl.quoted(name) + " CASCADE");
    }
  }

  void didRollBack() {
    droppedAtCommit.clear();
  }

  /// DISCARD TEMP.
  void discard() throws SQLException {
    if (owner.isPresent()) {
      drop(owner.get().schema());
    }
  }

  /// Drops the schemas of this session and of dead ones. No transaction may be open.
  void close() {
    if (owner.isEmpty()) {
      return;
    }
    Lease lease = owner.get().lease();
    try (lease) {
      session.rollback();
      session.setAutoCommit(true);
      discard();
      for (Definition.Schema schema : session.catalog().all(Definition.Schema.class)) {
        if (QualifiedName.isTemporary(schema.name())
            && session.database().get(note(schema.name())).isEmpty()) {
          drop(schema.name());
        }
      }
    } catch (SQLException | MeridianException later) {
      // The lease ends, so another session drops the schema.
    } finally {
      owner = Optional.empty();
    }
  }

  private void drop(String schema) throws SQLException {
    run("DROP SCHEMA IF EXISTS " + Ddl.quoted(schema) + " CASCADE");
  }

  private void run(String sql) throws SQLException {
    ClassifiedStatement plan = session.plan(sql);
    session.execute(
        plan,
        () -> {
          String text = session.willExecute(plan, number -> ValueNull.INSTANCE).h2Sql();
          try (PreparedStatement statement = session.h2().prepareStatement(text)) {
            return statement.execute();
          }
        });
  }
}
