package meridian.e2e;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.Processes;
import meridian.harness.cluster.ServerCluster;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.txn.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes a full and an incremental backup of a cluster under load, and deletes all its disks. Then
/// restores both backups into a cluster with one node and more shards.
class BackupIT {
  private static final int WRITERS = 4;
  private static final int ROWS_BEFORE = 500;

  /// A key that is overwritten between the two backups. It sorts before the writers' keys.
  private static final Key LATEST = Key.utf8("Latest");

  /// The prefix under which the first backup is restored.
  private static final String EARLIER = "Earlier/";

  @TempDir private Path folder;

  /// The acknowledged writes. Each key is written once.
  private final Map<Key, Value> acknowledged = new ConcurrentSkipListMap<>();

  private volatile boolean isOver;

  @Test
  void everyWriteOfBeforeABackupComesBack() throws Exception {
    Map<Key, Value> beforeWhole;
    Map<Key, Value> beforeChanges;
    try (ServerCluster cluster = ServerCluster.start(folder, 3);
        Database db = Meridian.connect(cluster.addresses(1))) {
      List<Thread> writers =
          Stream.iterate(0, i -> i + 1).limit(WRITERS).map(i -> write(db, i)).toList();
      String address = cluster.addresses(2);
      beforeWhole = onceThereAre(ROWS_BEFORE, db, "whole");
      run(cluster.processes(), "backup --connect %s --to whole", address);
      db.procedures().create(Procedure.parse("visit() { add \"visits\" 1 }"));
      beforeChanges = onceThereAre(acknowledged.size() + ROWS_BEFORE, db, "changes");
      run(cluster.processes(), "backup --connect %s --to changes --since whole", address);
      isOver = true;
      for (Thread writer : writers) {
        writer.join();
      }
    }
    for (int node = 1; node <= 3; node++) {
      delete(folder.resolve("data-" + node));
    }

    int port = Processes.freePorts(1).getFirst();
    Files.writeString(
        folder.resolve("other.yaml"),
        """
        cluster: other
        nodes: [{id: 1, region: iowa, host: 127.0.0.1, port: %d}]
        shards: {count: 7, replicas: 1}
        """
            .formatted(port));
    try (var processes = new Processes(folder)) {
      processes.start("new", "server", "--cluster", "other.yaml", "--node", "1", "--data", "new");
      String address = "127.0.0.1:" + port;
      processes.createCluster("new", address);
      run(processes, "restore --connect %s --from changes --with all", address);
      String then = "restore --connect %s --from changes --at %s --under %s";
      run(processes, then, address, timeOf("whole"), EARLIER);
      try (Database db = Meridian.connect(address)) {
        assertEquals(1, db.procedures().list().size());
        checkRestored(beforeWhole, db, KeyRange.prefix(Key.utf8(EARLIER)), EARLIER.length());
        checkRestored(beforeChanges, db, KeyRange.from(LATEST), 0);
      }
    }
  }

  /// Waits until `rows` writes are acknowledged, and sets [#LATEST] to the name of the next backup.
  ///
  /// @return the rows that this backup must contain
  private Map<Key, Value> onceThereAre(int rows, Database db, String backup) throws Exception {
    Look.await("there is something to lose", () -> acknowledged.size() >= rows);
    db.put(LATEST, Value.utf8(backup));
    Map<Key, Value> before = new ConcurrentSkipListMap<>(acknowledged);
    before.put(LATEST, Value.utf8(backup));
    return before;
  }

  /// Returns the human-readable time in a backup's manifest.
  private String timeOf(String backup) throws IOException {
    String manifest = Files.readString(folder.resolve(backup).resolve("manifest.jsonl"));
    Matcher time = Pattern.compile("\"time\":\"([^\"]+)\"").matcher(manifest);
    assertTrue(time.find(), manifest);
    return time.group(1);
  }

  /// Asserts that the restored data has every write acknowledged before the backup, no value that
  /// was never written, and no partial transaction.
  private void checkRestored(Map<Key, Value> before, Database db, KeyRange where, int prefixBytes) {
    Map<Key, Value> restored = new ConcurrentSkipListMap<>();
    for (Entry entry : db.scan(where).list()) {
      restored.put(Key.utf8(entry.key().toUtf8().substring(prefixBytes)), entry.value());
    }
    before.forEach((key, value) -> assertEquals(value, restored.get(key), key::toString));
    restored.remove(LATEST);
    restored.forEach((key, value) -> assertEquals(acknowledged.get(key), value, key::toString));
    Map<String, Long> keysOfTransaction =
        restored.keySet().stream()
            .collect(groupingBy(key -> key.toUtf8().substring(1), counting()));
    assertEquals(Set.of(2L), Set.copyOf(keysOfTransaction.values()), "a half transaction");
  }

  /// Starts a thread that writes two keys of different shards per transaction, until `isOver` is
  /// set.
  private Thread write(Database db, int writer) {
    var random = new Random(writer);
    return Thread.ofVirtual()
        .start(
            () -> {
              for (int i = 0; !isOver; i++) {
                var value = Value.utf8("value " + random.nextLong());
                Key one = Key.utf8((char) ('a' + random.nextInt(13)) + "-" + writer + "-" + i);
                Key other = Key.utf8((char) ('n' + random.nextInt(13)) + "-" + writer + "-" + i);
                write(db, one, other, value);
              }
            });
  }

  private void write(Database db, Key one, Key other, Value value) {
    db.transact(
        tx -> {
          tx.put(one, value);
          tx.put(other, value);
        });
    acknowledged.put(one, value);
    acknowledged.put(other, value);
  }

  @SuppressWarnings("AnnotateFormatMethod") // avoids a dependency on Error Prone
  private static void run(Processes processes, String command, Object... with)
      throws IOException, InterruptedException {
    String[] words = command.formatted(with).split(" ", -1);
    processes.start(words[0], words);
    assertEquals(0, processes.exitCode(words[0]), processes.said(words[0]));
  }

  private static void delete(Path tree) throws IOException {
    assertTrue(Files.exists(tree), "there is a disk to lose");
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
