package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoreUnusable;
import meridian.storage.StoredRows;
import meridian.storage.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the LMDB stores under disk faults.
class LmdbFaultsTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final MapLimits SMALL = new MapLimits(64 * 1024, 1L << 30);

  private final RandomGenerator random = new Random(1);
  private @TempDir Path folder;
  private DataDirectory directory;

  @BeforeEach
  void open() {
    directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
  }

  @AfterEach
  void close() {
    directory.close();
  }

  /// LMDB requires its caller to exclude readers while the file is remapped.
  @Test
  void readsGoOnWhileTheMapGrows() throws Exception {
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      CompletableFuture<Void> flushes =
          CompletableFuture.runAsync(
              () -> {
                for (int slot = 1; slot <= 100; slot++) {
                  flush(state, slot, Key.utf8("k" + slot), new byte[100_000]);
                }
              });
      int seen = 0;
      long reads = 0;
      while (!flushes.isDone() || reads == 0) {
        List<SnapshotRow> rows = StoredRows.of(state, SHARD, KeyRange.ALL, reads % 2 == 1, 1_000);
        assertTrue(rows.size() >= seen, "a flush was seen and then not");
        seen = rows.size();
        reads++;
      }
      flushes.get();
      assertEquals(100, StoredRows.of(state, SHARD, KeyRange.ALL, false, 1_000).size());
    }
  }

  @Test
  void aReaderPinsNoPages() {
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      for (int slot = 1; slot <= 100; slot++) {
        long horizon = slot;
        state.flush(flushOf(slot, horizon, Key.utf8("k"), new byte[20_000]));
        assertEquals(slot, state.version(SHARD, Key.utf8("k"), Timestamp.MAX).orElseThrow().slot());
      }
    }
    long pages = new LmdbFile(catalog()).check().lastPage();
    assertTrue(pages < 100, pages + " pages for one version of 5 pages");
  }

  @Test
  void aStateWhoseTablesAreDamagedIsRefusedWithTheRemedy() {
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      flush(state, 1, Key.utf8("k"), new byte[10]);
    }
    byte[] tables = {1, 0, 0, 0, (byte) SHARD.number()};
    try (LmdbCells cells = LmdbCells.open(catalog(), SMALL)) {
      cells.update(
          writer -> {
            byte[] content = writer.get(tables).orElseThrow();
            content[content.length - 1]++;
            writer.put(tables, content);
          });
    }
    String refusal =
        assertThrows(StoreUnusable.class, () -> LmdbStores.openState(directory, SMALL)).toString();
    assertTrue(refusal.contains("does not match its checksum"), refusal);
    assertTrue(refusal.contains("Move the data directory away"), refusal);
  }

  @Test
  void theLogTakesNoMoreRoomThanWhatIsNotYetCut() throws IOException {
    try (LogStore log = LmdbStores.openLog(directory, SMALL)) {
      for (int slot = 1; slot <= 300; slot++) {
        var entry = Samples.entryOf(slot, 1, 8_000);
        log.commit(List.of(new LogWrite.Append(SHARD, entry), new LogWrite.Cut(SHARD, slot - 10)));
      }
    }
    long bytes = logFiles().stream().mapToLong(file -> file.toFile().length()).sum();
    assertTrue(bytes < 300 * 8_000, bytes + " bytes for ten entries");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void afterAFailedSyncNothingIsWrittenAnyMore() throws IOException {
    Key key = Key.utf8("k");
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      flush(state, 1, key, new byte[1]);
      FileDescriptors.leadingTo(
          "/dev/null",
          FileDescriptors.ofPages(catalog().resolve("data.mdb")),
          () -> assertThrows(UncheckedIOException.class, () -> flush(state, 2, key, new byte[1])));
      assertThrows(UncheckedIOException.class, () -> flush(state, 2, key, new byte[1]));
    }
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      assertEquals(1, state.version(SHARD, key, Timestamp.MAX).orElseThrow().slot());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFullDiskStillAnswersReads() throws IOException {
    try (StateStore state = LmdbStores.openState(directory, SMALL)) {
      flush(state, 1, Key.utf8("k"), new byte[10]);
      FileDescriptors.leadingTo(
          "/dev/full",
          FileDescriptors.ofPages(catalog().resolve("data.mdb")),
          () -> {
            assertThrows(
                LogStore.NoSpace.class, () -> flush(state, 2, Key.utf8("k"), new byte[10]));
            assertEquals(
                1, state.version(SHARD, Key.utf8("k"), Timestamp.MAX).orElseThrow().slot());
          });
      flush(state, 2, Key.utf8("k"), new byte[10]);
      assertEquals(2, state.version(SHARD, Key.utf8("k"), Timestamp.MAX).orElseThrow().slot());
    }
  }

  @Test
  void aBitFlippedInALogEntryIsReported() throws IOException {
    byte[] pattern = new byte[100];
    random.nextBytes(pattern);
    var write = new meridian.model.Write.Put(Key.utf8("k"), Value.of(pattern));
    var entry =
        new meridian.entry.LogEntry(2, Samples.ballot(random), Samples.prepare(List.of(write)));
    try (LogStore log = LmdbStores.openLog(directory, SMALL)) {
      log.commit(List.of(append(1), new LogWrite.Append(SHARD, entry), append(3)));
    }
    for (Path file : logFiles()) {
      if (Files.readString(file, StandardCharsets.ISO_8859_1)
          .contains(new String(pattern, StandardCharsets.ISO_8859_1))) {
        flipEvery(pattern, file);
      }
    }
    try (LogStore log = LmdbStores.openLog(directory, SMALL)) {
      assertTrue(Samples.recovered(log, SHARD).damaged());
      assertEquals(1, Samples.recovered(log, SHARD).slotLast());
    }
  }

  @Test
  void aFileThatWasCutShortIsRefusedBeforeItKillsTheProcess() throws IOException {
    useLegacyLog();
    try (LmdbCells cells = LmdbCells.open(directory.log(), SMALL)) {
      cells.update(writer -> writer.put(new byte[] {1}, new byte[100_000]));
    }
    Path file = directory.log().resolve("data.mdb");
    long pages = new LmdbFile(directory.log()).check().lastPage() + 1;
    for (long bytes : new long[] {pages * 4096 - 1, pages * 2048, 8192, 8191, 4096, 100, 0}) {
      try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
        open.setLength(bytes);
      }
      assertRefused(file.toString(), "from the other replicas");
    }
  }

  @Test
  void aLogThatIsGoneIsNotTakenForANewOne() throws IOException {
    deleteLog();
    assertRefused("missing", "from the other replicas");
    assertEquals(List.of(), logFiles());
  }

  @Test
  void aFileOfAnotherKindIsRefused() throws IOException {
    useLegacyLog();
    Files.write(directory.log().resolve("data.mdb"), new byte[100_000]);
    assertThrows(StoreUnusable.class, () -> LmdbStores.openLog(directory, SMALL));
  }

  /// Damages an LMDB page, which no record checksum covers. Peers have all the data, so the node
  /// quarantines its stores and starts empty. It deletes nothing, and does this only once.
  @Test
  void damagedStoresAreSetAsideOnceIfOthersHaveAll() throws IOException {
    storeMuch();
    spoilAPage(catalog());
    String alone =
        assertThrows(StoreUnusable.class, () -> LmdbStores.open(directory, SMALL, false))
            .toString();
    assertTrue(alone.contains("is damaged. No other node has a copy"), alone);
    assertFalse(directory.isReplacement());

    try (var opened = new Closing(LmdbStores.open(directory, SMALL, true))) {
      assertTrue(opened.stores.log().recovered().isEmpty());
      assertEquals(Optional.empty(), opened.stores.state().tables(SHARD));
    }
    assertTrue(directory.isReplacement());
    assertTrue(Files.size(folder.resolve("damaged/state/catalog/data.mdb")) > 0);
    assertTrue(Files.readString(folder.resolve("damaged/WHY")).contains("page"));

    storeMuch();
    spoilAPage(catalog());
    String again =
        assertThrows(StoreUnusable.class, () -> LmdbStores.open(directory, SMALL, true)).toString();
    assertTrue(again.contains("the disk may be failing"), again);
  }

  @ParameterizedTest
  @ValueSource(strings = {"log", "state"})
  void aStoreWithADamagedHeaderIsSetAside(String store) throws IOException {
    storeMuch();
    if (store.equals("log")) {
      useLegacyLog();
    }
    try (var file =
        new RandomAccessFile(
            (store.equals("log") ? directory.log() : catalog()).resolve("data.mdb").toFile(),
            "rw")) {
      file.write(new byte[64]);
    }
    try (var opened = new Closing(LmdbStores.open(directory, SMALL, true))) {
      assertTrue(opened.stores.log().recovered().isEmpty());
    }
    assertTrue(Files.readString(folder.resolve("damaged/WHY")).contains("header is damaged"));
  }

  /// A file in place of a folder fails the start as a full disk does, and needs no mount.
  @Test
  void aFirstStartThatCannotCreateAStoreIsRefusedAndCanBeRepeated(@TempDir Path data)
      throws IOException {
    Path obstacle = Files.createFile(data.resolve("state"));
    String refusal =
        assertThrows(StoreUnusable.class, () -> DataDirectory.open(data, LmdbStoresTest.NODE))
            .toString();
    assertTrue(refusal.contains("free space"), refusal);

    Files.delete(obstacle);
    try (DataDirectory repeated = DataDirectory.open(data, LmdbStoresTest.NODE);
        var opened = new Closing(LmdbStores.open(repeated, SMALL, false))) {
      assertTrue(opened.stores.log().recovered().isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aReplacementThatWasInterruptedIsFinished(int moved) throws IOException {
    storeMuch();
    directory.close();
    Path unfinished = Files.createDirectories(folder.resolve("damaged.new"));
    Files.writeString(unfinished.resolve("WHY"), "a page");
    for (String store : List.of("log", "state").subList(0, moved)) {
      Files.move(folder.resolve(store), unfinished.resolve(store));
    }

    directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
    assertTrue(directory.isReplacement());
    assertTrue(Files.size(folder.resolve("damaged/log/HEAD")) > 0);
    assertTrue(Files.size(folder.resolve("damaged/state/catalog/data.mdb")) > 0);
    try (var opened = new Closing(LmdbStores.open(directory, SMALL, true))) {
      assertTrue(opened.stores.log().recovered().isEmpty());
      assertEquals(Optional.empty(), opened.stores.state().tables(SHARD));
    }
  }

  @Test
  void aUsedStateIsKeptWhenTheFormatAndTheLogAreLost() throws IOException {
    storeMuch();
    directory.close();
    Files.delete(folder.resolve("FORMAT"));
    deleteLog();
    String refusal =
        assertThrows(StoreUnusable.class, () -> DataDirectory.open(folder, LmdbStoresTest.NODE))
            .getMessage();
    assertTrue(refusal.contains("FORMAT is missing"), refusal);
  }

  /// Power was lost before the headers of a new store were synced.
  @ParameterizedTest
  @ValueSource(strings = {"log", "state"})
  void aTornStoreOfAnInterruptedReplacementIsCreatedAgain(String store) throws IOException {
    storeMuch();
    Path aside = directory.setAside("a page");
    directory.close();
    Path oldFile = aside.resolve(store.equals("log") ? "log/HEAD" : "state/catalog/data.mdb");
    Path oldCopy = Files.copy(oldFile, folder.resolve("copy"));
    Files.move(aside, folder.resolve("damaged.new"));
    if (store.equals("log")) {
      Files.move(folder.resolve("log/HEAD"), folder.resolve("log/HEAD.new"));
    } else {
      Files.write(folder.resolve("state/catalog/data.mdb"), new byte[4096]);
    }

    directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
    assertTrue(directory.isReplacement());
    assertEquals(-1, Files.mismatch(oldCopy, oldFile));
    try (var opened = new Closing(LmdbStores.open(directory, SMALL, true))) {
      assertTrue(opened.stores.log().recovered().isEmpty());
      assertEquals(Optional.empty(), opened.stores.state().tables(SHARD));
    }
  }

  /// An earlier release does not know about store replacement, and may already have written to the
  /// new stores.
  @Test
  void aReplacementThatIsInUseIsKept() throws IOException {
    storeMuch();
    spoilAPage(catalog());
    new Closing(LmdbStores.open(directory, SMALL, true)).close();
    storeMuch();
    directory.close();
    Files.move(folder.resolve("damaged"), folder.resolve("damaged.new"));

    directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
    assertTrue(directory.isReplacement());
    assertEquals(1, slotLast());
  }

  /// Reading the first bytes of a process's memory fails as reading a bad sector does.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aStoreThatCannotBeReadIsDamaged() throws IOException {
    leadTo("/proc/self/mem");
    LmdbFile file = new LmdbFile(catalog(), () -> {});
    StoreUnusable unreadable = assertThrows(StoreUnusable.class, file::check);
    assertTrue(unreadable.isDamage(), unreadable.toString());
  }

  /// An unmounted disk, missing permissions or too few file descriptors are no evidence of damaged
  /// data.
  @Test
  void aStoreThatCannotBeOpenedIsNotDamaged() throws IOException {
    leadTo("/nowhere");
    assertFalse(refusal().isDamage(), "it is missing");
    leadTo("data.mdb");
    assertFalse(refusal().isDamage(), "it leads to itself");
    assertFalse(directory.isReplacement());
  }

  private void leadTo(String target) throws IOException {
    Path file = catalog().resolve("data.mdb");
    Files.delete(file);
    Files.createSymbolicLink(file, Path.of(target));
  }

  private StoreUnusable refusal() {
    return assertThrows(StoreUnusable.class, () -> LmdbStores.open(directory, SMALL, true));
  }

  /// Checking a large file completely is slow, so a record store does it only after the file has
  /// crashed a process.
  @Test
  void aLargeFileIsReadThroughWhenProcessesHaveEndedOnIt(@TempDir Path records) throws IOException {
    LmdbCells.create(records, 1 << 20);
    try (LmdbCells cells = LmdbCells.open(records, SMALL)) {
      cells.update(
          writer ->
              IntStream.range(0, 70)
                  .forEach(i -> writer.put(new byte[] {(byte) i}, new byte[1 << 20])));
    }
    try (var file = new RandomAccessFile(records.resolve("data.mdb").toFile(), "rw")) {
      file.seek((new LmdbFile(records).check().mainRoot() + 1) * 4096); // The first large value.
      file.write(new byte[16]);
    }
    LmdbCells.open(records, SMALL).close();

    new UncleanExitCounter(records).recordReadFailure();

    assertThrows(StoreUnusable.class, () -> LmdbCells.open(records, SMALL));
  }

  private record Closing(LmdbStores.Opened stores) implements AutoCloseable {
    @Override
    public void close() {
      stores.log().close();
      stores.state().close();
    }
  }

  private void storeMuch() {
    try (LogStore log = LmdbStores.openLog(directory, SMALL);
        StateStore state = LmdbStores.openState(directory, SMALL)) {
      log.commit(List.of(append(1)));
      for (int slot = 1; slot <= 10; slot++) {
        flush(state, slot, Key.utf8("k" + slot), new byte[9_000]);
      }
    }
  }

  /// Overwrites the header of the root page.
  private static void spoilAPage(Path store) throws IOException {
    long page = new LmdbFile(store).check().mainRoot();
    try (RandomAccessFile file = new RandomAccessFile(store.resolve("data.mdb").toFile(), "rw")) {
      file.seek(page * 4096);
      file.write(new byte[16]);
    }
  }

  private void assertRefused(String... reasons) {
    String refusal =
        assertThrows(StoreUnusable.class, () -> LmdbStores.openLog(directory, SMALL)).toString();
    for (String reason : reasons) {
      assertTrue(refusal.contains(reason), refusal);
    }
  }

  private LogWrite append(long slot) {
    return new LogWrite.Append(SHARD, Samples.entry(slot, random));
  }

  private long slotLast() {
    try (LogStore log = LmdbStores.openLog(directory, SMALL)) {
      return Samples.recovered(log, SHARD).slotLast();
    }
  }

  private static void flush(StateStore state, long slot, Key key, byte[] value) {
    state.flush(flushOf(slot, 0, key, value));
  }

  private static StateFlush flushOf(long slot, long horizon, Key key, byte[] value) {
    var version = new Version(new Timestamp(slot), slot, Optional.of(Value.of(value)));
    return new StateFlush(
        SHARD,
        List.of(new SnapshotRow(key, List.of(version))),
        List.of(),
        List.of(),
        Samples.tables(slot, horizon));
  }

  /// Flips a bit in every copy of a pattern, since LMDB leaves old pages behind.
  private static void flipEvery(byte[] pattern, Path file) throws IOException {
    byte[] head = new byte[1 << 20];
    int flipped = 0;
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      int length = Math.max(0, open.read(head));
      for (int at = 0; at + pattern.length <= length; at++) {
        if (java.util.Arrays.equals(head, at, at + pattern.length, pattern, 0, pattern.length)) {
          open.seek(at + pattern.length / 2);
          open.write(head[at + pattern.length / 2] ^ 4);
          flipped++;
        }
      }
    }
    assertTrue(flipped > 0, "the pattern is not in the file");
  }

  private List<Path> logFiles() throws IOException {
    try (var files = Files.list(directory.log())) {
      return files.toList();
    }
  }

  private void deleteLog() throws IOException {
    for (Path file : logFiles()) {
      Files.delete(file);
    }
  }

  private void useLegacyLog() throws IOException {
    deleteLog();
    LmdbCells.create(directory.log(), 64 << 10);
  }

  private Path catalog() {
    return directory.state().resolve("catalog");
  }
}
