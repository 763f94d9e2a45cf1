package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.files.FileTrees;
import meridian.identity.SupportWindow;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.storage.LogStore;
import meridian.storage.RecoveredLog;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;
import meridian.storage.StoredRows;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.tables.TableStore;
import meridian.storage.upgrade.Conversion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kills the migration of each release's data directory at each step (rules M20, M30). A copy of
/// the files at that moment stands for what the killed process leaves.
@Tag("slow")
class ReleasedStoresTest {
  private static final Path RELEASES = Path.of("../coordinator/dist/src/test/compatibility");
  private static final MapLimits LIMITS = MapLimits.DEFAULT;
  private static final long BATCH_BYTES = 2 << 20;
  private static final long CACHE_BYTES = 1 << 20;

  @TempDir private Path root;
  private Map<String, Object> expected = Map.of();
  private int crashes;

  /// The directories of later releases need no migration.
  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0"})
  void aCrashAtAnyStepOfTheMigrationLosesNothing(String release) throws Exception {
    Path data = unpack(release);
    Path whole = copy(data, "whole");
    expected = contents(whole);
    assertTrue(expected.keySet().stream().anyMatch(name -> name.startsWith("rows of")));

    crashAmongTextFiles(data, whole);
    try (DataDirectory directory = DataDirectory.openExisting(data, Optional.empty())) {
      Thread test = Thread.currentThread();
      DiskLogFiles.Channels channels =
          (path, options) -> {
            if (Thread.currentThread().equals(test)
                && (options.contains(StandardOpenOption.WRITE) || Files.isDirectory(path))) {
              crash(data, "before a write to " + path.getFileName(), _ -> {});
            }
            return DiskLogFiles.Channels.REAL.open(path, options);
          };
      try (LogStore _ = LmdbStores.openLog(directory, LIMITS, channels, () -> 0, _ -> 0);
          DiskTableStore _ =
              new StateFolder(directory.state(), crashingConversion(data))
                  .openIn(directory, LIMITS, CACHE_BYTES)) {
        crash(data, "after the migration", _ -> {});
      }
    }
    assertTrue(crashes > 10, crashes + " crashes");
  }

  /// A changed `FORMAT` could make the previous release refuse the directory after a rollback.
  @Test
  void thePreviousReleasesDirectoryOpensWithoutAMigration() throws Exception {
    Path data = unpack(SupportWindow.PREVIOUS_RELEASE);
    String format = Files.readString(data.resolve("FORMAT"));
    assertTrue(contents(data).keySet().stream().anyMatch(name -> name.startsWith("rows of")));
    assertEquals(format, Files.readString(data.resolve("FORMAT")));
  }

  @Test
  void aSoleReplicaStartsWithDamageToALegacyEntryThatItsStateHas() throws Exception {
    Path data = unpack("0.2.0");
    ShardId shard = ShardId.DIRECTORY;
    var intact = (RecoveredLog) contents(copy(data, "whole")).get("log of " + shard);
    long slot = intact.cutThrough() + 2;
    byte[] head = ByteBuffer.allocate(12).putInt(shard.number()).putLong(slot).array();
    try (LmdbCells cells = LmdbCells.open(data.resolve("log"), LIMITS)) {
      cells.update(
          writer -> {
            assertTrue(writer.seek(new byte[] {3}));
            while (!CellChecksums.head(writer.name(), writer.content(), head.length)
                .equals(Optional.of(ByteBuffer.wrap(head)))) {
              assertTrue(writer.next());
            }
            byte[] content = writer.content();
            content[content.length - 1] ^= 1;
            writer.put(writer.name(), content);
          });
    }

    try (DataDirectory directory = DataDirectory.openExisting(data, Optional.empty())) {
      for (int start = 0; start < 2; start++) {
        LmdbStores.Opened stores = LmdbStores.open(directory, LIMITS, false);
        try (LogStore log = stores.log();
            DiskTableStore _ = stores.state()) {
          RecoveredLog cut = log.recovered().get(shard);
          assertFalse(cut.damaged());
          assertEquals(intact.entries().stream().skip(2).toList(), cut.entries());
        }
      }
    }
  }

  private Path unpack(String release) throws Exception {
    String archive = RELEASES.resolve(release).resolve("store.tar.xz").toString();
    assertEquals(
        0, new ProcessBuilder("tar", "xf", archive, "-C", root.toString()).start().waitFor());
    return root.resolve("n1");
  }

