package meridian.gateway.activity;

import java.sql.SQLException;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import meridian.admin.SqlActivity;
import meridian.sql.SqlSession.Action;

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

    /// The SQLSTATE that the client receives for a failure.
    String sqlState(SQLException failure);
  }

  private enum Phase {
    PREPARE,
    EXECUTE,
    FETCH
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
  private long rows;
  private LongSupplier roundTrips = () -> 0;

  /// The round trips that have been recorded. Those of preparing count for the next execution.
  private long roundTripsRecorded;

  private Fingerprint identified = Fingerprint.NONE;
  private boolean isAccepted = true;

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

  /// Runs a statement, and records it.
  public void execute(String sql, Fingerprint known, Action work) throws SQLException {
    run(sql, known, Phase.EXECUTE, work);
  }

  /// Continues a suspended statement. That adds to its time and rows, but not to its calls.
  public void fetch(String sql, Fingerprint known, Action work) throws SQLException {
    run(sql, known, Phase.FETCH, work);
  }

  /// Prepares a statement. That counts as an execution only if it fails.
  public void prepare(String sql, Action work) throws SQLException {
    run(sql, Fingerprint.PENDING, Phase.PREPARE, work);
  }

  /// Names the statement that runs next. Others see it only after [#accept], because until its
  /// names are resolved, any of them may be a wrongly quoted value.
  public void identify(Fingerprint next) {
    identified = next;
    isAccepted = false;
  }

  /// Shows the identified statement, which has proved valid.
  public void accept() {
    if (!isAccepted) {
      isAccepted = true;
      show(identified);
    }
  }

  private void run(String sql, Fingerprint known, Phase phase, Action work) throws SQLException {
    long startNanos = System.nanoTime();
    begin();
    identify(known);
    rows = 0;
    Optional<String> error = Optional.of("08006"); // an unchecked exception ends the connection
    try {
      if (phase == Phase.FETCH) {
        accept();
      }
      work.run();
      error = Optional.empty();
    } catch (SQLException failure) {
      error = Optional.of(control.sqlState(failure));
      throw failure;
    } finally {
      if (error.isPresent() && (!isAccepted || REJECTED.matcher(error.get()).matches())) {
        identify(Fingerprint.rejected(sql));
      }
      accept();
      if (phase != Phase.PREPARE || error.isPresent()) {
        long before = roundTripsRecorded;
        roundTripsRecorded = roundTrips.getAsLong();
        gateway.record(
            owner,
            identified,
            phase != Phase.FETCH,
            (System.nanoTime() - startNanos) / 1_000,
            rows,
            roundTripsRecorded - before,
            error);
      }
    }
  }

  private synchronized void begin() {
    statement = Fingerprint.PENDING;
    state = SqlActivity.Session.ACTIVE;
    stateChangedMillis = System.currentTimeMillis();
    queryStartedMillis = Optional.of(stateChangedMillis);
    transactionStartedMillis = transactionStartedMillis.or(() -> queryStartedMillis);
  }

  private synchronized void show(Fingerprint shown) {
    statement = shown;
  }

  public void suspended(long rowsSent) {
    rows += rowsSent;
  }

  /// Counts the rows that a command tag, such as `UPDATE 3`, reports.
  public void completed(String tag) {
    if (!tag.isEmpty() && Character.isDigit(tag.charAt(tag.length() - 1))) {
      rows += Long.parseLong(tag, tag.lastIndexOf(' ') + 1, tag.length(), 10);
    }
  }

  /// @param status the transaction status of a ReadyForQuery message
  public synchronized void ready(char status, String applicationName) {
    application = applicationName;
    state = status == 'I' ? SqlActivity.Session.IDLE : status == 'T' ? IN_TRANSACTION : ABORTED;
    stateChangedMillis = System.currentTimeMillis();
    transactionStartedMillis = transactionStartedMillis.filter(_ -> status != 'I');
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
        Math.max(0, System.currentTimeMillis() - stateChangedMillis));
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
