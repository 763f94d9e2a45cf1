package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.cli.admin.AdminCommand;
import meridian.exit.ExitCode;
import meridian.model.RegionId;
import meridian.net.FreePorts;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class DevCommandTest {
  @Test
  void refusesWhatItWouldIgnore() {
    assertRefused("--execute cannot be combined with --headless", "--headless", "-e", "put a 1");
    assertRefused("--data cannot be combined with --latency", "--latency", "--data", "try");
    assertRefused("not a round trip", "--latency", "--rtt", "oregon-taiwan");
  }

  @Test
  void measuresWithTheRoundTripsGiven() {
    var options = CommandLine.populateCommand(new DevOptions(), "--rtt", "oregon-taiwan=40ms");
    var matrix = options.measured().matrix();
    assertEquals(40_000, matrix.rttMicros(new RegionId("taiwan"), new RegionId("oregon")));
  }

  @Test
  void refusesAnImpossibleConsolePort() {
    assertRefused("--console-port: expected 1 to 65535", "--console-port", "70000");
  }

  @Test
  @Tag("slow")
  void theConsoleHasItsPortAndLostNodesBecomeNoNewCluster(@TempDir Path folder) throws Exception {
    String[] options = {"--no-delay", "--regions", "oregon", "--data", folder.toString()};
    DevPlan plan = CommandLine.populateCommand(new DevOptions(), options).plan(true);
    Optional<Integer> port = Optional.of(FreePorts.take(1).getFirst());
    try (var cluster = DevCluster.start(plan, _ -> {});
        var console = new DevConsole(cluster, port)) {
      assertEquals("http://127.0.0.1:" + port.get() + "/console/", console.url());
      assertThrows(BindException.class, () -> new DevConsole(cluster, port));
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
    }

    Files.move(folder.resolve("n1"), folder.resolve("lost"));
    var refusal = assertThrows(StoreUnusable.class, () -> DevCluster.start(plan, _ -> {}));
    assertTrue(refusal.toString().contains("has held a cluster"), refusal::toString);
  }

  @Test
  @Tag("slow")
  void thePortOfTheConsoleIsAHealthAddress(@TempDir Path folder) throws Exception {
    String[] options = {"--no-delay", "--regions", "oregon", "--data", folder.toString()};
    DevPlan plan = CommandLine.populateCommand(new DevOptions(), options).plan(true);
    try (var cluster = DevCluster.start(plan, _ -> {});
        var console = new DevConsole(cluster, Optional.of(0));
        var http = HttpClient.newHttpClient()) {
      assertEquals(List.of(), cluster.awaitLeaders(30_000));
      URI url = URI.create(console.url());
      assertTrue(admin(url, "feed create search").contains("created the feed search"));
      assertTrue(admin(url, "feed list").contains("search"));
      assertEquals(200, status(http, url.resolve("/healthz")));
      assertEquals(200, status(http, url.resolve("/metrics")));
      assertEquals(404, status(http, url.resolve("/nothing")));

      new DevShellCommands(cluster).run("\\kill", List.of("n1"));
      assertEquals(503, status(http, url.resolve("/healthz")));
      assertEquals(200, status(http, url));
    }
  }

  private static String admin(URI console, String command) {
    var said = new StringWriter();
    var out = new PrintWriter(said, true);
    String[] words = (command + " --at " + console.getAuthority()).split(" ", -1);
    int code = new CommandLine(new AdminCommand()).setOut(out).setErr(out).execute(words);
    assertEquals(ExitCode.OK, code, said::toString);
    return said.toString();
  }

  private static int status(HttpClient http, URI url) throws Exception {
    return http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.discarding()).statusCode();
  }

  private static void assertRefused(String why, String... arguments) {
    var err = new StringWriter();
    var command = new CommandLine(new DevCommand()).setErr(new PrintWriter(err, true));
    assertEquals(ExitCode.USAGE, command.execute(arguments));
    assertTrue(err.toString().contains(why), err.toString());
  }
}
