package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import meridian.base.Sha256;
import meridian.files.FileTrees;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.LogWrite;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateReader;
import meridian.storage.StateStoreContract;
import meridian.storage.StoreUnusable;
import meridian.storage.StoredRows;
import meridian.storage.Version;
import meridian.storage.cells.Cells;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.tables.Scrub;
import meridian.storage.tables.TableFiles;
import meridian.storage.tables.TableOptions;
import meridian.storage.upgrade.Conversion;
import meridian.storage.upgrade.StateUpgrade;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Rules M28 and M30 on real files.
class StateFolderTest {
  /// The digest of the fixture, as read by the engine of release 0.4.0. The fixture has single
  /// cells, long keys, blocks of versions and of outcomes, and sorted runs.
  private static final String CONTENTS =
      "d31e124efa8f89b6dd9266bc4ae6cc4b7b23fb97ad47ae8c28164eededd61107";

  private static final List<ShardId> SHARDS = List.of(new ShardId(1), new ShardId(2));

  @TempDir private Path folder;
  private DataDirectory directory;

  @BeforeEach
  void createTheStoreOfThePreviousRelease() throws IOException {
    directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
    FileTrees.delete(directory.state());
    LmdbCells.create(directory.state(), 1 << 20);
    try (LmdbCells cells = LmdbCells.open(directory.state(), MapLimits.DEFAULT);
        var in =
            new DataInputStream(
                new GZIPInputStream(
                    getClass()
                        .getResourceAsStream("/meridian/storage/upgrade/state-0.4.0.cells.gz")))) {
      List<byte[]> fields = new ArrayList<>();
      for (int left = 2 * in.readInt(); left > 0; left--) {
        fields.add(in.readNBytes(in.readInt()));
      }
      cells.update(
          writer -> {
            for (int i = 0; i < fields.size(); i += 2) {
              writer.put(fields.get(i), fields.get(i + 1));
            }
          });
    }
  }

  @AfterEach
  void close() {
    directory.close();
  }

  private static String digest(StateReader store) {
    var text = new StringBuilder();
    for (ShardId shard : SHARDS) {
      text.append(store.tables(shard).map(ShardMetadata::slot).orElse(0L)).append('\n');
      for (SnapshotRow row : StoredRows.of(store, shard, KeyRange.ALL, false, Integer.MAX_VALUE)) {
        for (Version version : row.versions()) {
          text.append(HexFormat.of().formatHex(row.key().unsafeBytes()))
              .append(' ')
              .append(version.ts().packed())
              .append(' ')
              .append(version.slot())
              .append(' ');
          text.append(version.value().map(Value::toUtf8))
              .append(' ')
              .append(version.lifetime().isNone())
              .append('\n');
        }
      }
      // A list ends before damage, so only an empty one shows that there are no more.
      for (var outcomes =
              store.outcomesAfter(shard, Optional.empty(), Integer.MAX_VALUE, Long.MAX_VALUE);
          !outcomes.isEmpty();
          outcomes =
              store.outcomesAfter(
                  shard,
                  Optional.of(outcomes.getLast().txn()),
                  Integer.MAX_VALUE,
                  Long.MAX_VALUE)) {
        outcomes.forEach(outcome -> text.append(outcome.txn().sequence()).append('\n'));
      }
    }
    return HexFormat.of()
        .formatHex(Sha256.start().digest(text.toString().getBytes(StandardCharsets.UTF_8)));
  }

