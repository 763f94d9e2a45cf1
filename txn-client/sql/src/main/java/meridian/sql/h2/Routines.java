package meridian.sql.h2;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.h2.internals.PassThroughException;
import meridian.sql.routine.CallStack;
import meridian.sql.routine.Firing;
import meridian.sql.routine.Host;
import meridian.sql.routine.Report;
import meridian.sql.syntax.SqlError;
import org.h2.value.Value;
import org.h2.value.ValueInteger;

/// Runs the functions and triggers that an engine's statements call.
public final class Routines {
  /// The room for the notices of one statement, in characters. Each takes 400 more than its text.
  private static final int NOTICE_CHARS_MAX = 4_000_000;

  private final Engine engine;
  private final CallStack stack = new CallStack();
  private final NestedStatements statements;
  private final Map<String, Definition.Routine> bySignature = new HashMap<>();
  private long definitions = -1;
  private Optional<Gateway> gateway = Optional.empty();

  /// The notices of this run. They are sent after the last run, as if there had been only one.
  private final List<Report> notices = new ArrayList<>();

  private long noticeChars;

  /// What a gateway adds to the engine.
  public interface Gateway extends Host {
    /// Runs a statement if it is a query of the system catalogs.
    Optional<Host.Rows> queryCatalogs(String sql, List<Value> parameters) throws SQLException;

    /// Returns the session's current settings, which the statement's text did not ask for.
    SessionFacts facts();
  }

  Routines(Engine engine) {
    this.engine = engine;
    this.statements = new NestedStatements(engine, this);
  }

  public CallStack stack() {
    return stack;
  }

  public void connect(Gateway services) {
    gateway = Optional.of(services);
  }

  Optional<Gateway> gateway() {
    return gateway;
  }

  /// Whether a statement of a function or a trigger is running within another.
  public boolean isNested() {
    return statements.isRunning();
  }

  /// Fires the AFTER triggers, which wait for the end of each batch of a COPY.
  public void fireQueued() throws SQLException {
    engine.triggers().fireAll();
  }

  /// How many rows of the last execution a trigger has skipped. H2 counts them as changed.
  public int rowsSkipped() {
    return engine.triggers().rowsSkipped();
  }

  /// The SQL function MERIDIAN_ROUTINE.
  public static Value routine(Connection h2, String signature, Value... arguments) {
    Engine engine = DeclaredTypes.engine(h2);
    Routines routines = engine.routines();
    return signature.equals("pg_trigger_depth")
        ? ValueInteger.get(routines.stack.triggerDepth())
        : engine.order().compute(() -> unchecked(() -> routines.call(signature, arguments)));
  }

  /// H2 would take some errors of a function or a trigger for its own, such as a duplicate key.
  private static <T> T unchecked(SqlError.Checked<T> work) {
    try {
      return work.get();
    } catch (SQLException failed) {
      throw new PassThroughException(failed);
    }
  }

  boolean exist() {
    return !bySignature().isEmpty();
  }

  private Map<String, Definition.Routine> bySignature() {
    if (definitions != engine.database().getModificationMetaId()) {
      definitions = engine.database().getModificationMetaId();
      bySignature.clear();
      engine
          .catalog()
          .all(Definition.Routine.class)
          .forEach(one -> bySignature.put(one.signature(), one));
    }
    return bySignature;
  }

  /// Whether the function with a signature may return another value at each call.
  boolean isVolatile(String signature) {
    // A view is planned while its catalog is being installed, so this must not fill the cache.
    return new RoutineCatalog(engine.catalog())
        .withSignature(signature).stream().anyMatch(one -> one.source().isVolatile());
  }

  private Value call(String signature, Value[] values) throws SQLException {
    Definition.Routine function = bySignature().get(signature);
    if (function == null) {
      throw new SQLException("function " + signature + " does not exist", "42883");
    }
    return stack.call(statements.begin(), function, List.of(values));
  }

  boolean holds(Firing firing) {
    return unchecked(() -> stack.holds(statements.begin(), firing));
  }

  Optional<List<Value>> fire(Firing firing) {
    return unchecked(() -> stack.fire(statements.begin(), firing));
  }

  // --- notices ---

  void notice(Report notice) {
    if (noticeChars < NOTICE_CHARS_MAX) {
      notices.add(notice);
      noticeChars += 400 + notice.message().length() + notice.fields().toString().length();
      if (noticeChars >= NOTICE_CHARS_MAX) {
        notices.add(
            new Report(
                "WARNING", "01000", "the statement's further notices are omitted", Map.of()));
      }
    }
  }

  public void discardNotices() {
    notices.clear();
    noticeChars = 0;
  }

  public void sendNotices() {
    gateway.ifPresent(client -> notices.forEach(client::notice));
    discardNotices();
  }
}
