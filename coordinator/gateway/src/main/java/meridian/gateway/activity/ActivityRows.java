package meridian.gateway.activity;

import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import meridian.admin.SqlActivity;
import meridian.sql.engine.types.Peers;

/// Presents an [ActivityView] to SQL.
///
/// @param warnings receives the reasons why an answer may be incomplete
public record ActivityRows(ActivityView view, Consumer<String> warnings) implements Peers {
  @Override
  public List<Map<String, String>> sessions() {
    return show(false).sessions().stream().map(ActivityRows::row).toList();
  }

  @Override
  public List<Map<String, String>> statements() {
    return show(true).statements().stream().map(ActivityRows::row).toList();
  }

  @Override
  public boolean signal(int pid, boolean terminates) {
    SqlActivity found = view.cancel(pid, terminates);
    if (found.sessions().isEmpty()) {
      found.warnings().forEach(warnings);
      warnings.accept("PID " + pid + " was not found among the sessions that you may cancel");
    }
    return !found.sessions().isEmpty();
  }

  private SqlActivity show(boolean statements) {
    SqlActivity activity = view.show(statements);
    activity.warnings().forEach(warnings);
    return activity;
  }

  private static Map<String, String> row(SqlActivity.Session one) {
    var row = new HashMap<String, String>();
    row.put("pid", Integer.toString(one.pid()));
    row.put("gateway", one.gateway());
    row.put("usename", one.user());
    row.put("datname", one.database());
    row.put("application_name", one.application());
    row.put("client_addr", one.client().replaceFirst("%.*", "")); // without the scope of IPv6
    row.put("state", one.state());
    row.put("query", one.query());
    row.put("backend_type", "client backend");
    row.put("backend_start", time(one.startedMillis()));
    row.put("state_change", time(one.stateChangedMillis()));
    one.transactionStartedMillis().ifPresent(millis -> row.put("xact_start", time(millis)));
    one.queryStartedMillis().ifPresent(millis -> row.put("query_start", time(millis)));
    if (!one.fingerprint().isEmpty()) {
      row.put("query_id", id(one.fingerprint()));
    }
    return row;
  }

  private static Map<String, String> row(SqlActivity.Statement one) {
    return Map.of(
        "queryid", id(one.fingerprint()),
        "usename", one.user(),
        "query", one.query(),
        "calls", Long.toString(one.calls()),
        "errors", Long.toString(one.errors()),
        "wide_area_round_trips", Long.toString(one.wideAreaRoundTrips()),
        "rows", Long.toString(one.rows()),
        "total_exec_time", Double.toString(one.totalMicros() / 1e3),
        "max_exec_time", Double.toString(one.maxMicros() / 1e3),
        "mean_exec_time", Double.toString(one.totalMicros() / 1e3 / one.calls()));
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  private static String id(String fingerprint) {
    return Long.toString(HexFormat.fromHexDigitsToLong(fingerprint));
  }
}
