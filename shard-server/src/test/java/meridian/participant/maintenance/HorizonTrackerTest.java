package meridian.participant.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Test;

/// Tests that the horizon follows an old reader, so that its versions are not collected (rule G5).
class HorizonTrackerTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
  private static final Timestamp START = Timestamp.ofMillis(1_800_000_000_000L);

  private final ShardState shardState =
      new ShardState(
          SHARD,
          new VersionStore(SHARD, new MemoryDisk(new WireRecordFormat()).openState()),
          ShardMetadata.empty());
  private HorizonTracker horizon = new HorizonTracker(Settings.DEFAULT, shardState);
  private long lagMax;

  @Test
  void aReaderThatStaysAQuarterOfAnHourBehindHoldsNoMoreThanThat() {
    long lag = lagAfter(HOUR_MILLIS, 1_000, clock -> clock.minusMillis(15 * MINUTE_MILLIS));
    assertTrue(lag < 16 * MINUTE_MILLIS, lag + " ms");
  }

  @Test
  void fewerThanThreeSamplesAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> new WorkLimits(1, 2));
    assertEquals(3, new WorkLimits(1, 3).horizonSamplesMax());
  }

  @Test
  void withFewSamplesAReaderHoldsAtMostTwiceItsLag() {
    var fewSamples = new WorkLimits(WorkLimits.DEFAULT.scanKeysMax(), 4);
    horizon = new HorizonTracker(Settings.builder().budgets(fewSamples).build(), shardState);

    lagAfter(3 * HOUR_MILLIS, 15_000, clock -> clock.minusMillis(15 * MINUTE_MILLIS));

    assertTrue(lagMax <= 30 * MINUTE_MILLIS, lagMax + " ms");
  }

  @Test
  void aReaderThatNeverEndsHoldsADay() {
    long lag = lagAfter(30 * HOUR_MILLIS, 15_000, _ -> START);
    assertTrue(lag < 25 * HOUR_MILLIS, lag + " ms");
  }

  @Test
  void aLeaderThatWasPausedWaitsForReadersAndThenCollectsAgain() {
    long paused = 3 * MINUTE_MILLIS;
    lagAfter(paused, 1_000, _ -> START);
    long resumed = paused + 40_000;
    for (long passed = resumed; passed <= resumed + 40_000; passed += 10_000) {
      Timestamp clock = START.plusMillis(passed);
      Now now = new Now(1_000 * passed, 1_000 * clock.millis());
      apply(horizon.collect(Timestamp.ZERO, new TreeMap<>(), clock, now));
      horizon.applied(now);
      assertEquals(passed > resumed + 30_000, shardState.horizon().isAfter(START));
    }
  }

  /// Writes a key at each step while a reader retains the timestamp that `read` returns. Returns
  /// the horizon's final lag.
  private long lagAfter(long millis, long stepMillis, UnaryOperator<Timestamp> read) {
    for (long passed = stepMillis; passed <= millis; passed += stepMillis) {
      Timestamp clock = START.plusMillis(passed);
      Now now = new Now(1_000 * passed, 1_000 * clock.millis());
      var row = new Command.Import.Row(Key.utf8("k"), clock, Optional.empty());
      apply(new Command.Import(List.of(row), Timestamp.ZERO));
      horizon.applied(now);
      horizon.keep(read.apply(clock), now);
      apply(horizon.collect(Timestamp.ZERO, new TreeMap<>(), clock, now));
      Timestamp owed =
          Timestamp.max(read.apply(clock), clock.minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX));
      assertFalse(shardState.horizon().isAfter(owed));
      lagMax =
          Math.max(lagMax, clock.millis() - Timestamp.max(START, shardState.horizon()).millis());
    }
    return START.millis() + millis - shardState.horizon().millis();
  }

  private void apply(Command command) {
    shardState.apply(new LogEntry(shardState.slot() + 1, Ballot.ZERO, command));
  }
}
