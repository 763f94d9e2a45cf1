package meridian.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.sql.SqlSession;
import meridian.sql.h2.Cost;
import meridian.sql.h2.Plan;
import org.jspecify.annotations.Nullable;

/// A statement, prepared or not: it runs through the session, and has H2's results.
final class StatementHandler implements InvocationHandler {
  /// The state of what is beyond a limit of the store.
  private static final String TOO_LARGE = "54000";

  private static final int PAGES_MANY = 50;

  private final SqlSession session;
  private final Object connection;
  private final Statement h2;

  /// Nothing where each call names its own.
  private final Optional<String> prepared;

  private Optional<Plan> plan = Optional.empty();

  /// The parameters set, by number.
  private final TreeMap<Integer, Setting> parameters = new TreeMap<>();

  private final List<Batched> batch = new ArrayList<>();

  /// The keys that the last batch made; nothing since another statement has run.
  private Optional<ResultSet> batchKeys = Optional.empty();

  /// Whether rows are to be read as they are asked for: somebody has said how many at a time.
  private boolean isToStream;

  private final Cancellation cancellation = new Cancellation();

  /// One of a batch.
  private sealed interface Batched {
    record Text(String sql) implements Batched {}

    record Parameters(List<Setting> settings) implements Batched {}
  }

  StatementHandler(SqlSession session, Object connection, Statement h2, Optional<String> prepared) {
    this.session = session;
    this.connection = connection;
    this.h2 = h2;
    this.prepared = prepared;
  }

