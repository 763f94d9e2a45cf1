package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Tests the requests and output of `admin rebuild`. The server is a stub.
class RebuildCommandTest {
  /// Only a forced command may resend the lost announcement of an earlier rebuild, since a dry run
  /// must change nothing (rule N17).
  @ParameterizedTest
  @CsvSource({
    "rebuild s0, shard=s0&dry",
    "rebuild s0 --force-data-loss --dry-run, shard=s0&dry",
    "rebuild s0 --force-data-loss, shard=s0&dry&forced",
  })
  void theFirstRequestSaysWhetherTheCommandIsForced(String command, String query)
      throws IOException {
    List<String> queries = new CopyOnWriteArrayList<>();
    var _ =
        errorOutput(
            command,
            exchange -> {
              queries.add(exchange.getRequestURI().getQuery());
              exchange.sendResponseHeaders(409, -1);
              exchange.close();
            });
    assertEquals(List.of(query), queries);
  }

  /// After a rebuild, a new table can reuse the number and stamp of a lost one, so an open
  /// connection cannot distinguish them. The directory holds no SQL keys and needs no warning.
  @Test
  void aRebuildOfUserKeysWarnsOfOpenSqlConnections() throws IOException {
    String planAndMap =
        """
        {"keys": "all", "left": "n3", "lost": "n1 n2", "upgradeFinished": true, "nodes": []}""";
    HttpHandler stub = exchange -> respond(exchange, planAndMap);
    assertTrue(errorOutput("rebuild s1", stub).contains("close every SQL connection"));
    assertFalse(errorOutput("rebuild s0", stub).contains("SQL"));
  }

  /// Rule N43. A server of 0.3.0 sends neither field.
  @Test
  void aRebuildIsRefusedWhileClientsAreUnprotected() throws IOException {
    String coordinator = "\"outdatedCoordinators\": [\"c70000\"]";
    assertRefused("\"lost\": \"n1 n2\"", "has not finished its upgrade");
    assertRefused("\"upgradeFinished\": false", "has not finished its upgrade");
    assertRefused("\"upgradeFinished\": true, " + coordinator, "are connected (c70000)");
    assertRefused(coordinator, "Upgrade or stop them");
  }

  private static void assertRefused(String fields, String cause) throws IOException {
    var rebuilds = new AtomicInteger();
    HttpHandler stub =
        exchange -> {
          if ("shard=s1".equals(exchange.getRequestURI().getQuery())) {
            rebuilds.incrementAndGet();
          }
          respond(
              exchange,
              "{\"keys\": \"all\", \"left\": \"n3\", \"nodes\": [], %s}".formatted(fields));
        };
    String forced = "rebuild s1 --force-data-loss --no-wait";
    String refusal = errorOutput(forced, stub);
    assertTrue(refusal.contains(cause) && refusal.contains("add --clients-stopped"), refusal);
    String preview = errorOutput("rebuild s1 --dry-run", stub);
    assertTrue(preview.contains(cause) && preview.contains("loses the commits"), preview);
    assertEquals(0, rebuilds.get());

    assertFalse(errorOutput(forced + " --clients-stopped", stub).contains(cause));
    assertEquals(1, rebuilds.get());
  }

  /// The list of lost servers must be complete, since the operator must prevent each from
  /// restarting.
  @Test
  void aServerThatStopsAfterTheDryRunIsNamedAsLost() throws IOException {
    HttpHandler stub =
        exchange -> {
          boolean isDry = String.valueOf(exchange.getRequestURI().getQuery()).contains("dry");
          respond(
              exchange,
              """
              {"keys": "all", "left": "n5", "lost": "%s", "upgradeFinished": true, "nodes": []}"""
                  .formatted(isDry ? "n1 n2 n3" : "n1 n2 n3 n4"));
        };
    assertTrue(errorOutput("rebuild s1 --force-data-loss --no-wait", stub).contains("n3 n4 had"));
    assertFalse(errorOutput("rebuild s1 --dry-run", stub).contains("meanwhile"));
  }

  private static void respond(HttpExchange exchange, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static String errorOutput(String command, HttpHandler stub) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", stub);
    server.start();
    try {
      String line = command + " --at 127.0.0.1:" + server.getAddress().getPort();
      var errors = new StringWriter();
      var _ =
          new CommandLine(new AdminCommand())
              .setErr(new PrintWriter(errors))
              .execute(line.split(" ", -1));
      return errors.toString();
    } finally {
      server.stop(0);
    }
  }
}
