package meridian.gateway.pg.catalog;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.admin.SqlActivity;
import meridian.gateway.activity.ActivityView;
import meridian.gateway.activity.StatementNormalizer;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;
import org.h2.tools.SimpleResultSet;

/// The functions behind `pg_stat_activity`, `pg_stat_statements`, `pg_cancel_backend` and
/// `pg_terminate_backend`. `pg_catalog.sql` declares them.
public final class ActivityFunctions {
  /// The instance of the running statement.
  public static final ScopedValue<ActivityFunctions> CURRENT = ScopedValue.newInstance();

  private static final Pattern INNERMOST_GROUP = Pattern.compile("\\([^()]*\\)");
  private static final Pattern LIMITED_CALL =
      Pattern.compile("pg_(cancel|terminate)_backend.*\\b(limit|fetch|offset)\\b");

  private final ActivityView view;
  private final Consumer<String> warnings;
  private final Runnable beforeCancel;

  /// One snapshot serves the whole statement, however often a join reads it.
  private final Map<Boolean, SqlActivity> snapshots = new HashMap<>();

  public ActivityFunctions(ActivityView view, Consumer<String> warnings, Runnable beforeCancel) {
    this.view = view;
    this.warnings = warnings;
    this.beforeCancel = beforeCancel;
  }

  public static ResultSet sessions(Connection connection) throws SQLException {
    SimpleResultSet rows =
        table(
            "pid gateway usename datname application client state query id started xact queried changed");
    for (SqlActivity.Session one : snapshot(connection, false).sessions()) {
      add(
          rows,
          one.pid(),
          one.gateway(),
          one.user(),
          one.database(),
          one.application(),
          one.client(),
          one.state(),
          one.query(),
          HexFormat.fromHexDigitsToLong(one.fingerprint()),
          time(one.startedMillis()),
          one.transactionStartedMillis().map(ActivityFunctions::time).orElse(""),
          one.queryStartedMillis().map(ActivityFunctions::time).orElse(""),
          time(one.stateChangedMillis()));
    }
    return rows;
  }

  public static ResultSet statements(Connection connection) throws SQLException {
    SimpleResultSet rows = table("id usename query n failed returned total longest");
    for (SqlActivity.Statement one : snapshot(connection, true).statements()) {
      add(
          rows,
          HexFormat.fromHexDigitsToLong(one.fingerprint()),
          one.user(),
          one.query(),
          one.calls(),
          one.errors(),
          one.rows(),
          one.totalMicros() / 1e3,
          one.maxMicros() / 1e3);
    }
    return rows;
  }

  public static boolean cancel(Connection connection, int pid) throws SQLException {
    return CURRENT.get().signal(connection, pid, false);
  }

  public static boolean terminate(Connection connection, int pid) throws SQLException {
    return CURRENT.get().signal(connection, pid, true);
  }

  private boolean signal(Connection connection, int pid, boolean terminate) throws SQLException {
    refuseLimit(
        ((SessionLocal) ((JdbcConnection) connection).getSession()).getCurrentCommand().toString());
    beforeCancel.run();
    SqlActivity found = view.cancel(pid, terminate);
    if (found.sessions().isEmpty()) {
      found.warnings().forEach(warnings);
      warnings.accept("PID " + pid + " was not found among the sessions that you may cancel");
    }
    return !found.sessions().isEmpty();
  }

  /// H2 evaluates the select list before it sorts and limits, so it would cancel every session.
  private static void refuseLimit(String sql) {
    String text = "(" + StatementNormalizer.normalize(sql, Integer.MAX_VALUE) + ")";
    for (Matcher group = INNERMOST_GROUP.matcher(text); group.find(); group.reset(text)) {
      if (LIMITED_CALL.matcher(group.group()).find()) {
        throw DbException.fromUser(
            "0A000",
            "sessions cannot be cancelled in a query with LIMIT or OFFSET: select their pid in a subquery");
      }
      text =
          group.replaceFirst(
              group.group().matches(".*pg_(cancel|terminate)_backend.*")
                  ? " pg_cancel_backend "
                  : " ");
    }
  }

  private static SqlActivity snapshot(Connection connection, boolean statements)
      throws SQLException {
    if (connection.getMetaData().getURL().equals("jdbc:columnlist:connection")) {
      return SqlActivity.merge(List.of()); // H2 is only asking for the columns
    }
    ActivityFunctions current = CURRENT.get();
    SqlActivity snapshot = current.snapshots.get(statements);
    if (snapshot == null) {
      snapshot = current.view.show(statements);
      snapshot.warnings().forEach(current.warnings);
      current.snapshots.put(statements, snapshot);
    }
    return snapshot;
  }

  /// A table of text columns, which the views cast to their types.
  private static SimpleResultSet table(String columns) {
    var rows = new SimpleResultSet();
    Stream.of(columns.split(" "))
        .forEach(name -> rows.addColumn(name, Types.VARCHAR, Integer.MAX_VALUE, 0));
    return rows;
  }

  private static void add(SimpleResultSet rows, Object... values) {
    rows.addRow(Stream.of(values).map(String::valueOf).toArray());
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }
}
