package meridian.e2e;

import static meridian.e2e.InProcessCommand.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.backup.cli.ChangesCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.harness.cluster.Processes;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.FreePorts;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.txn.WatchToken;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restarts `changes` after it was stopped, and after a server with a short MVCC retention has
/// collected history.
@Tag("slow")
class CollectedChangesTest {
  @TempDir private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private HostedNode node;
  private String at;
  private Database db;

  @BeforeEach
  void start() throws Exception {
    int port = FreePorts.take(1).getFirst();
    String text =
        """
        cluster:
          cluster: shop
          nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: %s}]
          shards: {count: 1}
        node: 1
        data: data
        tuning: {snapshots: 5s, outcomes: 10s}
        """
            .formatted(port);
    Path file = Files.writeString(folder.resolve("node.yaml"), text);
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = NodeStarter.start(vertx, config, new Wan(), List.of(), NodeDriver.HALT);
    node.join(config.cluster().cluster());
    node.createCluster().await();
    at = "127.0.0.1:" + port;
    db = Meridian.connect(at);
  }

  @AfterEach
  void stop() {
    db.close();
    node.crash();
    vertx.close().await();
  }

  @Test
  void aRestartFailsIfItMayLackCollectedChanges() throws Exception {
    Path file = folder.resolve("late.jsonl");
    Timestamp old = db.now().minusMillis(60_000);
    db.put(Key.utf8("late/0"), Value.number(1));
    Look.await("the history is collected", () -> isCollected(old));
    var _ = db.feeds().create("late", KeyRange.prefix(Key.utf8("late/")), Duration.ofDays(1));
    Object[] own = {"-c", at, "--feed=late", "--to", file};
    db.put(Key.utf8("late/1"), Value.number(1));
    String line =
        "{\"op\":\"put\",\"timestamp\":\"1\",\"token\":\"%s\"}\n"
            .formatted(WatchToken.after(old).format());
    Files.writeString(file, line); // as release 0.3.0 leaves the file of an idle feed
    assertFalse(run(0, new ChangesCommand(), own).contains("warning"));
    assertTrue(Files.readString(file).contains("late/1"));

    Files.delete(folder.resolve(".late.jsonl.position"));
    Files.writeString(folder.resolve("late.jsonl.1"), line);
    Files.writeString(file, "");
    db.put(Key.utf8("late/2"), Value.number(1));
    String refusal = run(ExitCode.GONE, new ChangesCommand(), own);
    assertTrue(refusal.contains("no recorded position"), refusal);
    skipAsAdvised(refusal, file);
    assertTrue(Files.readString(file).contains("late/2"));

    Files.writeString(file, line);
    run(ExitCode.GONE, new ChangesCommand(), own);
    skipAsAdvised(run(ExitCode.GONE, new ChangesCommand(), own), file);
    run(0, new ChangesCommand(), own);
  }

  private void skipAsAdvised(String refusal, Path file) {
    String token = refusal.substring(refusal.lastIndexOf(' ') + 1).strip();
    run(0, new ChangesCommand(), "-c", at, "--feed=late", "--to", file, "--after", token);
  }

  @Test
  void aStoppedCommandConfirmsItsLastLines() throws Exception {
    Path file = folder.resolve("stop.jsonl");
    var _ = db.feeds().create("stop", KeyRange.prefix(Key.utf8("stop/")), Duration.ofDays(1));
    db.put(Key.utf8("stop/1"), Value.number(1));
    try (var processes = new Processes(folder)) {
      processes.start("changes", "changes", "-c", at, "--feed=stop", "--follow", "--to=" + file);
      Look.await("a line", () -> Files.exists(file) && Files.readString(file).contains("stop/1"));
      processes.terminate("changes");
      var _ = processes.exitCode("changes");
    }
    db.put(Key.utf8("stop/2"), Value.number(2));
    run(0, new ChangesCommand(), "-c", at, "--feed=stop", "--to", file);
    List<String> lines = Files.readAllLines(file);
    assertEquals(
        1, lines.stream().filter(line -> line.contains("stop/1")).count(), lines::toString);
    assertTrue(lines.getLast().contains("stop/2"), lines::toString);
  }

  /// Uses a read, since a watch would retain the history.
  private boolean isCollected(Timestamp time) {
    try {
      var _ = db.get(Key.utf8("late/0"), ReadOptions.at(time));
      return false;
    } catch (PermanentException tooOld) {
      return true;
    }
  }
}
