package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.harness.cluster.Processes;
import meridian.harness.cluster.ServerCluster;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.engine.session.StoreErrors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Flips bits in a server's files. The damage must be detected, counted and repaired from other
/// replicas, and never reach a client.
@Timeout(240)
class DamagedDiskIT {
  private static final int NODES = 3;
  private static final int KEYS = 60;
  private static final int DAMAGED = 2;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// A flush interval that disables flushing. After a flush, a damaged log entry would be truncated
  /// instead of repaired.
  private static final String NEVER = "99999h";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ServerCluster cluster;
  private int health;

  @BeforeEach
  void start() throws Exception {
    health = Processes.freePorts(1).getFirst();
    cluster = ServerCluster.start(folder, NODES);
  }

  private void putValues() {
    try (Database db = connect(1)) {
      for (int i = 0; i < KEYS; i++) {
        db.put(key(i), Value.utf8(text(i)));
      }
    }
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  /// Returns a test key. All of them lie in one shard.
  private static Key key(int i) {
    return Key.utf8("k%03d".formatted(i));
  }

  /// Returns a value that is distinctive enough to find in the store's files.
  private static String text(int i) {
    return "value-to-be-damaged-%03d".formatted(i);
  }

  private Database connect(int node) {
    return Meridian.connect(cluster.address(node), Options.defaults().withTimeout(TIMEOUT));
  }

  private Path store(String name) {
    return folder.resolve("data-" + DAMAGED).resolve(name);
  }

  private void kill(int node) throws InterruptedException {
    cluster.processes().kill(ServerCluster.name(node));
  }

  /// Lets a flush finish. After a kill, its table might be missing from the catalog.
  private void stop(int node) throws IOException, InterruptedException {
    cluster.processes().terminate(ServerCluster.name(node));
    cluster.processes().exitCode(ServerCluster.name(node));
  }

  /// Restarts the damaged server with a health address, which serves its metrics.
  ///
  /// @param flushAfter the value of `tuning.flush-after`
  private void restart(String flushAfter) throws IOException, InterruptedException {
    Files.writeString(folder.resolve("node.yaml"), "tuning: {flush-after: " + flushAfter + "}\n");
    Files.deleteIfExists(cluster.processes().log(ServerCluster.name(DAMAGED)));
    cluster.startNode(DAMAGED, "--config", "node.yaml", "--health", "127.0.0.1:" + health);
    cluster.processes().awaitSaid(ServerCluster.name(DAMAGED), "health at");
  }

  /// Reads every key through the damaged server, which tries its own replica first.
  private void everyValueIsRight() {
    try (Database db = connect(DAMAGED)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(
            Optional.of(text(i)), db.get(key(i), ReadOptions.NEAREST).map(Value::toUtf8), text(i));
      }
    }
  }

  /// Waits until the damaged server returns every value. While it catches up, a key may be absent
  /// but must never have a wrong value.
  private void everyValueIsRightOnceItHasCaughtUp() throws Exception {
    try (Database db = connect(DAMAGED)) {
      for (int i = 0; i < KEYS; i++) {
        int at = i;
        Look.await(
            "its own copy of " + text(at),
            () -> {
              Optional<Value> seen = db.get(key(at), ReadOptions.NEAREST);
              seen.ifPresent(value -> assertEquals(text(at), value.toUtf8()));
              return seen.isPresent();
            });
      }
    }
  }

  @Test
  void aBitThatFlipsInAStoredValueIsFoundCountedAndRepairedAndNeverShown() throws Exception {
    putValues();
    // Tables this small are not compressed.
    Path tables = store("state").resolve("tables");
    Look.await("the values are in a table", () -> !Damage.find(tables, text(KEYS - 1)).isEmpty());
    stop(DAMAGED);
    Damage.flipABit(tables, text(7));
    restart("10s");

    everyValueIsRight();
    Look.await(
        "it is counted", () -> Look.count(health, "meridian_damaged_versions_met_total") > 0);
    Look.await("it is repaired", () -> Look.count(health, "meridian_repairs_stored_total") > 0);
    assertTrue(Look.page(health, "/status").contains("Repairs of damaged data on n" + DAMAGED));
    Look.await(
        "it is an event", () -> Look.page(health, "/map/events").contains("found damaged data"));
    kill(1);
    kill(3);
    everyValueIsRight(); // only its own replica is left
  }

  @Test
  void aRangeThatIsDamagedEverywhereFailsWithTheReason() throws Exception {
    putValues();
    List<Path> tables =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(node -> cluster.data(node).resolve("state/tables"))
            .toList();
    for (Path each : tables) {
      Look.await("the values are in a table", () -> !Damage.find(each, text(KEYS - 1)).isEmpty());
    }
    for (int node = 1; node <= NODES; node++) {
      stop(node);
      Damage.flipABit(tables.get(node - 1), text(7));
    }
    for (int node = 1; node <= NODES; node++) {
      cluster.startNode(node);
    }

    cluster.processes().start("export", "export", "--connect", cluster.addresses(1), "--to", "out");
    assertEquals(ExitCode.UNAVAILABLE, cluster.processes().exitCode("export", 60));
    String said = cluster.processes().said("export");
    assertTrue(said.contains("no replica has an intact copy"), said);
    assertFalse(Files.exists(folder.resolve("out")));
    try (Database db = connect(1)) {
      var lost = assertThrows(PermanentException.class, () -> db.get(key(7), ReadOptions.NEAREST));
      assertEquals("XX001", StoreErrors.translated(lost).state());
      assertThrows(MeridianException.class, () -> db.get(key(7)));
    }
  }

  @Test
  void aLogRecordDamagedInTheMiddleOrAtTheEndIsFetchedFromTheOthersAndNeverCut() throws Exception {
    Look.await("the log is in segments", () -> Files.exists(store("log").resolve("HEAD")));
    kill(DAMAGED);
    restart(NEVER);
    putValues();
    everyValueIsRightOnceItHasCaughtUp();
    for (int record : new int[] {KEYS / 2, KEYS - 1}) {
      Look.await(
          "the record is in the log", () -> !Damage.find(store("log"), text(record)).isEmpty());
      kill(DAMAGED);
      Damage.flipABit(store("log"), text(record));
      restart(NEVER);

      String said = cluster.processes().said(ServerCluster.name(DAMAGED));
      assertTrue(said.contains("is damaged; it is fetched from the other replicas"), said);
      assertTrue(Look.count(health, "meridian_log_damages_found_total") > 0);
      everyValueIsRightOnceItHasCaughtUp();
      Look.await(
          "the others' copy is in its log",
          () -> !Damage.find(store("log"), text(record)).isEmpty());
      kill(DAMAGED);
      restart(NEVER);
      assertEquals(0, Look.count(health, "meridian_log_damages_found_total"), "it is not repaired");
    }
  }
}
