package meridian.gateway.kv;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;

/// An HTTP gateway on a loopback port. Closing it also closes its connection pool.
final class TestPort implements AutoCloseable {
  static final String ORIGIN = "https://app.example.com";

  private final Vertx vertx = NodeServer.vertx(2);
  private final CallerConnectionPool callers;
  final KeyValueServer server;
  final JsonClient client;

  volatile Optional<String> whyCutOff = Optional.empty();

  TestPort(CallerConnectionPool callers) throws IOException {
    this(callers, MessageBudget.ofHeap(), PortLimits.DEFAULT);
  }

  TestPort(CallerConnectionPool callers, MessageBudget budget, PortLimits limits)
      throws IOException {
    this.callers = callers;
    server =
        KeyValueServer.start(
            vertx,
            new KeyValueServer.Options(
                new HostPort("127.0.0.1", 0), Optional.empty(), List.of(ORIGIN), () -> whyCutOff),
            callers,
            budget,
            limits);
    client = JsonClient.at(server.port());
  }

  @Override
  public void close() {
    server.close();
    callers.close();
    vertx.close().await();
  }
}
