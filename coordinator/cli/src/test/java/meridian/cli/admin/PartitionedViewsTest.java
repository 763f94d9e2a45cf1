package meridian.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Tests commands at a server n1 that cannot reach n2, although the operator can. Both are stubs.
class PartitionedViewsTest {
  private static final String APPLY = "recover --apply --fence n2";

  /// The answers, by node and path. Any other request is refused.
  private final Map<String, String> answers = new ConcurrentHashMap<>();

  private final AtomicInteger recoveries = new AtomicInteger();
  private String otherAddresses = "";
  private HttpServer n1;
  private HttpServer n2;

  @BeforeEach
  void start() throws IOException {
    n1 = serve("n1");
    n2 = serve("n2");
    answers.put("n1/shards", "{'node': 'n1', 'shards': [{'shard': 1}]}");
    answers.put("n1/map/recover", "{'due': true, 'absent': ['n2']}");
    answers.put("n1/status", view("n1", "null", "No leader for s1"));
    answers.put("n2/status", view("n2", "'n2'", "Feed f has expired"));
    answers.put("n2/report", report("shop", "n2", 7));
  }

  @AfterEach
  void stop() {
    n1.stop(0);
    n2.stop(0);
  }

  @Test
  void theStatusIncludesTheOtherSide() {
    String status = run(ExitCode.FAILED, "status --check");
    assertTrue(
        status.contains("n1 in r is running, but is cut off from the leaders on n2"), status);
    assertTrue(status.contains("Feed f has expired"), status);
    assertFalse(status.matches("(?s).*(recover|does not respond|none).*"), status);
    assertTrue(run(ExitCode.OK, "top").contains("shop is degraded"));

    n2.stop(0);
    status = run(ExitCode.UNAVAILABLE, "status --check");
    assertTrue(
        status.contains("n2 in r does not respond") && status.contains("admin recover"), status);
  }

  @Test
  void aViewOfAMinorityIsNotPresentedAsTheCluster() {
    n2.stop(0);
    answers.computeIfPresent(
        "n1/status", (_, view) -> view.replace("'up': false", "'up': false, 'silent': true"));
    String status = run(ExitCode.UNAVAILABLE, "status --check");
    assertTrue(status.contains("only the view of n1, which may be cut off: n2 may be"), status);
    assertFalse(status.contains("--replaces"), status);
  }

  @Test
  void aServerThatOnlyOthersReachIsRunning() {
    String witness =
        "{'node': 'n3', 'up': true, 'report': {'health': {}, 'stats': {'peers': [{'node': 'n2', 'connected': true}]}}}, ";
    n2.stop(0);
    answers.computeIfPresent(
        "n1/status", (_, view) -> view.replace("'servers': [", "'servers': [" + witness));
    String status = run(ExitCode.UNAVAILABLE, "status --check");
    assertTrue(status.contains("n2 in r is running, but is cut off from n1"), status);
  }

  @Test
  void theTableHasTheReplicasOfAllServers() {
    answers.computeIfPresent(
        "n2/status", (_, view) -> view.replace("'members'", "'lag': {'n2': 4}, 'members'"));
    String status = run(ExitCode.FAILED, "status --check");
    assertTrue(status.contains("n1:0 n2:4"), status);
  }

  @Test
  void aRunningMajorityWithoutALeaderNeedsNoRecovery() {
    answers.put("n2/status", view("n2", "null", "No leader for s1"));
    assertFalse(run(ExitCode.UNAVAILABLE, "status --check").contains("recover"));
  }

  @Test
  void aServerThatAnswersWithItsDataIsNotFenced() {
    assertFalse(run(ExitCode.USAGE, "recover").contains("--apply"));
    assertTrue(run(ExitCode.USAGE, APPLY + " --ignore-unidentified").contains("clients: n2"));
    assertEquals(0, recoveries.get());
  }

  @Test
  void aRecoveryIsNotResumedWhileAFencedServerAnswers() {
    answers.put(
        "n1/map/recover",
        "{'due': true, 'fenced': [{'node': 'n2', 'address': '%s'}]}".formatted(address(n2)));
    answers.put(
        "n1/status", "{'cluster': 'shop', 'servers': [%s]}".formatted(server("n1", n1, "n1")));
    assertTrue(run(ExitCode.USAGE, "recover --resume").contains("clients: n2"));

    n2.stop(0);
    run(ExitCode.OK, "recover --resume");
  }

  @Test
  void anEmptyDiskOrAnotherServerAtTheAddressIsNoObstacle() {
    for (String other :
        List.of(
            report("shop", "n2", 0),
            report("shop", "n4", 0),
            report("shop", "n1", 7),
            report("other", "n2", 7))) {
      answers.put("n2/report", other);
      run(ExitCode.NO_PERMISSION, APPLY);
    }
    assertEquals(4, recoveries.get());
  }

  @Test
  void aReplacementThatTheSurvivorsHaveMissedNeedsConsent() {
    answers.put("n2/report", report("shop", "n4", 7));
    assertTrue(run(ExitCode.USAGE, APPLY).contains("n4 answers with data"));
    assertEquals(0, recoveries.get());
    run(ExitCode.NO_PERMISSION, APPLY + " --ignore-unidentified");

    // A survivor may be connected to a server that its map does not list yet.
    answers.computeIfPresent(
        "n1/status",
        (_, view) ->
            view.replace(
                "'health': {", "'health': {'peers': [{'node': 'n4', 'connected': true}], "));
    run(ExitCode.NO_PERMISSION, APPLY);
    assertEquals(2, recoveries.get());
  }

