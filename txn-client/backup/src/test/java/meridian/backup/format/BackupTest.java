package meridian.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.backup.KeyUtils;
import meridian.backup.ProgressReporter;
import meridian.backup.RowIterator;
import meridian.backup.Stores;
import meridian.backup.job.WorkStealingRanges;
import meridian.backup.store.BackupLocation;
import meridian.base.Sha256;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.SkippingClock;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BackupTest {
  private static final String MANIFEST = "manifest.jsonl";
  private static final NavigableMap<Key, Value> ROWS = Stores.random(1, 500);

  /// One backup for all tests, as each takes a second; they change only copies of it.
  @TempDir private static Path folder;

  private static final SkippingClock CLOCK = new SkippingClock();
  private static final Database SOURCE = Stores.open(CLOCK, "g", "n", "t");
  private static Path whole = Path.of("");

  @BeforeAll
  static void backUp() throws IOException {
    Stores.put(SOURCE, ROWS);
    whole = folder.resolve("whole");
    assertTrue(Stores.backUp(SOURCE, whole).parts().size() > 3, "it is to have several files");
  }

  @AfterAll
  static void close() {
    SOURCE.close();
  }

  @Test
  void restoresEveryKeyIntoAnotherNumberOfShards() throws IOException {
    try (Database target = Stores.open("x")) {
      assertEquals(ROWS.size(), Stores.restore(whole, target, ""));
      assertEquals(ROWS, Stores.all(target));
    }
  }

  @Test
  void restoresAChainOfBothCodecs() throws IOException {
    try (Database source = Stores.open();
        Database target = Stores.open()) {
      Stores.put(source, ROWS);
      Path first = folder.resolve("zstd");
      String file =
          Stores.backUp(source, first, Optional.empty(), 2, CompressionCodec.zstd)
              .parts()
              .getFirst()
              .file();
      assertEquals(
          "28b52ffd", HexFormat.of().formatHex(Files.readAllBytes(first.resolve(file)), 0, 4));
      // With format 2, earlier releases ask for an upgrade instead of reporting damage.
      assertTrue(Files.readString(first.resolve(MANIFEST)).startsWith("{\"meridian-backup\":2,"));
      source.delete(ROWS.firstKey());
      Stores.backUp(
          source, folder.resolve("gzip"), Optional.of(Backup.open(BackupLocation.of(first))));
      Stores.restore(folder.resolve("gzip"), target, "");
      assertEquals(ROWS.tailMap(ROWS.firstKey(), false), Stores.all(target));
    }
  }

  @Test
  void restoresBesideOtherData() throws IOException {
    try (Database target = Stores.open()) {
      target.put(Key.utf8("live"), Value.utf8("1"));
      Stores.restore(whole, target, "old/");
      var restored = Stores.all(target, KeyRange.prefix(Key.utf8("old/")));
      var expected = new TreeMap<Key, Value>();
      ROWS.forEach((key, value) -> expected.put(KeyUtils.join(Key.utf8("old/"), key), value));
      assertEquals(expected, restored);
      assertEquals(Optional.of(Value.utf8("1")), target.get(Key.utf8("live")));
    }
  }

  @Test
  void refusesAClusterWithOtherData() throws IOException {
    try (Database target = Stores.open()) {
      target.put(Key.utf8("live"), Value.utf8("1"));
      refuses(ExitCode.CANNOT_CREATE, () -> Stores.restore(whole, target, ""));
      assertEquals(1, Stores.all(target).size());
    }
  }

  @Test
  void goesOnWithARestoreThatWasInterrupted() throws IOException {
    try (Database target = Stores.open()) {
      var some = new TreeMap<>(ROWS);
      some.keySet().removeIf(key -> key.size() % 2 == 0);
      Stores.put(target, some);
      assertEquals(ROWS.size() - some.size(), Stores.restore(whole, target, ""));
      assertEquals(ROWS, Stores.all(target));
    }
  }

  /// Verification must detect a flipped bit in any file, so that a restore writes nothing.
  @Test
  void findsAChangedBit() throws IOException {
    Path copy = copy("changed");
    for (Path file : files(copy)) {
      byte[] bytes = Files.readAllBytes(file);
      int step = file.endsWith(MANIFEST) ? 13 : 397;
      for (int bit = 0; bit < bytes.length * Byte.SIZE; bit += step) {
        byte[] changed = bytes.clone();
        changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        Files.write(file, changed);
        refuses(
            ExitCode.DATA,
            () -> Backup.open(BackupLocation.of(copy)).verify(ProgressReporter.silent()));
      }
      Files.write(file, bytes);
    }
    Backup.open(BackupLocation.of(copy)).verify(ProgressReporter.silent());
  }

  @Test
  void findsWhatWasCutShort() throws IOException {
    Path copy = copy("short");
    for (Path file : files(copy)) {
      byte[] bytes = Files.readAllBytes(file);
      for (int length = 0; length < bytes.length; length += 1 + length / 2) {
        Files.write(file, Arrays.copyOf(bytes, length));
        refuses(
            ExitCode.DATA,
            () -> Backup.open(BackupLocation.of(copy)).verify(ProgressReporter.silent()));
      }
      Files.delete(file);
      refuses(
          ExitCode.DATA,
          () -> Backup.open(BackupLocation.of(copy)).verify(ProgressReporter.silent()));
      Files.write(file, bytes);
    }
  }

  @Test
  void goesOnWithABackupThatWasInterrupted() throws IOException {
    Path copy = interrupted("interrupted");
    Stores.backUp(SOURCE, copy);
    assertEquals(contents(whole), contents(copy));
  }

  /// An idle thread takes over part of another's key range, including its deletions.
  @Test
  void severalThreadsWriteTheSameAsOne() throws IOException {
    Path many = folder.resolve("many");
    int hands = 4;
    Manifest manifest = Stores.backUp(SOURCE, many, Optional.empty(), hands);
    assertEquals(ROWS, rows(Backup.open(BackupLocation.of(many))));
    assertEquals(ROWS.size(), manifest.rows());

    try (Database source = Stores.open(CLOCK, "m")) {
      var some = new TreeMap<>(ROWS);
      some.keySet().removeIf(key -> key.size() % 2 == 0);
      Stores.put(source, some);
      Optional<Backup> before = Optional.of(Backup.open(BackupLocation.of(many)));
      Manifest changes = Stores.backUp(source, folder.resolve("fewer"), before, hands);
      assertEquals(ROWS.size() - some.size(), changes.rows());
      assertEquals(some, rows(Backup.open(BackupLocation.of(folder.resolve("fewer")))));
    }
  }

  @Test
  void whoeverHasNothingLeftGetsAPartOfWhatAnotherHas() {
    var shares = new WorkStealingRanges(SOURCE, ReadOptions.STRICT, List.of(KeyRange.ALL));
    WorkStealingRanges.AssignedRange one = shares.take().orElseThrow();
    WorkStealingRanges.AssignedRange other = shares.take().orElseThrow();
    assertEquals(one.left().end(), Optional.of(other.left().start()));
    assertFalse(Stores.all(SOURCE, one.left()).isEmpty());
    assertFalse(Stores.all(SOURCE, other.left()).isEmpty());
  }

  /// Files are finished in any order when several threads write them.
  @Test
  void fillsInWhatIsMissingBetweenFiles() throws IOException {
    Path copy = copy("gaps");
    List<String> lines = Files.readAllLines(copy.resolve(MANIFEST));
    Files.writeString(
        copy.resolve(MANIFEST), String.join("\n", lines.get(0), lines.get(4), lines.get(2)) + "\n");
    Files.writeString(copy.resolve("000900.gz"), "half");
    Files.writeString(copy.resolve("000901.zst"), "half");
    Stores.backUp(SOURCE, copy);
    assertEquals(ROWS, rows(Backup.open(BackupLocation.of(copy))));
    assertTrue(Files.notExists(copy.resolve("000900.gz")), "nobody knows what that was");
    assertTrue(Files.notExists(copy.resolve("000901.zst")));
  }

  @Test
  void shardsMayChangeDuringABackupBeforeItGoesOnAndWithinAChain() throws IOException {
    var store = new FakeStore(7, "m");
    var transport = new InMemoryTransport(store, "oregon");
    var clock = new SkippingClock();
    try (Database source = Stores.connect(clock, transport.withClock(clock::millis))) {
      Stores.put(source, ROWS);
      var random = new Random(3);
      transport.lose(
          0,
          request -> {
            store.recut(
                random
                    .ints(random.nextInt(6), '!', '~')
                    .sorted()
                    .distinct()
                    .mapToObj(Character::toString)
                    .toArray(String[]::new));
            return false;
          },
          reply -> false);
      Path first = folder.resolve("recut");
      Stores.backUp(source, first, Optional.empty(), 4);
      Files.write(
          first.resolve(MANIFEST), Files.readAllLines(first.resolve(MANIFEST)).subList(0, 3));
      assertEquals(ROWS.size(), Stores.backUp(source, first, Optional.empty(), 4).rows());

      source.delete(ROWS.lastKey());
      Path second = folder.resolve("recut-again");
      assertEquals(
          1,
          Stores.backUp(source, second, Optional.of(Backup.open(BackupLocation.of(first))), 4)
              .rows());
      assertEquals(ROWS.headMap(ROWS.lastKey()), rows(Backup.open(BackupLocation.of(second))));
    }
  }

  @Test
  void goesOnByItselfWhenItsConnectionBreaks() throws Exception {
    var transport = new InMemoryTransport(new FakeStore(7, "m"), "oregon");
    var clock = new SkippingClock();
    try (Database source = Stores.connect(clock, transport.withClock(clock::millis))) {
      Stores.put(source, ROWS);
      var reads = new AtomicInteger();
      var halfWay = new CompletableFuture<Boolean>();
      transport.lose(
          0,
          request ->
              request instanceof ClientMessage.Read
                  && reads.incrementAndGet() == 50
                  && halfWay.complete(true),
          reply -> false);
      var broken =
          halfWay.thenRunAsync(
              () -> {
                transport.kill(0);
                transport.restart(0);
              });
      Stores.backUp(source, folder.resolve("broken"));
      assertTrue(halfWay.isDone());
      broken.join();
      assertEquals(ROWS, rows(Backup.open(BackupLocation.of(folder.resolve("broken")))));
    }
  }

  @Test
  void doesNotFinishABackupWhoseFirstFilesWereDamagedMeanwhile() throws IOException {
    Path copy = interrupted("damaged");
    Files.writeString(copy.resolve("000001.gz"), "other");
    refuses(ExitCode.DATA, () -> Stores.backUp(SOURCE, copy));
    assertFalse(ManifestFile.read(BackupLocation.of(copy)).isFinished());
  }

  /// With no finished file to reuse, the backup takes a current timestamp instead of that of the
  /// interrupted run.
  @Test
  void beginsAnewWhereNoFileWasFinished() throws IOException {
    Path begun = Files.createDirectory(folder.resolve("begun"));
    Files.writeString(
        begun.resolve(MANIFEST), "{\"meridian-backup\":1,\"moment\":\"65536\",\"start\":\"\"}\n");
    Stores.backUp(SOURCE, begun);
    assertTrue(
        Backup.open(BackupLocation.of(begun))
            .timestamp()
            .isAfter(Backup.open(BackupLocation.of(whole)).timestamp()));
    assertEquals(ROWS, rows(Backup.open(BackupLocation.of(begun))));
  }

  @Test
  void refusesToMixTwoClusters() throws IOException {
    Path copy = interrupted("mixed");
    List<Path> before = files(copy);
    try (Database same = Stores.open()) {
      Stores.put(same, ROWS);
      refuses(ExitCode.CANNOT_CREATE, () -> Stores.backUp(same, copy));
    }
    assertEquals(before, files(copy));
    assertEquals(1, ManifestFile.read(BackupLocation.of(copy)).parts().size());
  }

  @Test
  void refusesAFolderInUse() throws IOException {
    Map<String, String> before = contents(whole);
    refuses(ExitCode.CANNOT_CREATE, () -> Stores.backUp(SOURCE, whole));
    assertEquals(before, contents(whole));

    Path foreign = Files.createDirectory(folder.resolve("foreign"));
    Files.writeString(foreign.resolve("letter.txt"), "Dear");
    refuses(ExitCode.CANNOT_CREATE, () -> Stores.backUp(SOURCE, foreign));

    Path busy = folder.resolve("busy");
    try (var other = ManifestFile.open(BackupLocation.of(busy))) {
      refuses(ExitCode.CANNOT_CREATE, () -> Stores.backUp(SOURCE, busy));
    }
  }

  @Test
  void goesOnWhenAFullDiskHasRoomAgain() throws IOException {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full), "this system has no disk that is always full");
    Path copy = interrupted("full");
    Path next = copy.resolve("000002.gz");
    Files.deleteIfExists(next);
    Files.createSymbolicLink(next, full);
    var failure = assertThrows(IOException.class, () -> Stores.backUp(SOURCE, copy));
    assertTrue(String.valueOf(failure.getMessage()).contains("000002.gz: No space left"));

    Files.delete(next);
    Stores.backUp(SOURCE, copy);
    assertEquals(contents(whole), contents(copy));
  }

  /// A full disk cuts one thread's line short, and another thread then finds room for its own.
  @Test
  void resumesAfterALineThatFollowedAPartialOne() throws IOException {
    Path copy = interrupted("partial");
    Manifest.Part second = ManifestFile.read(BackupLocation.of(whole)).parts().get(1);
    Files.write(copy.resolve(second.file()), Files.readAllBytes(whole.resolve(second.file())));
    try (var manifest = ManifestFile.open(BackupLocation.of(copy))) {
      assertTrue(manifest.begun().isPresent());
      String partial = "{\"file\":\"000003.gz\",\"first\":\"" + "61".repeat(2_000);
      Files.writeString(copy.resolve(MANIFEST), partial, StandardOpenOption.APPEND);
      manifest.add(second);
    }
    Stores.backUp(SOURCE, copy);
    assertEquals(ROWS, rows(Backup.open(BackupLocation.of(copy))));
  }

  @Test
  void restoresTheMomentsOfAChain() throws IOException {
    try (Database source = Stores.open("m")) {
      var first = new TreeMap<>(ROWS.headMap(ROWS.lastKey()));
      Stores.put(source, first);
      Stores.backUp(source, folder.resolve("monday"));

      var second = new TreeMap<>(first);
      second.remove(first.firstKey());
      second.put(ROWS.lastKey(), Value.EMPTY);
      second.put(first.higherKey(first.firstKey()), Value.utf8("new"));
      source.delete(first.firstKey());
      second.forEach(
          (key, value) -> {
            if (!value.equals(first.get(key))) {
              source.put(key, value);
            }
          });
      Backup monday = Backup.open(BackupLocation.of(folder.resolve("monday")));
      Manifest changes = Stores.backUp(source, folder.resolve("tuesday"), Optional.of(monday));
      assertEquals(3, changes.rows());

      Backup tuesday = Backup.open(BackupLocation.of(folder.resolve("tuesday")));
      assertEquals(second, rows(tuesday));
      assertEquals(first, rows(tuesday.asOf(monday.timestamp())));
      refuses(ExitCode.USAGE, () -> tuesday.asOf(Timestamp.ZERO));

      // Replaces the base of the incremental backup with a different backup.
      Files.move(folder.resolve("monday"), folder.resolve("moved"));
      refuses(ExitCode.DATA, () -> Backup.open(BackupLocation.of(folder.resolve("tuesday"))));
      copy("monday");
      refuses(ExitCode.DATA, () -> Backup.open(BackupLocation.of(folder.resolve("tuesday"))));
    }
  }

  private static NavigableMap<Key, Value> rows(Backup backup) throws IOException {
    var all = new TreeMap<Key, Value>();
    try (RowIterator rows = backup.rows(Key.EMPTY)) {
      for (var row = rows.next(); row.isPresent(); row = rows.next()) {
        all.put(row.get().key(), row.get().value().orElseThrow());
      }
    }
    return all;
  }

  /// Returns a copy of the backup as if it was killed while writing its second file and a manifest
  /// line.
  private static Path interrupted(String name) throws IOException {
    Path copy = copy(name);
    List<String> lines = Files.readAllLines(copy.resolve(MANIFEST));
    Files.writeString(
        copy.resolve(MANIFEST), String.join("\n", lines.subList(0, 2)) + "\n{\"file\":\"00");
    Files.writeString(copy.resolve("000002.gz"), "half");
    for (int i = 3; i <= lines.size() - 2; i++) {
      Files.delete(copy.resolve("%06d.gz".formatted(i)));
    }
    return copy;
  }

  private static Path copy(String name) throws IOException {
    Path copy = Files.createDirectory(folder.resolve(name));
    for (Path file : files(whole)) {
      Files.copy(file, copy.resolve(file.getFileName()));
    }
    return copy;
  }

  private static List<Path> files(Path in) throws IOException {
    try (Stream<Path> files = Files.list(in)) {
      return files.sorted().toList();
    }
  }

  private static Map<String, String> contents(Path in) throws IOException {
    var contents = new HashMap<String, String>();
    for (Path file : files(in)) {
      byte[] bytes = Files.readAllBytes(file);
      contents.put(file.getFileName().toString(), Sha256.hex(bytes, bytes.length));
    }
    return contents;
  }

  private static void refuses(int exitCode, Executable action) {
    assertEquals(exitCode, assertThrows(BackupException.class, action).exitCode());
  }
}
