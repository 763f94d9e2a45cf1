package meridian.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import meridian.admin.Routes;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Tests `admin drain` against a stub, on which other operations interfere with it.
class DrainCommandTest {
  private static final String PLAN =
      """
      [{"shard": "s1", "present": 0, "members": ["n4"]},
       {"shard": "s2", "present": 0, "members": ["n4"]}]
      """;

  private final AtomicInteger orders = new AtomicInteger();
  private final StringWriter output = new StringWriter();
  private volatile String state = "in";

  @ParameterizedTest
  @ValueSource(strings = {"n2", "n02", "--region=belgium"})
  void anUndrainEndsTheCommand(String selection) throws IOException {
    assertEquals(ExitCode.ABORTED, drain(this::answer, selection, "--no-wait"));
    assertTrue(output.toString().contains("the drain of n2 was undone"), output::toString);
    assertEquals(1, orders.get());
  }

  @Test
  void aShardThatWasMovedMeanwhileIsAcceptedOrPlannedAgain() throws IOException {
    var plans = new AtomicInteger();
    UnaryOperator<String> answers =
        path -> {
          if (path.equals(Routes.PLAN.path())) {
            return plans.getAndIncrement() == 0 ? PLAN : PLAN.replace("0", "1");
          }
          int sent = path.equals(Routes.MEMBERS.path()) ? orders.incrementAndGet() : orders.get();
          return """
          {"nodes": [{"node": "n2", "state": "draining"}, {"node": "n5"},
                     {"node": "n10001", "server": "n2"}],
           "shards": [{"shard": "s1", "configuration": 1, "members": ["n5"]},
                      {"shard": "s2", "configuration": %d, "members": ["%s"]}]}
          """
              .formatted(1 + sent, sent == 0 ? "n10001" : "n4");
        };
    assertEquals(0, drain(answers, "n2", "--format=table"), output::toString);
    assertEquals(2, plans.get());
    assertEquals(1, orders.get());
  }

  private int drain(UnaryOperator<String> answers, String selection, String option)
      throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        Routes.MAP.path(),
        exchange -> {
          byte[] body = answers.apply(exchange.getRequestURI().getPath()).getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      return new CommandLine(new AdminCommand())
          .setOut(new PrintWriter(output, true))
          .setErr(new PrintWriter(output, true))
          .execute("drain", selection, option, "--at=127.0.0.1:" + server.getAddress().getPort());
    } finally {
      server.stop(0);
    }
  }

  private String answer(String path) {
    if (path.equals(Routes.STATE.path())) {
      state = "draining";
    } else if (path.equals(Routes.MEMBERS.path())) {
      orders.incrementAndGet();
      state = "in";
    }
    return path.equals(Routes.PLAN.path())
        ? PLAN
        : "{\"nodes\": [{\"node\": \"n2\", \"region\": \"belgium\", \"state\": \""
            + state
            + "\"}]}";
  }
}
