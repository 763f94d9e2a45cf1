package meridian.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.admin.Routes;
import meridian.exit.ExitCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// `admin replicas` against a stub, on which the shard's members change after each plan.
class ReplicasCommandTest {
  private final AtomicInteger plans = new AtomicInteger();

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "moved twice, n1;n4;n10004;n1 n4 n5, 3, true",
    "canceled, n1;n1, 1, false",
    "resized by another command, n1;n2 n3 n4 n5 n6, 1, false",
    "moved without end, n1;n4;n1;n4;n1;n4, 5, false"
  })
  void onlyAMoveLeadsToAnotherPlan(String name, String history, int expectedPlans, boolean succeeds)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        Routes.MAP.path(),
        exchange -> {
          byte[] body = answer(exchange.getRequestURI().getPath(), history).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      StringWriter output = new StringWriter();
      int exit =
          new CommandLine(new AdminCommand())
              .setOut(new PrintWriter(output, true))
              .setErr(new PrintWriter(output, true))
              .execute("replicas", "s1", "3", "--at=127.0.0.1:" + server.getAddress().getPort());
      assertEquals(succeeds ? ExitCode.OK : ExitCode.ABORTED, exit, output::toString);
      assertEquals(expectedPlans, plans.get(), name);
    } finally {
      server.stop(0);
    }
  }

  private String answer(String path, String history) {
    if (path.equals(Routes.PLAN.path())) {
      return """
      [{"shard": "s1", "present": %d, "members": ["n1", "n4", "n5"]}]
      """
          .formatted(plans.getAndIncrement());
    }
    String members = history.split(";", -1)[plans.get()].replace(" ", "\", \"");
    return """
    {"shards": [{"shard": "s1", "configuration": %d, "members": ["%s"]}]}
    """
        .formatted(plans.get(), members);
  }
}
