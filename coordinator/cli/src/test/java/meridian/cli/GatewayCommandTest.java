package meridian.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.GatewayConfig;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
  void refusesAnUnusableEtcdPort() {
    String connect = "--connect=127.0.0.1:1";
    assertRefused("has no TLS", connect, "--etcd=0.0.0.0:2379");
    assertRefused(
        "already used for http", connect, "--http=127.0.0.1:2379", "--etcd=127.0.0.1:2379");
    assertRefused(
        "expected http://HOST:PORT", connect, "--etcd=127.0.0.1:0", "--etcd-advertise=gw1:2379");
    assertRefused(
        "no port to advertise", connect, "--http=127.0.0.1:0", "--etcd-advertise=http://gw1:2379");
  }

  @Test
  void refusesANegativeShutdownDelay() {
    var err = new StringWriter();
    var command = new CommandLine(new GatewayCommand()).setErr(new PrintWriter(err, true));
    assertEquals(ExitCode.USAGE, command.execute("--print-config", "--shutdown-delay=-1s"));
    assertTrue(err.toString().contains("expected a whole number"), err::toString);
  }

  @Test
  void aRemovedKeyNamesItsUpgradeStep(@TempDir Path folder) throws IOException {
    String step = "always has PostgreSQL's conventions, so remove this option";
    Path file = Files.writeString(folder.resolve("gateway.yaml"), "postgres-conventions: true");
    assertRefused(step, "--config=" + file);
    var variables =
        new ConfigSources(
            Optional.empty(), Map.of(), Map.of("MERIDIAN_POSTGRES_CONVENTIONS", "true"));
    var refusal = assertThrows(BadConfig.class, () -> GatewayConfig.standalone(variables));
    assertTrue(refusal.getMessage().contains(step), refusal::getMessage);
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
