package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.memory.MemoryLogFiles;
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
