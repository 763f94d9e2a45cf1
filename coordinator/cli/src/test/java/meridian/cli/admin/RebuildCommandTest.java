package meridian.cli.admin;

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
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Tests the requests and output of `admin rebuild`. The server is a stub.
class RebuildCommandTest {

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
              {"keys": "all", "left": "n5", "lost": "%s", "nodes": []}"""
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
