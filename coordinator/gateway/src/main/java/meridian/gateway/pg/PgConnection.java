package meridian.gateway.pg;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.client.MeridianException;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.activity.ActivityView;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.SessionActivity;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.jdbc.MeridianDriver;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.coordination.SharedSequences;

/// Serves one connection, from its handshake to its last message.
final class PgConnection implements Runnable, SessionActivity.Control {
  private static final System.Logger LOG = System.getLogger("meridian.pg");

  private final MessageChannel channel;
  private final long key;
  private final PgServer.Shared server;
  private final StatementCanceller canceller;
  private final Deadline login = new Deadline();
  private final Deadline idle = new Deadline();
  private volatile boolean isBetweenTransactions;
  private volatile boolean isDraining;
  private volatile boolean isTerminated;

  PgConnection(MessageChannel channel, long key, PgServer.Shared server) {
    this.channel = channel;
    this.key = key;
    this.server = server;
    this.canceller = new StatementCanceller(server.heap());
    login.start(server.limits().login());
  }

  @Override
  public void run() {
    try (channel) {
      serveOrReport();
      channel.flush();
    } catch (IOException | UncheckedIOException gone) {
      LOG.log(Level.DEBUG, "lost a connection: " + gone.getMessage());
    } finally {
      server.connections().remove(key);
    }
  }

  private void serveOrReport() throws IOException {
    try {
      var handshake = new Handshake(channel, server);
      Optional<Map<String, String>> parameters = handshake.negotiate();
      if (parameters.isPresent()) {
        var settings = new SessionSettings(parameters.get(), (int) (key >>> 32), server.options());
        try (CallerConnectionPool.Lease lease = handshake.login(settings.user())) {
          login.clear(); // The first session loads the SQL engine, which is slow on a busy machine.
          serve(lease, settings);
        }
      }
    } catch (SQLException failure) {
      channel.send(ErrorResponses.of(BackendMessage.Severity.FATAL, failure, Catalog.EMPTY));
    } catch (FatalError fatal) {
      channel.send(fatal.report());
    } catch (UncheckedIOException gone) {
      throw gone.getCause();
    } catch (RuntimeException bug) {
      // Log only the class and stack trace: the message may contain user data.
      var trace = new Exception(bug.getClass().getName());
      trace.setStackTrace(bug.getStackTrace());
      LOG.log(Level.ERROR, "internal error in a PostgreSQL session", trace);
      channel.send(
          new FatalError("internal error; the outcome of the statement is unknown: " + bug, "08007")
              .report());
    }
  }

  private void serve(CallerConnectionPool.Lease lease, SessionSettings settings)
      throws SQLException {
    if (!server.sessions().tryAcquire()) {
      throw FatalError.tooManyConnections(server.options().connections());
    }
    ClusterLink link = server.options().link();
    var owner =
        new SessionActivity.Owner(
            settings.processId(), settings.user(), settings.database(), channel.address());
    var view = new ActivityView(link, settings.user(), lease.credentials(), channel.address());
    try (SessionActivity activity = link.activity().open(owner, this);
        Connection jdbc = MeridianDriver.connect(lease.database(), open(lease, settings));
        var session =
            new PgSession(
                jdbc,
                settings,
                channel,
                canceller,
                server.limits().retained(),
                view,
                activity::accept)) {
      SqlSession sql = jdbc.unwrap(SqlSession.class);
      sql.engine().sequences().share(SharedSequences.of(lease.database()));
      activity.countRoundTrips(sql::wideAreaRoundTrips);
      sql.setOpenedAs(settings.database());
      channel.send(new BackendMessage.AuthenticationOk());
      channel.send(new BackendMessage.KeyData(key));
      var protocol = new QueryProtocol(channel, session, settings, canceller, activity);
      protocol.ready();
      while (awaitMessage(protocol.isReady(), session.transaction(), settings)) {
        sql.requireAlive();
        protocol.answerNext();
      }
      sql.requireAlive();
    } finally {
      server.sessions().release();
    }
  }

  private static DatabaseId open(CallerConnectionPool.Lease lease, SessionSettings settings)
      throws SQLException {
    try {
      return Databases.open(lease.database(), settings.database());
    } catch (MeridianException failed) {
      throw SqlErrorTranslator.translated(failed);
    }
  }

  /// Waits for the next message within the idle timeout, and returns false if the client has
  /// disconnected.
  private boolean awaitMessage(
      boolean isReady, TransactionBlock transaction, SessionSettings settings) {
    boolean isInTransaction = transaction.isExplicit();
    Setting timeout =
        isInTransaction
            ? Setting.IDLE_IN_TRANSACTION_SESSION_TIMEOUT
            : Setting.IDLE_SESSION_TIMEOUT;
    idle.start(isReady ? settings.duration(timeout) : Duration.ZERO);
    isBetweenTransactions = isReady && !isInTransaction;
    transaction.listener().setIdle(isBetweenTransactions);
    int type = channel.peekType();
    transaction.listener().setIdle(false);
    if (isTerminated) {
      throw new FatalError("terminating connection due to administrator command", "57P01");
    }
    if (isDraining && isBetweenTransactions) {
      throw new FatalError("the gateway is shutting down: connect again", "57P01");
    }
    if (idle.hasPassed()) {
      throw new FatalError(
          "terminating connection due to " + timeout.label(), isInTransaction ? "25P03" : "57P05");
    }
    isBetweenTransactions = false;
    idle.clear();
    return type != -1 && type != 'X';
  }

  // --- for other threads ---

  @Override
  public void cancel() {
    canceller.request();
  }

  @Override
  public void terminate() {
    isTerminated = true;
    cancel();
    channel.endInput();
  }

  @Override
  public String sqlState(SQLException failure) {
    return ErrorResponses.of(BackendMessage.Severity.ERROR, failure, Catalog.EMPTY).state();
  }

  /// Enforces the time limits.
  void check(boolean drains) {
    isDraining = drains;
    if (isTerminated) {
      cancel();
    }
    canceller.poll();
    // Disconnect a cancelled statement that is blocked on client I/O. Otherwise it would appear to
    // ignore its cancellation, which restarts the gateway.
    if (login.hasPassed()
        || channel.isStalled()
        || (canceller.isIgnored() && channel.isTransferring())) {
      abort();
    } else if (idle.hasPassed() || (drains && isBetweenTransactions)) {
      channel.endInput();
    }
  }

  void abort() {
    channel.close();
    cancel();
  }
}
