package meridian.gateway.kv;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.PortLimits;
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

  /// The number of requests that have been checked against [#whyCutOff].
  final AtomicInteger checkedRequests = new AtomicInteger();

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
                new HostPort("127.0.0.1", 0),
                Optional.empty(),
                List.of(ORIGIN),
                this::askWhyCutOff),
            callers,
            budget,
            limits);
    client = JsonClient.at(server.port());
  }

  private Optional<String> askWhyCutOff() {
    Optional<String> answer = whyCutOff;
    if (StackWalker.getInstance().walk(frames -> frames.anyMatch(TestPort::checksRequest))) {
      checkedRequests.incrementAndGet();
    }
    return answer;
  }

  private static boolean checksRequest(StackWalker.StackFrame frame) {
    return frame.getClassName().equals(CutOffGuard.class.getName())
        && frame.getMethodName().equals("check");
  }

  @Override
  public void close() {
    server.close();
    callers.close();
    vertx.close().await();
  }
}