  @Override
  public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments)
      throws SQLException {
    Object result = answer(self, method, arguments == null ? new Object[0] : arguments);
    return result instanceof ResultSet rows ? Proxies.rows(rows, self) : result;
  }

  private @Nullable Object answer(Object self, Method method, Object[] given) throws SQLException {
    switch (method.getName()) {
      case "execute", "executeQuery", "executeUpdate", "executeLargeUpdate" -> {
        batchKeys = Optional.empty();
        return execute(method, given);
      }
      case "getGeneratedKeys" -> {
        return batchKeys.isPresent() ? batchKeys.get() : h2.getGeneratedKeys();
      }
      case "addBatch" -> {
        batch.add(
            prepared.isPresent()
                ? new Batched.Parameters(List.copyOf(parameters.values()))
                : new Batched.Text((String) given[0]));
        return null;
      }
      case "clearBatch" -> {
        batch.clear();
        return null;
      }
      case "executeBatch" -> {
        return Arrays.stream(executeBatch()).mapToInt(Math::toIntExact).toArray();
      }
      case "executeLargeBatch" -> {
        return executeBatch();
      }
      case "clearParameters" -> parameters.clear();
      case "cancel" -> {
        h2.cancel();
        cancellation.cancel();
        return null;
      }
      case "close" -> session.endStream(this);
      case "setFetchSize" -> isToStream = (Integer) given[0] > 0;
      case "getConnection" -> {
        return connection;
      }
      case "equals" -> {
        return Proxies.isSame(self, given[0]);
      }
      case "hashCode" -> {
        return System.identityHashCode(self);
      }
      case "unwrap" -> {
        return Proxies.unwrap(self, given[0]);
      }
      case "isWrapperFor" -> {
        return ((Class<?>) given[0]).isInstance(self);
      }
      default -> {
        boolean setsParameter =
            prepared.isPresent()
                && method.getName().startsWith("set")
                && given.length >= 2
                && given[0] instanceof Integer;
        if (setsParameter) {
          Setting setting = Setting.of(method, given);
          setting.on(h2);
          parameters.put((Integer) given[0], setting);
          return null;
        }
      }
    }
    return Proxies.pass(method, h2, given);
  }

  private Object execute(Method method, Object[] given) throws SQLException {
    Plan what = plan(prepared.orElseGet(() -> (String) given[0]));
    if (!what.kind().isForH2()) {
      return control(method, what);
    }
    if (prepared.isEmpty()) {
      given[0] = what.h2Sql();
    }
    if (what.explains() && prepared.isEmpty()) {
      return explain(method, what);
    }
    SqlSession.Work<Object> work =
        () -> {
          Object result = Proxies.pass(method, h2, given);
          return result == null ? nothing(method.getReturnType()) : result;
        };
    if (!session.canStream(what)) {
      return run(what, work);
    }
    if (isToStream) {
      return cancellation.run(() -> session.stream(this, what, work));
    }
    try {
      return run(what, work);
    } catch (SQLException tooLarge) {
      if (!isTooLarge(tooLarge)) {
        throw tooLarge;
      }
      return cancellation.run(
          () -> session.stream(this, what, work)); // more than a transaction may read
    }
  }

  /// Whether a query has met a limit, or was still reading page after page when its time was up.
  private boolean isTooLarge(SQLException error) {
    Cost cost = session.cost();
    return TOO_LARGE.equals(error.getSQLState())
        || ("40001".equals(error.getSQLState()) && cost.rounds() > PAGES_MANY * cost.runs());
  }

  /// Shows H2's plan, and below it what it means for the store.
  private Object explain(Method method, Plan what) throws SQLException {
    String plan =
        run(
            what,
            () -> {
              try (ResultSet rows = h2.executeQuery(what.h2Sql())) {
                return rows.next() ? rows.getString(1) : "";
              }
            });
    String text = plan + "\n-- " + session.explained(what);
    String show = "SELECT '" + text.replace("'", "''") + "' AS PLAN";
    return method.getName().equals("executeQuery")
        ? h2.executeQuery(show)
        : (Object) h2.execute(show);
  }

  private Object control(Method method, Plan what) throws SQLException {
    Optional<String> rows = cancellation.run(() -> session.control(what));
    boolean wantsRows = method.getName().equals("executeQuery");
    if (rows.isEmpty()) {
      if (wantsRows) {
        throw new SQLException("this statement has no rows to return", "02000");
      }
      return nothing(method.getReturnType());
    }
    if (prepared.isPresent()) {
      throw new SQLException("this cannot be prepared: use a plain statement", "0A000");
    }
    return wantsRows ? h2.executeQuery(rows.get()) : (Object) h2.execute(rows.get());
  }

  /// What a statement returns that changes no rows.
  private static Object nothing(Class<?> type) {
    if (type == boolean.class) {
      return false;
    }
    return type == int.class ? (Object) 0 : (Object) 0L;
  }

  /// Runs all that was added as one transaction: none of it happens if one fails.
  private long[] executeBatch() throws SQLException {
    List<Batched> all = List.copyOf(batch);
    batch.clear();
    if (all.isEmpty()) {
      return new long[0];
    }
    var plans = new ArrayList<Plan>();
    for (Batched one : all) {
      Plan of =
          switch (one) {
            case Batched.Text(String sql) -> plan(sql);
            case Batched.Parameters any -> plan(prepared.orElseThrow());
          };
      if (of.kind() != Plan.Kind.CHANGE) {
        throw new BatchUpdateException(
            "a batch can only change rows: " + of.sql(), "0A000", 0, new long[0], null);
      }
      plans.add(of);
    }
    try {
      return run(
          plans.getFirst(),
          () -> {
            long[] counts = new long[all.size()];
            var keys = new BatchKeys();
            for (int i = 0; i < counts.length; i++) {
              counts[i] = runOne(all.get(i), keys);
            }
            batchKeys = keys.all();
            return counts;
          });
    } catch (SQLException failed) {
      throw new BatchUpdateException(
          failed.getMessage(), failed.getSQLState(), failed.getErrorCode(), new long[0], failed);
    }
  }

  private long runOne(Batched one, BatchKeys keys) throws SQLException {
    switch (one) {
      case Batched.Text(String sql) -> {
        return h2.executeLargeUpdate(plan(sql).h2Sql());
      }
      case Batched.Parameters(List<Setting> settings) -> {
        for (Setting setting : settings) {
          setting.on(h2);
        }
        long count = ((PreparedStatement) h2).executeLargeUpdate();
        if (keys.areWanted()) {
          keys.add(h2.getGeneratedKeys());
        }
        return count;
      }
    }
  }

  private Plan plan(String sql) throws SQLException {
    boolean isKnown =
        plan.isPresent() && plan.get().sql().equals(sql) && session.isCurrent(plan.get());
    if (!isKnown) {
      plan = Optional.of(session.plan(sql));
    }
    return plan.orElseThrow();
  }

  private <T> T run(Plan what, SqlSession.Work<T> work) throws SQLException {
    return cancellation.run(() -> session.execute(what, work));
  }
}
