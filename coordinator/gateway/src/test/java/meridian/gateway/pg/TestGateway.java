package meridian.gateway.pg;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.HeapWatchdog;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.activity.ClusterLink;
import meridian.gateway.activity.GatewayActivity;
import meridian.sql.Local;

/// A PostgreSQL gateway on a free loopback port.
public final class TestGateway implements AutoCloseable {
  private final HeapWatchdog heap =
      new HeapWatchdog(
          why -> {
            throw new AssertionError(why);
          });
  private final CallerConnectionPool callers;
  private final PgServer server;

  /// Serves an empty store in memory.
  public TestGateway() throws IOException {
    this(inMemory());
  }

  public TestGateway(CallerConnectionPool callers) throws IOException {
    this(
        callers,
        Optional.empty(),
        PgServer.CONNECTIONS_DEFAULT,
        MessageBudget.ofHeap(),
        PgLimits.standard());
  }

  TestGateway(
      CallerConnectionPool callers,
      Optional<Supplier<SSLContext>> tls,
      int connections,
      MessageBudget budget,
      PgLimits limits)
      throws IOException {
    this(callers, tls, connections, budget, limits, false);
  }

  public TestGateway(CallerConnectionPool callers, boolean isReadCommitted) throws IOException {
    this(
        callers,
        Optional.empty(),
        PgServer.CONNECTIONS_DEFAULT,
        MessageBudget.ofHeap(),
        PgLimits.standard(),
        isReadCommitted);
  }

  private TestGateway(
      CallerConnectionPool callers,
      Optional<Supplier<SSLContext>> tls,
      int connections,
      MessageBudget budget,
      PgLimits limits,
      boolean isReadCommitted)
      throws IOException {
    this.callers = callers;
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server =
        PgServer.start(
            new PgServer.Options(
                address,
                tls,
                connections,
                ClusterLink.start(List.of(), Optional.empty(), new GatewayActivity(Long.MAX_VALUE)),
                isReadCommitted),
            callers,
            heap,
            budget,
            limits);
  }

  static CallerConnectionPool inMemory() {
    return new CallerConnectionPool((_, _) -> new Local(1_000).database());
  }

  PgServer server() {
    return server;
  }

  public int port() {
    return server.port();
  }

  public Connection connect() throws SQLException {
    return connect("");
  }

  /// @param options parameters of pgjdbc's URL, each after an ampersand
  public Connection connect(String options) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port() + "/postgres?user=test" + options);
  }

  @Override
  public void close() {
    server.close();
    callers.close();
    heap.close();
  }
}
