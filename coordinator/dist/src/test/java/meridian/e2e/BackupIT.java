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

/// A cluster is backed up twice while it works, the second time only what has changed, and all of
/// its disks are lost. Another with one node and more shards gets both moments back.
class BackupIT {
  private static final int WRITERS = 4;
  private static final int ROWS_BEFORE = 500;

  /// A key that is overwritten between two backups; before those of the writers.
  private static final Key LATEST = Key.utf8("Latest");

  /// Under which the first of two moments is restored.
  private static final String EARLIER = "Earlier/";

  @TempDir private Path folder;

  /// What was acknowledged, by key; each key is written once.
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
      processes.awaitSaid("new", "listens on");
      String address = "127.0.0.1:" + port;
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

  /// Waits until enough was acknowledged, and overwrites one key with the name of the backup that
  /// comes next.
  ///
  /// @return what is to be in that
  private Map<Key, Value> onceThereAre(int rows, Database db, String backup) throws Exception {
    Look.await("there is something to lose", () -> acknowledged.size() >= rows);
    db.put(LATEST, Value.utf8(backup));
    Map<Key, Value> before = new ConcurrentSkipListMap<>(acknowledged);
    before.put(LATEST, Value.utf8(backup));
    return before;
  }

  /// A backup's moment, as its manifest tells it to people.
  private String timeOf(String backup) throws IOException {
    String manifest = Files.readString(folder.resolve(backup).resolve("manifest.jsonl"));
    Matcher time = Pattern.compile("\"time\":\"([^\"]+)\"").matcher(manifest);
    assertTrue(time.find(), manifest);
    return time.group(1);
  }

  /// Whether all is there that was acknowledged before a backup, nothing that nobody has written,
  /// and no half of a transaction.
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

  /// Writes two keys of different shards at a time, until it is over.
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

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would make this depend on a linter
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
