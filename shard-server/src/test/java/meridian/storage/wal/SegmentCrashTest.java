package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import meridian.model.ShardId;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.memory.MemoryLogFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fails writes, syncs and directory operations during commits and recoveries.
class SegmentCrashTest {
  @Test
  void whateverWasAcknowledgedOrRecoveredSurvives() {
    for (int seed = 0; seed < Integer.getInteger("seeds", 60); seed++) {
      LogFixture fixture = new LogFixture(seed);
      for (int i = 0; i < 4; i++) {
        fixture.commit(fixture.model.nextBatch(fixture.random));
      }
      for (int life = 0; life < 6; life++) {
        fixture.files.failAfter(life == 0 ? seed % 30 : fixture.random.nextInt(30));
        fixture.files.setCapacity(life == 3 ? fixture.files.usedBytes() : Long.MAX_VALUE);
        recover(fixture, commitUntilFailure(fixture), "seed " + seed + ", life " + life);
      }
    }
  }

  /// Lives span several switches. An idle shard pins old segments, so that checkpoints move records
  /// while later commits cut them.
  @Test
  @Tag("slow")
  void failuresAroundBackgroundCheckpointsLoseNothing() {
    ShardId idle = Samples.shard(7);
    for (int seed = 0; seed < Integer.getInteger("seeds", 60); seed++) {
      LogFixture fixture = new LogFixture(seed);
      fixture.isLazy = seed % 2 == 0;
      fixture.reopen();
      if (seed % 3 == 0) {
        fixture.files.useCopyOnWrite();
      }
      for (int life = 0; life < 4; life++) {
        String where = "seed " + seed + ", life " + life;
        List<LogWrite> batch = List.of();
        fixture.files.failAfter(fixture.random.nextInt(250));
        try {
          while (true) {
            if (fixture.random.nextInt(8) == 0) {
              long room = fixture.random.nextInt(4 * LogFiles.BLOCK_BYTES);
              fixture.files.setCapacity(
                  fixture.random.nextInt(3) == 0
                      ? fixture.files.usedBytes() + room
                      : Long.MAX_VALUE);
            }
            batch = List.of();
            for (int calls = fixture.random.nextInt(-60, 20) / 10 * 16; calls > 0; calls--) {
              fixture.log.idle();
            }
            long last = fixture.slotLast(idle);
            batch =
                switch (fixture.random.nextInt(24)) {
                  case 0, 1 -> List.of(new LogWrite.Append(idle, Samples.entryOf(last + 1, 1, 10)));
                  case 2 -> List.of(new LogWrite.Cut(idle, last / 2, 1, 1));
                  default -> fixture.model.nextBatch(fixture.random);
                };
            try {
              fixture.commit(batch);
            } catch (LogStore.NoSpace full) {
              // Nothing has changed, and the next batch may fit.
            }
            assertArchiveIsWhole(fixture.log.archive(), idle, where);
          }
        } catch (LogFiles.Failure failure) {
          fixture.files.setCapacity(Long.MAX_VALUE);
          recover(fixture, batch, where);
        }
      }
    }
  }

  private static void assertArchiveIsWhole(LogArchive archive, ShardId shard, String where) {
    for (long slot = archive.droppedThrough(shard) + 1; slot <= archive.cutThrough(shard); slot++) {
      assertEquals(List.of(Samples.entryOf(slot, 1, 10)), archive.read(shard, slot, 1, 1), where);
    }
  }

  /// A checkpoint of these entries has ten blocks.
  @Test
  void aSwitchWritesItsCheckpointInTheBackgroundAndLosesNoLaterCommit() {
    LogFixture fixture = new LogFixture(1);
    var files = new LazyLogFiles(fixture.files);
    int segmentBytes = 256 << 10;
    fixture.log =
        SegmentLog.open(
            files,
            new LogOptions(
                LogFixture.FORMAT, segmentBytes, segmentBytes, () -> 1L << 30, fixture.random));
    fixture.commit(
        LongStream.rangeClosed(1, 10_000)
            .<LogWrite>mapToObj(
                slot -> new LogWrite.Append(LogFixture.OTHER, Samples.entryOf(slot, 1, 1)))
            .toList());
    long slot = 0;
    for (int switches = 0; switches < 3; switches++) {
      String segment = fixture.newestSegment();
      while (segment.equals(fixture.newestSegment())) {
        files.foregroundBytes = 0;
        files.foregroundWrites = 0;
        fixture.commit(
            new LogWrite.Append(LogFixture.SHARD, Samples.entryOf(++slot, 1, 10)),
            new LogWrite.Cut(LogFixture.SHARD, slot / 2));
        // The batch and its catch-up, both copies of HEAD, and the retirement.
        assertTrue(files.foregroundWrites <= 4, () -> files.foregroundWrites + " writes");
        assertTrue(files.foregroundBytes <= 5 * LogFiles.BLOCK_BYTES);
      }
    }
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void aNewLogIsDurableBeforeItIsOpened() {
    var random = new SplittableRandom(1);
    var options = new LogOptions(LogFixture.FORMAT, 16 << 10, 16 << 10, () -> 0, random);
    for (int attempt = 0; attempt < 20; attempt++) {
      var files = new MemoryLogFiles(random);
      SegmentLog.create(files, options);
      files.losePower();
      assertTrue(SegmentLog.isUnused(files));
    }
  }

  private static List<LogWrite> commitUntilFailure(LogFixture fixture) {
    for (int i = 0; i < 100; i++) {
      List<LogWrite> batch = fixture.model.nextBatch(fixture.random);
      try {
        if (fixture.random.nextInt(4) == 0) {
          fixture.log.idle();
        }
        fixture.commit(batch);
      } catch (LogStore.NoSpace full) {
        // Nothing has changed, and the next batch may fit.
      } catch (LogFiles.Failure failure) {
        fixture.files.restart();
        assertThrows(Throwable.class, () -> fixture.log.commit(batch), "a commit after a failure");
        return batch;
      }
    }
    return List.of();
  }

  private static void recover(LogFixture fixture, List<LogWrite> unacknowledged, String where) {
    LogStore log = restart(fixture);
    if (!log.recovered().equals(fixture.model.logs())
        || !log.recoveredClockBound().equals(fixture.model.clockBound())) {
      fixture.model.take(unacknowledged);
    }
    assertEquals(fixture.model.logs(), log.recovered(), where);
    assertEquals(List.of(), log.damage(), where);
    if (fixture.random.nextBoolean()) {
      fixture.assertSurvivesPowerLoss();
    }
  }

  private static LogStore restart(LogFixture fixture) {
    if (fixture.random.nextBoolean()) {
      fixture.files.losePower();
    }
    fixture.files.failAfter(fixture.random.nextInt(20));
    try {
      return fixture.reopen();
    } catch (LogFiles.Failure duringRecovery) {
      return restart(fixture);
    }
  }
}
