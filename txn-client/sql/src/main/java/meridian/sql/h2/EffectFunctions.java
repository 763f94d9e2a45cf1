package meridian.sql.h2;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.coordination.Notification;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.h2.internals.PassThroughException;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// Runs `pg_notify` and the advisory lock functions. A rerun of the statement undoes their effects.
public final class EffectFunctions {
  static final String ALIAS = "MERIDIAN_EFFECT";

  private EffectFunctions() {}

  /// Ends a run that needs another session's lock. The session waits outside the statement's
  /// transaction, whose time is limited.
  public static final class LockBusy extends SQLException {
    private static final long serialVersionUID = 1;
    private final transient Key key;

    LockBusy(Key key) {
      super("another session holds the advisory lock", "55P03");
      this.key = key;
    }

    public Key key() {
      return key;
    }
  }

  /// The SQL function MERIDIAN_EFFECT.
  public static Value effect(Connection connection, Value name, Value... values) {
    var session = H2Internals.session(connection);
    if (!(session.getDatabase().findSchema(Engine.SCHEMA) instanceof KvSchema schema)
        || !(schema.engine().run().orElse(null) instanceof SpeculativeRun run)) {
      throw DbException.fromUser(
          "0A000",
          name.getString()
              + " is not supported in a query of the system catalogs, or one that is too large for a transaction: call it in a separate statement");
    }
    try {
      if (name.getString().equals("pg_notify")) {
        int sender = schema.engine().environment().session().map(SessionFacts::processId).orElse(0);
        new Notification(sender, text(values[0]), text(values[1]))
            .send(run.writer(), schema.engine().databaseId());
        return ValueVarchar.EMPTY;
      }
      if (List.of(values).contains(ValueNull.INSTANCE)) {
        return ValueNull.INSTANCE;
      }
      run.requireConfirmed(); // a wrong guess must not choose the lock
      return lock(
          schema.engine().advisoryLocks(),
          name.getString(),
          SqlKeyLayout.advisoryLock(
              schema.engine().databaseId(), Stream.of(values).map(Value::getLong).toList()));
    } catch (SQLException failed) {
      throw new PassThroughException(failed);
    }
  }

  private static String text(Value value) {
    return Objects.requireNonNullElse(value.getString(), "");
  }

  private static Value lock(AdvisoryLocks locks, String function, Key key) throws SQLException {
    boolean isOfSession = !function.contains("_xact_");
    return switch (function) {
      case "pg_try_advisory_lock", "pg_try_advisory_xact_lock" ->
          ValueBoolean.get(locks.tryLock(key, isOfSession));
      case "pg_advisory_lock", "pg_advisory_xact_lock" -> {
        if (!locks.tryLock(key, isOfSession)) {
          throw new LockBusy(key);
        }
        yield ValueVarchar.EMPTY;
      }
      case "pg_advisory_unlock" -> ValueBoolean.get(locks.unlock(key));
      case "pg_advisory_unlock_all" -> {
        locks.unlockAll();
        yield ValueVarchar.EMPTY;
      }
      default -> throw new IllegalArgumentException(function);
    };
  }
}
