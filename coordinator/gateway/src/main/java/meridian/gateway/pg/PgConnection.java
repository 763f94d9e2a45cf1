package meridian.gateway.pg;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.activity.ActivityRows;
import meridian.gateway.activity.ActivityView;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.SessionActivity;
import meridian.sql.engine.session.Session;
import meridian.sql.protocol.Backend;
import meridian.sql.protocol.Channel;
import meridian.sql.protocol.ErrorReports;
import meridian.sql.protocol.FatalError;
import meridian.sql.syntax.SqlError;

/// Serves one connection, from its handshake to its last message.
final class PgConnection implements Runnable, SessionActivity.Control {
  private static final System.Logger LOG = System.getLogger("meridian.pg");

  /// Makes a statement without a timeout wait for the store as long as a transaction can last.
  private static final Duration UNLIMITED = Duration.ofDays(36_500);

  private final MessageChannel channel;
  private final long key;
  private final PgServer.Shared server;
  private final Deadline login = new Deadline();
  private final Deadline idle = new Deadline();
  private volatile Optional<StatementWatch> statements = Optional.empty();
  private volatile boolean isBetweenTransactions;
  private volatile boolean isDraining;
  private volatile boolean isTerminated;

  PgConnection(MessageChannel channel, long key, PgServer.Shared server) {
    this.channel = channel;
    this.key = key;
    this.server = server;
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
        try (CallerConnectionPool.Lease lease =
            handshake.login(parameters.get().getOrDefault("user", ""))) {
          login.clear(); // The first session loads the SQL engine, which is slow on a busy machine.
          serve(lease, parameters.get());
        }
      }
    } catch (SqlError failure) {
      channel.send(ErrorReports.fatal(failure));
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

  private void serve(CallerConnectionPool.Lease lease, Map<String, String> parameters) {
    if (!server.sessions().tryAcquire()) {
      throw PgServer.tooManyConnections(server.options().connections());
    }
    ClusterLink link = server.options().link();
    String user = parameters.getOrDefault("user", "");
    var owner =
        new SessionActivity.Owner(
            (int) (key >>> Integer.SIZE),
            user,
            parameters.getOrDefault("database", user),
            channel.address());
    try (SessionActivity activity = link.activity().open(owner, this)) {
      var watch = new StatementWatch(activity, server.heap());
      statements = Optional.of(watch);
      try (Backend backend = Backend.start(lease.database(), parameters, options(watch), channel)) {
        Session session = backend.session();
        var view = new ActivityView(link, user, lease.credentials(), channel.address());
        session.setPeers(new ActivityRows(view, session::warn));
        session.setClientTimeout(UNLIMITED);
        activity.countRoundTrips(session::wideAreaRoundTrips);
        session.steps().onProgress(activity::advance);
        var wait = new IdleWait(backend, channel);
        session.onNews(wait::announceNews);
        boolean continues = true;
        while (continues) {
          continues = (backend.isBusy() || awaitMessage(backend, wait)) && backend.step();
        }
      }
    } finally {
      server.sessions().release();
    }
  }

  private Backend.Options options(StatementWatch watch) {
    return new Backend.Options(
        key,
        InstantSource.system(),
        watch::newMemory,
        server.limits().quota(),
        Map.of(
            "statement_timeout",
            Session.GATEWAY_TIMEOUT.toMinutes() + "min",
            "max_connections",
            Integer.toString(server.options().connections()),
            "meridian.read_committed",
            server.options().isReadCommitted() ? "on" : "off"),
        false,
        watch);
  }

  /// Waits for the next message within the idle timeout, and returns false if the client has
  /// disconnected.
  private boolean awaitMessage(Backend backend, IdleWait wait) {
    boolean isInTransaction = backend.session().status() != Session.Status.IDLE;
    String timeout =
        isInTransaction ? "idle_in_transaction_session_timeout" : "idle_session_timeout";
    idle.start(backend.isReady() ? backend.session().timeSetting(timeout) : Duration.ZERO);
    isBetweenTransactions = backend.isReady() && !isInTransaction;
    int type = wait.await();
    if (isTerminated) {
      throw new FatalError("terminating connection due to administrator command", "57P01");
    }
    if (isDraining && isBetweenTransactions) {
      throw new FatalError("the gateway is shutting down: connect again", "57P01");
    }
    if (idle.hasPassed()) {
      throw new FatalError(
          "terminating connection due to " + timeout, isInTransaction ? "25P03" : "57P05");
    }
    isBetweenTransactions = false;
    idle.clear();
    return type != Channel.NONE;
  }

  // --- for other threads ---

  @Override
  public void cancel() {
    statements.ifPresent(StatementWatch::cancel);
  }

  @Override
  public void terminate() {
    isTerminated = true;
    cancel();
    channel.endInput();
  }

  /// Enforces the time limits.
  void check(boolean drains) {
    isDraining = drains;
    if (isTerminated) {
      cancel();
    }
    statements.ifPresent(StatementWatch::poll);
    // Disconnect a cancelled statement that is blocked on client I/O. Otherwise it would appear to
    // ignore its cancellation, which restarts the gateway.
    if (login.hasPassed()
        || channel.isStalled()
        || (statements.filter(StatementWatch::isIgnored).isPresent() && channel.isTransferring())) {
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
