package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.entry.LogEntry;
import meridian.model.Timestamp;
import meridian.storage.FullDiskLogTruncation;
import meridian.storage.LogStore;
import meridian.storage.LogStoreContract;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import org.junit.jupiter.api.Test;

class SegmentLogTest extends LogStoreContract {
  private final LogFixture fixture = new LogFixture(1);

  @Override
  protected LogStore reopen() {
    fixture.files.losePower();
    return fixture.reopen();
  }

  @Test
  void aCommitIsOneWrite() {
    fixture.append(SHARD, 100);
    long before = fixture.files.changes();
    fixture.append(SHARD, 5_000);
    assertEquals(before + 1, fixture.files.changes());
  }

  @Test
  void aSteadyLoadRecyclesFilesAndCopiesAnIdleShardForward() {
    fixture.append(OTHER, 10);
    fixture.commit(new LogWrite.Vote(OTHER, Samples.vote(random)));
    load(30, 40);
    List<String> warm = fixture.files.list();
    load(10, 40);
    assertEquals(warm, fixture.files.list());
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void segmentsThatAQuietShardPinsDoNotMakeLaterSegmentsLarger() {
    for (int i = 0; i < 1_500; i++) {
      fixture.append(SHARD, 3_000);
      if (i % 5 == 0) {
        fixture.cutAll(SHARD);
        fixture.append(OTHER, 1_000);
        fixture.commit(new LogWrite.Cut(OTHER, Math.max(0, fixture.slotLast(OTHER) - 40)));
      }
      long bytes = fixture.files.size(fixture.newestSegment());
      assertTrue(bytes < 4 * LogFixture.SEGMENT_BYTES, bytes + " bytes");
    }
  }

  @Test
  void anIdleLogShrinksAndKeepsItsArchive() {
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      entries.add(fixture.append(OTHER, 1_100));
      load(1, 120);
    }
    fixture.commit(new LogWrite.Cut(OTHER, 20, 1, 100));
    long busyBytes = fixture.files.usedBytes();
    for (int i = 0; i < 100; i++) {
      fixture.log.idle();
    }
    assertTrue(
        fixture.files.usedBytes() < busyBytes / 2, fixture.files.usedBytes() + " of " + busyBytes);
    for (int slot = 1; slot <= 20; slot++) {
      assertEquals(entries.subList(slot - 1, slot), fixture.log.archive().read(OTHER, slot, 1, 1));
    }
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void aCutGetsThroughOnAFullDiskAndFreesSpace() {
    fixture.files.setCapacity(12 * LogFixture.SEGMENT_BYTES);
    for (int round = 0; round < 5; round++) {
      fixture.append(SHARD, 3_000);
      assertThrows(
          LogStore.NoSpace.class,
          () -> LongStream.range(0, 200).forEach(_ -> fixture.append(SHARD, 3_000)));
      if (round % 2 == 1) {
        fixture.assertSurvivesPowerLoss();
      }
      for (int i = 1; i < 40; i++) {
        fixture.commit(new LogWrite.ClockBound(new Timestamp(i)));
      }
      fixture.cutAll(SHARD);
    }
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void cutsThatFreeNothingDoNotLetRecordsUseUpTheReserve() {
    fixture.files.setCapacity(12 * LogFixture.SEGMENT_BYTES);
    assertThrows(
        LogStore.NoSpace.class,
        () -> {
          for (int slot = 1; slot < 200; slot++) {
            fixture.commit(
                new LogWrite.Append(SHARD, Samples.entryOf(slot, 1, 3_000)),
                new LogWrite.Cut(OTHER, slot));
          }
        });
    fixture.cutAll(SHARD);
    fixture.append(SHARD, 3_000);
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void earlyCutsDoNotChangeTheResultOfTheirBacklog() {
    for (int i = 0; i < 200; i++) {
      List<LogWrite> backlog = new ArrayList<>();
      for (int batches = 0; batches < 3; batches++) {
        List<LogWrite> batch = fixture.model.nextBatch(fixture.random);
        fixture.model.take(batch);
        backlog.addAll(batch);
      }
      fixture.log.commit(FullDiskLogTruncation.of(backlog));
      fixture.log.commit(backlog);
      fixture.assertSurvivesPowerLoss();
    }
  }

  @Test
  void aFullCopyOnWriteFileSystemAllowsARestartAndACut() {
    fixture.append(SHARD, 3_000);
    fixture.files.useCopyOnWrite();
    fixture.files.setCapacity(fixture.files.usedBytes());
    fixture.assertSurvivesPowerLoss();
    fixture.cutAll(SHARD);
    fixture.assertSurvivesPowerLoss();
  }

  /// Recovery must rewrite the last batch (rule M18), so it cannot succeed without any space.
  @Test
  void aStartThatACopyOnWriteFileSystemRefusesLosesNothing() {
    fixture.append(SHARD, 3_000);
    fixture.files.useCopyOnWrite();
    fixture.files.setCapacity(0);
    assertThrows(LogStore.NoSpace.class, fixture::assertSurvivesPowerLoss);
    fixture.files.setCapacity(Long.MAX_VALUE);
    fixture.assertSurvivesPowerLoss();
    fixture.append(SHARD, 3_000);
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void theReserveOfAnIdleLogHoldsALargeCheckpoint() {
    fixture.log.commit(
        LongStream.rangeClosed(1, 20_000)
            .<LogWrite>mapToObj(slot -> new LogWrite.Append(SHARD, Samples.entryOf(slot, 1, 1)))
            .toList());
    LongStream.range(0, 50).forEach(_ -> fixture.log.idle());
    fixture.files.setCapacity(0);
    reopen().commit(List.of(new LogWrite.Cut(SHARD, 19_999)));
    assertEquals(List.of(20_000L), slotsOf(SHARD));
  }

  @Test
  void theReserveHoldsTheCheckpointOfManyEmptyShards() {
    fixture.commit(
        IntStream.rangeClosed(1, 1_000)
            .<LogWrite>mapToObj(shard -> new LogWrite.Cut(Samples.shard(shard), 1))
            .toList());
    fixture.files.setCapacity(0);
    reopen();
    fixture.commit(new LogWrite.ClockBound(new Timestamp(1)));
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void aSparseLogCompactsItselfOnAFullDisk() {
    fixture.append(SHARD, 1);
    fixture.files.setCapacity(fixture.files.usedBytes());
    IntStream.range(0, 50).forEach(_ -> fixture.append(SHARD, 1));
    fixture.assertSurvivesPowerLoss();
  }

  private void load(int cuts, int commitsEach) {
    for (int cut = 0; cut < cuts; cut++) {
      LongStream.range(0, commitsEach).forEach(_ -> fixture.append(SHARD, 100));
      fixture.cutAll(SHARD);
    }
  }
}
