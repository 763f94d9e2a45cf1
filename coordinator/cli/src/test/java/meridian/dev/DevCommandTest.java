package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

  private static void assertRefused(String why, String... arguments) {
    var err = new StringWriter();
    var command = new CommandLine(new DevCommand()).setErr(new PrintWriter(err, true));
    assertEquals(ExitCode.USAGE, command.execute(arguments));
    assertTrue(err.toString().contains(why), err.toString());
  }
}
