package meridian.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class GatewayCommandTest {
  @Test
  void refusesUnsafeAndIncompleteConfigurations() {
    assertRefused("requires a port", "--connect=127.0.0.1:1");
    assertRefused("expected HOST:PORT", "--http=127.0.0.1:0");
    assertRefused("has no TLS", "--connect=127.0.0.1:1", "--postgres=0.0.0.0:0");
    assertRefused("without a login", "--connect=root:secret@127.0.0.1:1", "--http=127.0.0.1:0");
    assertRefused(
        "without a path", "--connect=127.0.0.1:1", "--http=127.0.0.1:0", "--http-origin=*");
  }

  @Test
  void refusesANegativeShutdownDelay() {
    var err = new StringWriter();
    var command = new CommandLine(new GatewayCommand()).setErr(new PrintWriter(err, true));
    assertEquals(ExitCode.USAGE, command.execute("--print-config", "--shutdown-delay=-1s"));
    assertTrue(err.toString().contains("expected a whole number"), err::toString);
  }

  private static void assertRefused(String why, String... flags) {
    var err = new StringWriter();
    var command = new CommandLine(new GatewayCommand()).setErr(new PrintWriter(err, true));
    assertEquals(
        ExitCode.CONFIG,
        command.execute(
            Stream.concat(Stream.of("--print-config"), Stream.of(flags)).toArray(String[]::new)));
    assertTrue(err.toString().contains(why), err::toString);
  }
}
