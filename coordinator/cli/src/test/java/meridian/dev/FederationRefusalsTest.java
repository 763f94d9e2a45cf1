package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Rule U10: a command refuses what a federation lacks before it writes anything.
@Tag("slow")
class FederationRefusalsTest {
  private static final NodeId FIRST = new NodeId(1);

  @TempDir private Path folder;
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();
  private final StringWriter errors = new StringWriter();

  @Test
  void backupAndRestoreRefuseBeforeTheyWrite() throws Exception {
    Path expiring = folder.resolve("expiring");
    DevPlan plan =
        CommandLine.populateCommand(
                new DevOptions(),
                "--no-delay",
                "--regions",
                "oregon",
                "--data",
                folder.resolve("ordinary").toString())
            .plan(true);
    try (var source = DevCluster.start(plan, crashes::add);
        Database ordinary = Meridian.connect(Banner.uri(source))) {
      ordinary.put(Key.utf8("a"), Value.EMPTY);
      ordinary.put(Key.utf8("b"), Value.EMPTY, Duration.ofDays(1));
      assertEquals(0, run(new BackupCommand(), "--connect", Banner.uri(source), "--to", expiring));
    }
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), false, List.of()).create(folder);

    try (var federation = new DevFederation(folder, crashes::add);
        Database first = federation.connect(FIRST, Options.defaults())) {
      assertEquals(Optional.empty(), federation.awaitReady());
      String connect = "--connect=" + federation.cluster().node(FIRST).orElseThrow().address();

      Path followed = folder.resolve("followed");
      assertRefused("--since", new BackupCommand(), connect, "--follow", "--to", followed);
      assertFalse(Files.exists(followed));

      assertRefused("--no-expiry", new RestoreCommand(), connect, "--from", expiring);
      assertEquals(Optional.empty(), first.get(Key.utf8("a")));
      assertEquals(0, run(new RestoreCommand(), connect, "--no-expiry", "--from", expiring));
      assertEquals(Optional.of(Value.EMPTY), first.get(Key.utf8("b")));
    }
    assertEquals(List.of(), crashes);
  }

  private void assertRefused(String remedy, Object command, Object... options) {
    assertEquals(ExitCode.USAGE, run(command, options), errors::toString);
    assertTrue(errors.toString().contains(remedy), errors::toString);
  }

  private int run(Object command, Object... options) {
    errors.getBuffer().setLength(0);
    return new CommandLine(command)
        .setErr(new PrintWriter(errors))
        .execute(Stream.of(options).map(Object::toString).toArray(String[]::new));
  }
}
