package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import meridian.exit.ExitCode;
import meridian.model.RegionId;
import org.junit.jupiter.api.Test;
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

  private static void assertRefused(String why, String... arguments) {
    var err = new StringWriter();
    var command = new CommandLine(new DevCommand()).setErr(new PrintWriter(err, true));
    assertEquals(ExitCode.USAGE, command.execute(arguments));
    assertTrue(err.toString().contains(why), err.toString());
  }
}
