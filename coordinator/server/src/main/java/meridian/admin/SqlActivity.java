package meridian.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The SQL sessions and statement statistics of a cluster's gateways. No text has a constant or a
/// parameter value.
///
/// @param warnings names the servers and gateways whose part is missing
public record SqlActivity(
    List<Session> sessions, List<Statement> statements, List<String> warnings) {
  /// A connection to a gateway's PostgreSQL port.
  ///
  /// @param state as in `pg_stat_activity`
  /// @param query the running statement, or else the last one
  /// @param stateMillis how long the session has been in its state
  /// @param progress how far a long statement has come
  public record Session(
      int pid,
      String gateway,
      String user,
      String database,
      String application,
      String client,
      String state,
      String query,
      String fingerprint,
      long startedMillis,
      Optional<Long> transactionStartedMillis,
      Optional<Long> queryStartedMillis,
      long stateChangedMillis,
      long stateMillis,
      Optional<String> progress) {
    public static final String ACTIVE = "active";
    public static final String IDLE = "idle";

    /// Running statements, then open transactions, then idle sessions; each longest first.
    public static final Comparator<Session> BUSIEST_FIRST =
        Comparator.comparing((Session session) -> !session.state.equals(ACTIVE))
            .thenComparing(session -> session.state.equals(IDLE))
            .thenComparingLong(session -> -session.stateMillis);
  }

  /// The finished executions of one fingerprint by one user, including those that failed.
  public record Statement(
      String fingerprint,
      String user,
      String query,
      long calls,
      long errors,
      long rows,
      long totalMicros,
      long maxMicros,
      long wideAreaRoundTrips) {
    public String identity() {
      return fingerprint + user;
    }

    public Statement plus(Statement other) {
      return new Statement(
          fingerprint,
          user,
          query,
          calls + other.calls,
          errors + other.errors,
          rows + other.rows,
          totalMicros + other.totalMicros,
          Math.max(maxMicros, other.maxMicros),
          wideAreaRoundTrips + other.wideAreaRoundTrips);
    }
  }

  public static SqlActivity warning(String text) {
    return new SqlActivity(List.of(), List.of(), List.of(text));
  }

  /// Combines the parts of several gateways, with the busiest sessions and costliest statements
  /// first.
  public static SqlActivity merge(List<SqlActivity> parts) {
    var statements = new TreeMap<String, Statement>();
    parts.forEach(
        part ->
            part.statements.forEach(one -> statements.merge(one.identity(), one, Statement::plus)));
    return new SqlActivity(
        parts.stream()
            .flatMap(part -> part.sessions.stream())
            .sorted(Session.BUSIEST_FIRST)
            .toList(),
        statements.values().stream()
            .sorted(Comparator.comparingLong(Statement::totalMicros).reversed())
            .toList(),
        parts.stream().flatMap(part -> part.warnings.stream()).toList());
  }
}
