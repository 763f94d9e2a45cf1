package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import meridian.model.NodeId;
import meridian.storage.Feature;
import meridian.storage.LogModel;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.StoreUnusable;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The segment log on real files, with its background thread.
class DiskLogFilesTest {
  private static final DataDirectory.Identity IDENTITY =
      new DataDirectory.Identity("test", new NodeId(1));

  @TempDir private Path folder;
  private final RandomGenerator random = new Random(1);
  private final LogModel model = new LogModel();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acknowledgedCommitsSurvivePowerFailures(boolean allowsDirect) throws IOException {
    var channels = new PowerCutChannels(folder, allowsDirect, random);
    var options =
        new LogOptions(new WireRecordFormat(), 32 << 10, 64 << 10, () -> 1L << 30, random);
    try (var files = new DiskLogFiles(folder, channels)) {
      SegmentLog.create(files, options);
    }
    List<LogWrite> unacknowledged = List.of();
    for (int life = 0; life < 12; life++) {
      try (LogStore log = SegmentLog.open(new DiskLogFiles(folder, channels), options)) {
        if (!model.logs().equals(log.recovered())) {
          model.take(unacknowledged);
        }
        assertEquals(model.logs(), log.recovered(), "life " + life);
        channels.failAfter(3 * life);
        unacknowledged = commitUntilFailure(log);
      }
      channels.losePower();
    }
    assertFalse(model.logs().isEmpty());
  }

  private List<LogWrite> commitUntilFailure(LogStore log) {
    while (true) {
      List<LogWrite> batch = model.nextBatch(random);
      try {
        commit(log, batch);
      } catch (LogFiles.Failure failedSync) {
        return batch;
      }
    }
  }

  @Test
  void aNewDirectoryBeginsWithSegmentsAndIsUnusedUntilItsFirstCommit() throws IOException {
    try (DataDirectory directory = DataDirectory.open(folder, IDENTITY)) {
      try (LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
        assertTrue(Files.exists(folder.resolve("log/HEAD")));
        assertTrue(directory.uses(Feature.OLDEST_VERSION));
        for (int i = 0; i < 40; i++) {
          log.idle();
        }
        assertTrue(DataDirectory.isUnused(folder));
        for (int i = 0; i < 10; i++) {
          commit(log, model.nextBatch(random));
        }
        assertFalse(DataDirectory.isUnused(folder));
        commit(log, List.of(new LogWrite.Append(Samples.shard(9), Samples.entryOf(1, 3, 1 << 20))));
      }
      assertFalse(Files.exists(folder.resolve("log/data.mdb")));
      assertTrue(directory.usableBytes() > 0);
      try (LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
        assertEquals(model.logs(), log.recovered());
        assertEquals(model.clockBound(), log.recoveredClockBound());
      }
    }
    Files.delete(folder.resolve("FORMAT"));
    assertThrows(StoreUnusable.class, () -> DataDirectory.open(folder, IDENTITY));
  }

  @Test
  void segmentsThatARestoreLeftBehindDoNotReplaceTheRestoredLog() throws IOException {
    Path legacy = folder.resolve("log/data.mdb");
    try (DataDirectory directory = DataDirectory.open(folder, IDENTITY);
        LogStore log = LmdbStores.openLog(directory, MapLimits.DEFAULT)) {
      commit(log, List.of(new LogWrite.Cut(Samples.shard(1), 1)));
      LmdbCells.create(directory.log(), 64 << 10);
      Files.writeString(folder.resolve("IDENTITY"), "cluster test\nnode 1\n");
      Files.writeString(folder.resolve("FORMAT"), DataDirectory.FORMAT);
    }
    try (DataDirectory directory = DataDirectory.open(folder, IDENTITY)) {
      assertThrows(StoreUnusable.class, () -> LmdbStores.open(directory, MapLimits.DEFAULT, true));
      assertTrue(Files.exists(legacy));
    }
  }

  private void commit(LogStore log, List<LogWrite> batch) {
    log.commit(batch);
    model.take(batch);
  }
}