  @Test
  void anUnidentifiedAnswerNeedsConsent() {
    answers.remove("n2/report");
    assertTrue(run(ExitCode.USAGE, APPLY).contains("n2 may be running"));
    assertEquals(0, recoveries.get());
    run(ExitCode.NO_PERMISSION, APPLY + " --ignore-unidentified");
    assertEquals(1, recoveries.get());
  }

  @Test
  void anUnidentifiedAnswerAtAGivenAddressNeedsConsent() throws IOException {
    n2.stop(0);
    answers.put("n1/report", report("shop", "n1", 7));
    HttpServer forwarder = serve("forwarder");
    try {
      otherAddresses = "," + address(forwarder);
      assertTrue(run(ExitCode.USAGE, APPLY).contains(address(forwarder) + " may be running"));
      assertEquals(0, recoveries.get());
    } finally {
      forwarder.stop(0);
    }
  }

  @Test
  void aServerThatASurvivorStillReachesNeedsConsent() {
    String witness =
        "{'node': 'n3', 'up': true, 'report': {'stats': {'node': 'n3'}, 'health': {'peers': [{'node': 'n2', 'connected': true}]}}}, ";
    answers.computeIfPresent(
        "n1/status", (_, view) -> view.replace("'servers': [", "'servers': [" + witness));
    // The connection may lead to an empty disk, which only the server itself can tell.
    answers.put("n2/report", report("shop", "n2", 0));
    run(ExitCode.NO_PERMISSION, APPLY);

    n2.stop(0);
    assertTrue(run(ExitCode.USAGE, APPLY).contains("n3 is connected to it"));
    assertEquals(1, recoveries.get());
    run(ExitCode.NO_PERMISSION, APPLY + " --ignore-unidentified");
  }

  @Test
  void theOperatorSeesAllDoubtsThatTheConsentCovers() throws IOException {
    answers.put("n1/report", report("shop", "n1", 7));
    answers.remove("n2/report");
    answers.put("n4/report", report("shop", "n4", 7));
    HttpServer n4 = serve("n4");
    HttpServer forwarder = serve("forwarder");
    try {
      otherAddresses = "," + address(n4) + "," + address(forwarder);
      for (String text :
          List.of(
              run(ExitCode.USAGE, APPLY),
              run(ExitCode.NO_PERMISSION, APPLY + " --ignore-unidentified"))) {
        assertTrue(text.contains("n2 may be running"), text);
        assertTrue(text.contains("n4 answers with data"), text);
        assertTrue(text.contains(address(forwarder) + " may be running"), text);
      }
    } finally {
      n4.stop(0);
      forwarder.stop(0);
    }
  }

  @Test
  void aRebuildFencesNoServerThatFallsSilentAfterItsCheck() {
    answers.put("n1/map/rebuild", "{'left': 'n1', 'lost': 'n2', 'keys': 'all'}");
    n2.createContext(
        "/report",
        exchange -> {
          answers.put("n1/map/rebuild", "{'left': 'n1', 'lost': 'n2, n3', 'keys': 'all'}");
          exchange.close();
        });
    String refusal = run(ExitCode.USAGE, "rebuild s1 --force-data-loss --ignore-unidentified");
    assertTrue(refusal.contains("the absent servers are now n2, n3"), refusal);
  }

  private static String report(String cluster, String node, int applied) {
    return "{'stats': {'node': '%s'}, 'health': {'cluster': '%s', 'shards': [{'applied': %d}]}}"
        .formatted(node, cluster, applied);
  }

  private String view(String from, String leader, String problem) {
    return """
        {'cluster': 'shop', 'servers': [%s, %s], 'problems': [{'severity': 'notice', 'summary': '%s'}],
         'shards': [{'shard': 's1', 'members': ['n1', 'n2'], 'leader': %s}]}"""
        .formatted(server("n1", n1, from), server("n2", n2, from), problem, leader);
  }

  private static String server(String node, HttpServer stub, String viewer) {
    boolean isUp = node.equals(viewer);
    return "{'node': '%s', 'region': 'r', 'address': '%s', 'up': %s, 'report': %s}"
        .formatted(node, address(stub), isUp, isUp ? report("shop", node, 7) : "null");
  }

  private static String address(HttpServer stub) {
    return "127.0.0.1:" + stub.getAddress().getPort();
  }

  private HttpServer serve(String node) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean applies = String.valueOf(exchange.getRequestURI().getQuery()).contains("n2");
          recoveries.addAndGet(applies ? 1 : 0);
          String answer =
              applies ? "" : answers.getOrDefault(node + exchange.getRequestURI().getPath(), "");
          exchange.sendResponseHeaders(answer.isEmpty() ? 403 : 200, 0);
          exchange
              .getResponseBody()
              .write(answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    return server;
  }

  private String run(int exitCode, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    String[] words = (command + " --at " + address(n1) + otherAddresses).split(" ", -1);
    assertEquals(
        exitCode,
        new CommandLine(new AdminCommand()).setOut(out).setErr(out).execute(words),
        text::toString);
    return text.toString();
  }
}