  /// The first change of `FORMAT` adds checksums to the other text files, `IDENTITY` last.
  private void crashAmongTextFiles(Path data, Path whole) throws IOException {
    Path partial = copy(data, "partial");
    try (DataDirectory directory =
        DataDirectory.openExisting(copy(data, "marked"), Optional.empty())) {
      LmdbStores.openLog(directory, LIMITS).close();
    }
    for (String name : List.of("FORMAT", "MAP", "ROSTER", "LEDGER_KEY", "IDENTITY")) {
      Path next = (name.equals("FORMAT") ? root.resolve("marked") : whole).resolve(name);
      if (Files.exists(next) && Files.mismatch(next, partial.resolve(name)) >= 0) {
        Path unfinished = Files.copy(next, partial.resolve(name + TextFiles.UNFINISHED));
        crash(partial, "before the replacement of " + name, _ -> {});
        Files.move(unfinished, partial.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private Conversion crashingConversion(Path data) {
    Conversion real = Conversion.ofState(new WireRecordFormat(), BATCH_BYTES);
    return new Conversion() {
      @Override
      public void upgrade(Cells source, TableStore target, LongConsumer progress) {
        crash(data, "before CONVERTING", image -> delete(image, "CONVERTING"));
        crash(data, "before the first batch", _ -> {});
        real.upgrade(source, target, _ -> crash(data, "after a batch", _ -> {}));
        crash(data, "after the last batch", _ -> {});
        Consumer<DataDirectory> label = image -> image.addLabel(StateFolder.LABEL, "0.5.0");
        crash(data, "after the label", label);
        crash(data, "after the deletion", label.andThen(image -> delete(image, LmdbFile.NAME)));
      }
    };
  }

  private static void delete(DataDirectory directory, String stateFile) {
    assertTrue(directory.state().resolve(stateFile).toFile().delete(), stateFile);
  }

  /// Checks that a copy of the files opens whole.
  ///
  /// @param adjust turns the copy into that of a neighboring step, which has no hook
  private void crash(Path data, String step, Consumer<DataDirectory> adjust) {
    crashes++;
    try {
      Path image = copy(data, "image");
      try (DataDirectory directory = DataDirectory.openExisting(image, Optional.empty())) {
        adjust.accept(directory);
      }
      Map<String, Object> found = contents(image);
      assertEquals(expected.keySet(), found.keySet(), step);
      // The values are too large to print.
      expected.forEach(
          (name, value) ->
              assertTrue(value.equals(found.get(name)), name + ", crash " + crashes + ", " + step));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// Migrates and reads a directory. It starts no merges, which would collect some versions.
  private static Map<String, Object> contents(Path data) throws IOException {
    Map<String, Object> all = new TreeMap<>();
    try (DataDirectory directory = DataDirectory.openExisting(data, Optional.empty());
        LogStore log = LmdbStores.openLog(directory, LIMITS);
        DiskTableStore state = StateFolder.open(directory, LIMITS, CACHE_BYTES)) {
      assertEquals(List.of(), log.damage());
      all.put("clock bound", log.recoveredClockBound());
      for (Map.Entry<ShardId, RecoveredLog> shard : log.recovered().entrySet()) {
        assertFalse(shard.getValue().damaged());
        assertTrue(shard.getValue().cutThrough() <= state.storedSlot(shard.getKey()));
        all.put("log of " + shard.getKey(), shard.getValue());
        addState(state, shard.getKey(), all);
      }
      all.put("ledger indexes", state.chains().indexes());
    }
    for (String name : List.of("IDENTITY", "MAP", "ROSTER", "LEDGER_KEY", "PROGRESS")) {
      all.put(name, DataDirectory.readFile(data, name));
    }
    all.put(
        "labels",
        Files.readAllLines(data.resolve("FORMAT"), StandardCharsets.UTF_8).stream()
            .map(line -> line.split(" ", 2)[0])
            .toList());
    for (String legacy : List.of("log/data.mdb", "state/data.mdb", "state/CONVERTING")) {
      assertFalse(Files.exists(data.resolve(legacy)), legacy);
    }
    return all;
  }

  private static void addState(StateReader state, ShardId shard, Map<String, Object> all) {
    assertEquals(List.of(), state.damage(shard));
    all.put("metadata of " + shard, state.tables(shard));
    var rows = StoredRows.of(state, shard, KeyRange.ALL, false, Integer.MAX_VALUE);
    if (!rows.isEmpty()) {
      all.put("rows of " + shard, rows);
    }
    List<Object> outcomes = new ArrayList<>();
    for (var page = state.outcomesAfter(shard, Optional.empty(), 10_000, Long.MAX_VALUE);
        !page.isEmpty();
        page =
            state.outcomesAfter(shard, Optional.of(page.getLast().txn()), 10_000, Long.MAX_VALUE)) {
      outcomes.addAll(page);
    }
    all.put("outcomes of " + shard, outcomes);
    long height =
        state
            .tables(shard)
            .flatMap(ShardMetadata::chain)
            .map(chain -> chain.position().height())
            .orElse(0L);
    all.put(
        "ledger of " + shard,
        LongStream.range(0, height).mapToObj(at -> state.chains().block(shard, at)).toList());
  }

  private Path copy(Path data, String name) throws IOException {
    Path target = root.resolve(name);
    FileTrees.delete(target);
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path path : paths.toList()) {
        Path twin = target.resolve(data.relativize(path));
        if (Files.isDirectory(path)) {
          Files.createDirectories(twin);
        } else {
          copySparsely(path, twin);
        }
      }
    }
    return target;
  }

  /// LMDB's files are mostly holes.
  private static void copySparsely(Path from, Path to) throws IOException {
    byte[] zeros = new byte[64 << 10];
    byte[] chunk = new byte[zeros.length];
    try (var in = Files.newInputStream(from);
        var out = new RandomAccessFile(to.toFile(), "rw")) {
      long at = 0;
      for (int count; (count = in.readNBytes(chunk, 0, chunk.length)) > 0; at += count) {
        if (!Arrays.equals(chunk, zeros)) {
          out.seek(at);
          out.write(chunk, 0, count);
        }
      }
      out.setLength(at);
    } catch (NoSuchFileException spare) {
      // The log's background thread has just deleted it.
    }
  }
}
