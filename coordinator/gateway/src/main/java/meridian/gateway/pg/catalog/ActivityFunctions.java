package meridian.gateway.pg.catalog;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.admin.SqlActivity;
import meridian.gateway.activity.ActivityView;
import meridian.gateway.activity.StatementNormalizer;
import meridian.sql.h2.internals.H2Internals;
import org.h2.message.DbException;

/// The functions behind `pg_stat_activity`, `pg_stat_statements`, `pg_cancel_backend` and
/// `pg_terminate_backend`.
public record ActivityFunctions(
    ActivityView view, Consumer<String> warnings, Runnable beforeCancel) {
  /// The instance of the running statement.
  public static final ScopedValue<ActivityFunctions> CURRENT = ScopedValue.newInstance();

  private static final Pattern INNERMOST_GROUP = Pattern.compile("\\([^()]*\\)");
  private static final Pattern LIMITED_CALL =
      Pattern.compile("pg_(cancel|terminate)_backend.*\\b(limit|fetch|offset)\\b");

  static List<Row> sessions() {
    return show(false).sessions().stream().map(ActivityFunctions::session).toList();
  }

  private static Row session(SqlActivity.Session one) {
    Row row =
        new Row("pg_stat_activity")
            .set("pid", one.pid())
            .set("gateway", one.gateway())
            .set("usename", one.user())
            .set("datname", one.database())
            .set("application_name", one.application())
            .set("client_addr", one.client())
            .set("state", one.state())
            .set("query", one.query())
            .set("backend_type", "client backend")
            .set("backend_start", Instant.ofEpochMilli(one.startedMillis()))
            .set("state_change", Instant.ofEpochMilli(one.stateChangedMillis()));
    one.transactionStartedMillis()
        .ifPresent(millis -> row.set("xact_start", Instant.ofEpochMilli(millis)));
    one.queryStartedMillis()
        .ifPresent(millis -> row.set("query_start", Instant.ofEpochMilli(millis)));
    long id = HexFormat.fromHexDigitsToLong(one.fingerprint());
    return id == 0 ? row : row.set("query_id", id);
  }

  static List<Row> statements() {
    return show(true).statements().stream()
        .map(
            one ->
                new Row("pg_stat_statements")
                    .set("queryid", HexFormat.fromHexDigitsToLong(one.fingerprint()))
                    .set("usename", one.user())
                    .set("query", one.query())
                    .set("calls", one.calls())
                    .set("errors", one.errors())
                    .set("wide_area_round_trips", one.wideAreaRoundTrips())
                    .set("rows", one.rows())
                    .set("total_exec_time", one.totalMicros() / 1e3)
                    .set("max_exec_time", one.maxMicros() / 1e3)
                    .set("mean_exec_time", one.totalMicros() / 1e3 / one.calls()))
        .toList();
  }

  public static boolean pgCancelBackend(Connection connection, int pid) throws SQLException {
    return CURRENT.get().signal(connection, pid, false);
  }

  public static boolean pgTerminateBackend(Connection connection, int pid) throws SQLException {
    return CURRENT.get().signal(connection, pid, true);
  }

  private boolean signal(Connection connection, int pid, boolean terminate) throws SQLException {
    refuseLimit(H2Internals.session(connection).getCurrentCommand().toString());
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

  private static SqlActivity show(boolean statements) {
    try {
      SqlActivity activity = CURRENT.get().view.show(statements);
      activity.warnings().forEach(CURRENT.get().warnings);
      return activity;
    } catch (SQLException failed) {
      throw DbException.convert(failed);
    }
  }
}
