package meridian.gateway.pg;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.HeapWatchdog;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.TcpKeepAlive;
import meridian.gateway.activity.CancelForwarder;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.SessionActivity;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.protocol.FatalError;

/// Listens for PostgreSQL clients. Each connection gets a platform thread: on a virtual thread, a
/// long CPU-bound statement would monopolize a carrier thread that other connections need.
public final class PgServer implements AutoCloseable {
  public static final int CONNECTIONS_DEFAULT = 200;

  /// The number of sockets accepted beyond the connection limit. A cancel request arrives on a new
  /// socket, and must get through even when the server is full.
  private static final int SPARE_SOCKETS = 64;

  private static final Duration PERIOD = Duration.ofMillis(25);
  private static final System.Logger LOG = System.getLogger("meridian.pg");

  /// The settings of the PostgreSQL port.
  ///
  /// @param tls supplies the current certificates; if present, plaintext logins are refused
  public record Options(
      InetSocketAddress address,
      Optional<Supplier<SSLContext>> tls,
      int connections,
      ClusterLink link,
      boolean isReadCommitted) {}

  /// The state that all connections of a server share.
  ///
  /// @param sessions a permit for each session that may still start
  /// @param connections the open connections, by their cancel keys
  record Shared(
      Options options,
      PgLimits limits,
      CallerConnectionPool callers,
      HeapWatchdog heap,
      Semaphore sessions,
      Map<Long, PgConnection> connections,
      CancelForwarder otherGateways) {
    Optional<SessionActivity.Control> connection(long cancelKey) {
      return Optional.ofNullable(connections.get(cancelKey));
    }
  }

  private final ServerSocket listener;
  private final MessageBudget budget;
  private final Shared shared;
  private final SecureRandom keys = new SecureRandom();
  private final Thread acceptor = thread("accept", this::acceptAll);
  private final Thread timer = thread("timer", this::enforceDeadlines);
  private volatile boolean isClosed;

  private PgServer(Shared shared, MessageBudget budget) throws IOException {
    this.shared = shared;
    this.budget = budget;
    InetSocketAddress address = shared.options().address();
    if (address.isUnresolved()) {
      throw new IOException("cannot resolve " + address.getHostString());
    }
    listener = new ServerSocket(address.getPort(), CONNECTIONS_DEFAULT, address.getAddress());
    TcpKeepAlive.limitUnacknowledged(listener, shared.limits().stall());
  }

  public static PgServer start(
      Options options,
      CallerConnectionPool callers,
      HeapWatchdog heap,
      MessageBudget budget,
      PgLimits limits)
      throws IOException {
    var sessions = new Semaphore(options.connections());
    var server =
        new PgServer(
            new Shared(
                options,
                limits,
                callers,
                heap,
                sessions,
                new ConcurrentHashMap<>(),
                new CancelForwarder(options.link())),
            budget);
    options.link().activity().resolveCancelKeysWith(server.shared::connection);
    server.acceptor.start();
    server.timer.start();
    return server;
  }

  public int port() {
    return listener.getLocalPort();
  }

  /// The number of open connections, including those that have not logged in.
  public int connections() {
    return shared.connections().size();
  }

  private static Thread thread(String name, Runnable task) {
    return Thread.ofPlatform().daemon().name("meridian-pg-" + name).unstarted(task);
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      try {
        admit(listener.accept());
      } catch (IOException failure) {
        if (!listener.isClosed()) {
          LOG.log(Level.WARNING, "cannot accept a connection: " + failure.getMessage());
          LockSupport.parkNanos(PERIOD.toNanos());
        }
      }
    }
  }

  private void admit(Socket socket) throws IOException {
    int limit = shared.options().connections();
    if (connections() - SPARE_SOCKETS >= limit) {
      try (socket) {
        socket
            .getOutputStream()
            .write(tooManyConnections(limit).report().encode(ClientEncoding.UTF8));
      }
      return;
    }
    long key = keys.nextLong() >>> 1; // the upper half is the non-negative process ID
    var connection =
        new PgConnection(new MessageChannel(socket, budget, shared.limits().stall()), key, shared);
    shared.connections().put(key, connection);
    thread("session", connection).start();
  }

  static FatalError tooManyConnections(int limit) {
    return new FatalError(
        "too many connections: the limit is " + limit + "; use a pool, or raise --connections",
        "53300");
  }

  private void enforceDeadlines() {
    while (acceptor.isAlive() || connections() > 0) {
      LockSupport.parkNanos(PERIOD.toNanos());
      for (PgConnection connection : shared.connections().values()) {
        if (isClosed) {
          connection.abort();
        } else {
          connection.check(listener.isClosed());
        }
      }
    }
  }

  /// Stops listening, and ends each connection once it is outside a transaction. Returns when all
  /// have ended, or after the given time.
  public void drain(Duration patience) {
    try {
      listener.close();
      timer.join(patience);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends all connections. Their open transactions roll back.
  @Override
  public void close() {
    isClosed = true;
    drain(Duration.ofSeconds(1));
  }
}
