package meridian.gateway.activity;

import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import meridian.admin.SqlActivity;
import meridian.sql.engine.Steps;
import meridian.sql.engine.session.Session;
import meridian.sql.protocol.Observer.Phase;

/// What one SQL session is doing. Its own thread reports; any thread may look.
public final class SessionActivity implements AutoCloseable {
  static final String IN_TRANSACTION = "idle in transaction";
  static final String ABORTED = "idle in transaction (aborted)";
  private static final int NAME_CHARS_MAX = 63;

  /// The SQLSTATEs with which a statement fails before all its names are resolved.
  private static final Pattern REJECTED = Pattern.compile("(42|0A|3F)...|25P02");

  /// The properties that are fixed at login.
  public record Owner(int pid, String user, String database, String client) {}

  /// The session's connection. Any thread may call it.
  public interface Control {
    void cancel();

    void terminate();
  }

  private final GatewayActivity gateway;
  private final Owner owner;
  private final Control control;
  private final long startedMillis = System.currentTimeMillis();
  private String application = "";
  private String state = SqlActivity.Session.IDLE;
  private long stateChangedMillis = startedMillis;
  private Fingerprint statement = Fingerprint.NONE;
  private Optional<Long> transactionStartedMillis = Optional.empty();
  private Optional<Long> queryStartedMillis = Optional.empty();
  private Optional<String> progress = Optional.empty();
  private long rows;
  private LongSupplier roundTrips = () -> 0;

  /// The round trips that have been recorded. Those of preparing count for the next execution.
  private long roundTripsRecorded;

  /// The fingerprints of the texts that are still in use, such as those of prepared statements.
  private final Map<String, Fingerprint> fingerprints = new WeakHashMap<>();

  // The work between `begin` and `end`.
  private Phase phase = Phase.PREPARE;
  private String text = "";
  private boolean isAccepted;
  private long startNanos;

  SessionActivity(GatewayActivity gateway, Owner owner, Control control) {
    this.gateway = gateway;
    this.owner = owner;
    this.control = control;
  }

  Owner owner() {
    return owner;
  }

  Control control() {
    return control;
  }

  /// Sets the source of the session's total of wide-area round trips.
  public void countRoundTrips(LongSupplier total) {
    roundTrips = total;
    roundTripsRecorded = total.getAsLong();
  }

  /// Begins work on a statement or a script. Preparing counts as an execution only if it fails, and
  /// a fetch adds to the time and the rows of its statement, but not to its calls.
  public void begin(Phase next, String sql) {
    phase = next;
    text = sql;
    isAccepted = false;
    rows = 0;
    startNanos = System.nanoTime();
    activate();
  }

  /// Shows a statement that has proved valid. Until its names are resolved, any of them may be a
  /// wrongly quoted value.
  public void accept(String sql) {
    isAccepted = sql.equals(text);
    show(fingerprints.computeIfAbsent(sql, Fingerprint::of));
  }

  public synchronized void advance(Steps.Progress to) {
    progress = Optional.of(shown(to.activity()) + ": " + to.rows());
  }

  public void count(long more) {
    rows += more;
  }

  /// @param error the SQLSTATE
  public void end(Optional<String> error) {
    if (error.isPresent() && (!isAccepted || REJECTED.matcher(error.get()).matches())) {
      show(Fingerprint.rejected(text));
    }
    text = "";
    if (phase != Phase.PREPARE || error.isPresent()) {
      long before = roundTripsRecorded;
      roundTripsRecorded = roundTrips.getAsLong();
      gateway.record(
          owner,
          statement,
          phase != Phase.FETCH,
          (System.nanoTime() - startNanos) / 1_000,
          rows,
          roundTripsRecorded - before,
          error);
    }
  }

  private synchronized void activate() {
    statement = Fingerprint.PENDING;
    progress = Optional.empty();
    state = SqlActivity.Session.ACTIVE;
    stateChangedMillis = System.currentTimeMillis();
    queryStartedMillis = Optional.of(stateChangedMillis);
    transactionStartedMillis = transactionStartedMillis.or(() -> queryStartedMillis);
  }

  private synchronized void show(Fingerprint shown) {
    statement = shown;
  }

  public synchronized void ready(Session.Status status, String applicationName) {
    application = applicationName;
    progress = Optional.empty();
    state =
        switch (status) {
          case IDLE -> SqlActivity.Session.IDLE;
          case IN_TRANSACTION -> IN_TRANSACTION;
          case FAILED -> ABORTED;
        };
    stateChangedMillis = System.currentTimeMillis();
    transactionStartedMillis = transactionStartedMillis.filter(_ -> status != Session.Status.IDLE);
  }

  synchronized SqlActivity.Session snapshot() {
    return new SqlActivity.Session(
        owner.pid,
        gateway.name(),
        shown(owner.user),
        shown(owner.database),
        shown(application),
        owner.client,
        state,
        statement.text(),
        statement.id(),
        startedMillis,
        transactionStartedMillis,
        queryStartedMillis,
        stateChangedMillis,
        Math.max(0, System.currentTimeMillis() - stateChangedMillis),
        progress);
  }

  /// Bounds a name that a client has chosen, and keeps it on one line.
  static String shown(String name) {
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)).replaceAll("\\p{Cc}", "?");
  }

  @Override
  public void close() {
    gateway.remove(this);
  }
}
