package meridian.gateway.activity;

import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import meridian.admin.SqlActivity;
import meridian.admin.SqlActivity.Session;
import meridian.admin.SqlActivity.Statement;
import meridian.admin.SqlRequest;
import meridian.net.HostPort;
import meridian.runtime.Histogram;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;

/// The sessions and statement statistics of one gateway, and its slow-statement log. Thread-safe.
public final class GatewayActivity {
  private static final System.Logger LOG = System.getLogger("meridian.sql.slow");

  /// The most fingerprints that are kept, and the most sessions in an answer.
  static final int ROWS_MAX = 1_000;

  private final long slowMicros;
  private final Set<SessionActivity> sessions = ConcurrentHashMap.newKeySet();
  private final Map<String, Statement> statements = new HashMap<>();
  private final Map<String, Long> errors = new ConcurrentHashMap<>();
  private final Histogram durations = new Histogram();
  private volatile String name = "without SQL";
  private volatile LongFunction<Optional<SessionActivity.Control>> byCancelKey =
      _ -> Optional.empty();

  public GatewayActivity(long slowMicros) {
    this.slowMicros = slowMicros;
  }

  String name() {
    return name;
  }

  /// Names the gateway after its PostgreSQL port.
  public void listensOn(HostPort address) {
    name = address.withHostName().toString();
  }

  /// Sets how the cancel requests that other gateways forward find their connection.
  public void resolveCancelKeysWith(LongFunction<Optional<SessionActivity.Control>> resolver) {
    byCancelKey = resolver;
  }

  public SessionActivity open(SessionActivity.Owner owner, SessionActivity.Control control) {
    var session = new SessionActivity(this, owner, control);
    sessions.add(session);
    return session;
  }

  void remove(SessionActivity session) {
    sessions.remove(session);
  }

  /// @param error the SQLSTATE; an error's message is never recorded, since it can quote values
  void record(
      SessionActivity.Owner owner,
      Fingerprint statement,
      boolean isNewCall,
      long micros,
      long rows,
      long roundTrips,
      Optional<String> error) {
    if (isNewCall) {
      durations.record(micros);
    }
    error.ifPresent(state -> errors.merge(state, 1L, Long::sum));
    add(
        new Statement(
            statement.id(),
            owner.user(),
            statement.text(),
            isNewCall ? 1 : 0,
            error.isPresent() ? 1 : 0,
            rows,
            micros,
            micros,
            roundTrips));
    if (micros >= slowMicros) {
      LOG.log(
          Level.WARNING,
          "slow statement: %d ms, pid %d, user %s, client %s, %s, fingerprint %s: %s"
              .formatted(
                  micros / 1_000,
                  owner.pid(),
                  SessionActivity.shown(owner.user()),
                  owner.client(),
                  error.map(state -> "SQLSTATE " + state).orElse(rows + " rows"),
                  statement.id(),
                  statement.text()));
    }
  }

  /// When the table is full, forgets the tenth of it that has taken the least time.
  private synchronized void add(Statement execution) {
    String identity = execution.identity();
    if (execution.calls() == 0 && !statements.containsKey(identity)) {
      return; // a fetch of a forgotten call
    }
    if (statements.size() >= ROWS_MAX && !statements.containsKey(identity)) {
      statements().stream()
          .sorted(Comparator.comparingLong(Statement::totalMicros))
          .limit(ROWS_MAX / 10)
          .forEach(cheap -> statements.remove(cheap.identity()));
    }
    statements.merge(identity, execution, Statement::plus);
  }

  private synchronized List<Statement> statements() {
    return List.copyOf(statements.values());
  }

  SqlActivity answer(SqlRequest.Question question) {
    return question.cancelKey().map(this::cancelByKey).orElseGet(() -> answerUser(question));
  }

  private SqlActivity cancelByKey(long key) {
    Optional<SessionActivity.Control> connection = byCancelKey.apply(key);
    connection.ifPresent(SessionActivity.Control::cancel);
    return new SqlActivity(
        sessions.stream()
            .filter(session -> connection.equals(Optional.of(session.control())))
            .map(SessionActivity::snapshot)
            .toList(),
        List.of(),
        List.of());
  }

  private SqlActivity answerUser(SqlRequest.Question question) {
    Predicate<String> isVisible = user -> question.user().orElse(user).equals(user);
    List<SessionActivity> chosen =
        sessions.stream()
            .filter(session -> isVisible.test(session.owner().user()))
            .filter(
                session ->
                    question.cancel().stream()
                        .allMatch(cancel -> cancel.pid() == session.owner().pid()))
            .toList();
    List<Session> shown =
        chosen.stream()
            .map(SessionActivity::snapshot)
            .sorted(Session.BUSIEST_FIRST)
            .limit(ROWS_MAX)
            .toList();
    question
        .cancel()
        .ifPresent(
            cancel ->
                chosen.stream()
                    .map(SessionActivity::control)
                    .forEach(
                        cancel.terminate()
                            ? SessionActivity.Control::terminate
                            : SessionActivity.Control::cancel));
    return new SqlActivity(
        shown,
        question.statements()
            ? statements().stream().filter(one -> isVisible.test(one.user())).toList()
            : List.of(),
        chosen.size() > ROWS_MAX
            ? List.of("gateway %s lists only its %d busiest sessions".formatted(name, ROWS_MAX))
            : List.of());
  }

  public void addTo(Scrape scrape) {
    List<Session> all = sessions.stream().map(SessionActivity::snapshot).toList();
    for (String state :
        List.of(
            Session.ACTIVE,
            Session.IDLE,
            SessionActivity.IN_TRANSACTION,
            SessionActivity.ABORTED)) {
      scrape.add(
          MetricCatalog.GATEWAY_SESSIONS,
          all.stream().filter(one -> one.state().equals(state)).count(),
          state);
    }
    scrape.add(
        MetricCatalog.GATEWAY_LONGEST,
        all.stream()
                .filter(one -> one.state().equals(Session.ACTIVE))
                .mapToLong(Session::stateMillis)
                .max()
                .orElse(0)
            / 1e3);
    scrape.add(MetricCatalog.GATEWAY_STATEMENTS, durations);
    errors.forEach((state, count) -> scrape.add(MetricCatalog.GATEWAY_ERRORS, count, state));
  }
}