  /// Opens the store without starting its merges, which would collect some deletions.
  private String contents() {
    try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      return digest(store);
    }
  }

  private boolean isLabelled() throws IOException {
    return Files.readString(folder.resolve("FORMAT")).contains(StateFolder.LABEL);
  }

  private Path legacyFile() {
    return directory.state().resolve(LmdbFile.NAME);
  }

  @Test
  void theStateIsConvertedOnce() throws IOException {
    assertEquals(CONTENTS, contents());
    assertTrue(isLabelled());
    assertFalse(Files.exists(legacyFile()));

    assertEquals(CONTENTS, contents());
  }

  /// Rule M27. The tables were just written, so the page cache has all of them.
  @Test
  @EnabledOnOs(OS.LINUX)
  void theConversionAndEachScrubReadTheDevice() throws IOException {
    assumeFalse(Files.getFileStore(folder).type().equals("tmpfs"));
    long before = readFromDevice();
    try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      long bytes = store.statistics().fileBytes();
      assertTrue(readFromDevice() - before >= bytes, "the conversion");
      Scrub scrub = store.newScrub();
      for (int pass = 1; pass <= 2; pass++) {
        before = readFromDevice();
        assertEquals(Optional.empty(), scrub.step(Long.MAX_VALUE, _ -> {}));
        assertTrue(readFromDevice() - before >= bytes, "pass " + pass);
      }
    }
  }

  @Test
  void theScrubRewritesTheCatalogsPagesThatTheDeviceHasLost() throws IOException {
    var _ = contents();
    Path catalog = directory.state().resolve("catalog");
    Path file = catalog.resolve(LmdbFile.NAME);
    LmdbFile.Meta meta = new LmdbFile(catalog).check();
    byte[] before = Files.readAllBytes(file);
    TableFiles.Source device =
        (_, position, length) -> {
          if (position == 0) {
            throw new TableFiles.ReadError("a bad sector");
          }
          byte[] page = Arrays.copyOfRange(before, (int) position, (int) position + length);
          page[9] ^= (byte) (position == meta.lastPage() * length ? 1 : 0);
          return page;
        };

    assertEquals(2, CatalogScrub.repair(file, meta, device));
    assertArrayEquals(before, Files.readAllBytes(file));
  }

  @Test
  void theScrubFindsADamagedRecordOfTheCatalog() throws IOException {
    try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      store.scrubCatalog();
      Path catalog = directory.state().resolve("catalog");
      LmdbFile.Meta meta = new LmdbFile(catalog).check();
      try (var file = new RandomAccessFile(catalog.resolve(LmdbFile.NAME).toFile(), "rw")) {
        for (long page = 2; page <= meta.lastPage(); page++) {
          long inLastRecord = (page + 1) * meta.pageBytes() - 3;
          file.seek(inLastRecord);
          int intact = file.read();
          file.seek(inLastRecord);
          file.write(intact ^ 1);
        }
      }
      assertThrows(StoreUnusable.class, store::scrubCatalog);
    }
  }

  private static long readFromDevice() throws IOException {
    String line = Files.readAllLines(Path.of("/proc/thread-self/io")).get(4);
    return Long.parseLong(line.substring("read_bytes: ".length()));
  }

  @Test
  void aCopyThatTheDiskHasDamagedDoesNotReplaceTheOriginal() {
    Conversion correct = Conversion.ofState(new WireRecordFormat(), 20_000);
    Conversion damaged =
        (source, target, progress) -> {
          correct.upgrade(source, target, progress);
          Stream.of(directory.state().resolve("tables").toFile().listFiles())
              .forEach(table -> assertTrue(table.delete()));
        };
    var state = new StateFolder(directory.state(), damaged);

    assertThrows(StoreUnusable.class, () -> state.openIn(directory, MapLimits.DEFAULT, 0).close());
    assertEquals(CONTENTS, contents());
  }

  @Test
  void theReserveOccupiesSpaceUntilItIsShrunk() throws IOException {
    var reserve = new ReserveFile(folder);
    reserve.grow(2 << 20);
    reserve.grow(Long.MAX_VALUE / 4);
    reserve.shrink(3 << 20);
    assertEquals(2 << 20, Files.size(folder.resolve("RESERVE")));
    reserve.shrink(0);
    assertEquals(0, Files.size(folder.resolve("RESERVE")));
  }

  @Test
  void aConversionResumesAfterACrashAtAnyBatch() {
    try (LmdbCells source = LmdbCells.open(directory.state(), MapLimits.DEFAULT)) {
      boolean isInterrupted = true;
      int batches = 0;
      for (; isInterrupted; batches++) {
        var disk = new MemoryDisk(new WireRecordFormat());
        disk.configure(TableOptions.DEFAULT, () -> true);
        var left = new AtomicInteger(batches);
        isInterrupted = !upgrade(source, disk, () -> left.getAndDecrement() == 0);
        assertTrue(upgrade(source, disk, () -> false));
        assertEquals(CONTENTS, digest(disk.openState()), "crash at batch " + batches);
      }
      assertTrue(batches > 6, batches + " batches");
    }
  }

  private static boolean upgrade(Cells source, MemoryDisk disk, BooleanSupplier crashes) {
    try {
      StateUpgrade.run(
          source,
          disk.openState(),
          new WireRecordFormat(),
          20_000,
          _ -> {
            if (crashes.getAsBoolean()) {
              throw new CancellationException();
            }
          });
      return true;
    } catch (CancellationException crash) {
      return false;
    }
  }

  /// The previous release has run after an interrupted conversion, so the tables are outdated.
  @Test
  void aConversionStartsAgainIfItsSourceHasChanged() throws IOException {
    byte[] before = Files.readAllBytes(legacyFile());
    long commit = new LmdbFile(directory.state()).check().txn();
    try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      StateStoreContract.flush(store, 1 << 20, 0, Key.utf8("only in the tables"), Optional.empty());
    }
    Files.write(legacyFile(), before);
    Files.writeString(directory.state().resolve("CONVERTING"), (commit - 1) + "\n");

    assertEquals(CONTENTS, contents());
  }

  @Test
  void aDamagedVersionBecomesADamagedRange() throws IOException {
    byte[] file = Files.readAllBytes(legacyFile());
    String text = new String(file, StandardCharsets.ISO_8859_1);
    Files.write(
        legacyFile(), text.replace("LLLLLLLL", "LLLLLLLM").getBytes(StandardCharsets.ISO_8859_1));

    try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
      assertThrows(CorruptRecord.class, () -> digest(store));
      assertFalse(store.damage(SHARDS.getFirst()).isEmpty());
    }
    assertFalse(Files.exists(legacyFile()));
  }

  @Test
  void aFlippedBitInARecordOfTheCatalogIsRefused() throws IOException {
    assertEquals(CONTENTS, contents());
    Path catalog = directory.state().resolve("catalog");
    try (LmdbCells cells = LmdbCells.open(catalog, MapLimits.DEFAULT)) {
      cells.update(
          writer -> {
            assertTrue(writer.last());
            byte[] content = writer.content();
            content[content.length - 6] ^= 1;
            writer.put(writer.name(), content);
          });
    }

    assertTrue(assertThrows(StoreUnusable.class, this::contents).isDamage());
  }

  @Test
  @Tag("slow")
  void noDamageToAnyFileGivesAWrongAnswer() throws IOException {
    assertEquals(CONTENTS, contents());
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory.state())) {
      files =
          all.filter(file -> file.toString().endsWith(".table") || file.endsWith(LmdbFile.NAME))
              .sorted()
              .toList();
    }
    int refused = 0;
    for (int seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      Path file = random.nextBoolean() ? files.getFirst() : files.get(random.nextInt(files.size()));
      long used =
          file.endsWith(LmdbFile.NAME)
              ? (new LmdbFile(file.getParent()).check().lastPage() + 1) * 4096
              : Files.size(file);
      byte[] before;
      try (var in = Files.newInputStream(file)) {
        before = in.readNBytes((int) used);
      }
      Files.write(file, damaged(before, random));
      try (DiskTableStore store = StateFolder.open(directory, MapLimits.DEFAULT, 1 << 20)) {
        // An old page can restore the whole catalog of an earlier commit, which is consistent.
        boolean isEarlier =
            SHARDS.stream()
                .anyMatch(shard -> store.tables(shard).filter(ShardMetadata::isComplete).isEmpty());
        assertTrue(
            isEarlier ? file.endsWith(LmdbFile.NAME) : CONTENTS.equals(digest(store)),
            "seed " + seed + " in " + file + (isEarlier ? ", with an incomplete shard" : ""));
      } catch (CorruptRecord | StoreUnusable refusal) {
        refused++;
      }
      Files.write(file, before);
    }
    assertTrue(refused > 400, refused + " were refused");
  }

  private static byte[] damaged(byte[] intact, SplittableRandom random) {
    byte[] bytes = intact.clone();
    int size = random.nextBoolean() ? 512 : 4096;
    int at = random.nextInt(bytes.length) / size * size;
    int from = random.nextInt(bytes.length) / size * size;
    switch (random.nextInt(4)) {
      case 0 ->
          bytes[Math.min(bytes.length - 1, at + random.nextInt(size / 8))] ^=
              (byte) (1 << random.nextInt(8));
      case 1 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + size), (byte) 0);
      case 2 ->
          System.arraycopy(
              intact, from, bytes, at, Math.min(size, bytes.length - Math.max(at, from)));
      default -> bytes = Arrays.copyOf(bytes, at);
    }
    return bytes;
  }

  @Test
  void aCatalogThatHasLostACommitIsRefusedOnceTheLogIsCutBeyondIt() {
    ShardId shard = SHARDS.getFirst();
    LmdbStores.Opened stores = LmdbStores.open(directory, MapLimits.DEFAULT, false);
    long slot = stores.state().tables(shard).orElseThrow().slot();
    stores.log().commit(List.of(new LogWrite.Cut(shard, slot + 1)));
    stores.log().close();
    stores.state().close();

    StoreUnusable refusal =
        assertThrows(
            StoreUnusable.class, () -> LmdbStores.open(directory, MapLimits.DEFAULT, false));
    assertTrue(refusal.getMessage().contains("is outdated"), refusal.getMessage());
  }
}
