package meridian.storage.memory;

import static meridian.storage.memory.TimedTableStore.RETENTION_SECONDS;
import static meridian.storage.memory.TimedTableStore.SHARD;
import static meridian.storage.memory.TimedTableStore.TICK_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.entry.Command;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule M36: five minutes after the retention has passed, a shard takes at most 1.3 times the size
/// of its live rows, plus 64 KiB.
class SpaceBoundTest {
  private static final int BOUND_SECONDS = RETENTION_SECONDS + 300;

  /// Tables that the tests' amounts of data fill, so that merges move slices and take several
  /// steps.
  private static final TableOptions SMALL_TABLES = new TableOptions(4_096, 256 << 10, 1.0 / 3);

  private TimedTableStore shard = new TimedTableStore(TableOptions.DEFAULT);

  @Test
  void deletedValuesAreFreedBesideSmallWrites() {
    putAll("large", 100, 20_000);
    shard.idle(20);
    IntStream.range(0, 100).forEach(i -> shard.delete(name("large", i)));
    shard.run(BOUND_SECONDS + TICK_SECONDS, () -> shard.put("heartbeat", 10));
    assertBound("");
  }

  @Test
  void largeValuesAreFreedAmongManySmallKeys() {
    putAll("large", 20, 100_000);
    putAll("small", 2_000, 100);
    shard.idle(140);
    IntStream.range(0, 20).forEach(i -> shard.delete(name("large", i)));
    shard.idle(BOUND_SECONDS + TICK_SECONDS);
    assertBound("");
  }

  @Test
  void valuesThatHaveShrunkAreFreed() {
    putAll("large", 100, 20_000);
    shard.idle(140);
    putAll("large", 30, 1);
    shard.idle(BOUND_SECONDS + TICK_SECONDS);
    assertBound("");
    shard.assertThatNothingIsLost();
  }

  @Test
  void theRowsThatASplitLeavesInAFileAreFreedOnceNoShardListsThem() {
    shard = new TimedTableStore(SMALL_TABLES);
    putAll("key", 100, 10_000);
    shard.idle(TICK_SECONDS);
    ShardId target = Samples.shard(2);
    split(KeyRange.from(Key.utf8(name("key", 50))), target);
    long written = shard.writtenBytes;
    shard.idle(BOUND_SECONDS);
    assertEquals(written, shard.writtenBytes);

    shard.store.flush(StateFlush.erasure(target));
    shard.idle(BOUND_SECONDS);
    assertTrue(shard.diskBytes() < 520_000, shard.diskBytes() + " bytes");
  }

  private void split(KeyRange moved, ShardId target) {
    TableStore store = shard.store;
    ShardMetadata source = store.tables(SHARD).orElseThrow();
    var seal = new Command.Seal(1, target, 0, moved);
    var parcel =
        new Parcel(
            seal, source.slot(), new Timestamp(source.slot()), Timestamp.ZERO, false, List.of());
    var map = new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 1, List.of())));
    store.flush(StateFlush.of(SHARD, source, new StateFlush.Effect.Seals(parcel, List.of())));
    store.flush(
        StateFlush.of(target, ShardMetadata.empty(), new StateFlush.Effect.Attaches(parcel, 1)));
    store.flush(StateFlush.of(SHARD, source, new StateFlush.Effect.Settles(map, List.of(moved))));
  }

  @Test
  void anIdleShardIsNeitherReadNorWritten() {
    putAll("key", 1_000, 1_000);
    shard.idle(20);
    putAll("key", 50, 1);
    shard.idle(BOUND_SECONDS);
    List<Long> before = List.of(shard.readBytes, shard.writtenBytes);
    shard.idle(3_600);
    assertEquals(before, List.of(shard.readBytes, shard.writtenBytes));
  }

  @Test
  void smallWritesDoNotMakeSurveysRereadLargeValues() {
    putAll("large", 40, 100_000);
    shard.idle(BOUND_SECONDS);
    long read = shard.readBytes;
    long written = shard.writtenBytes;
    shard.run(600, () -> shard.put("heartbeat", 10));
    assertTrue(shard.readBytes - read < 400_000, shard.readBytes - read + " bytes were read");
    assertTrue(shard.writtenBytes - written < 100_000, shard.writtenBytes - written + " written");
  }

  @Test
  void aRequestedCompactionFreesEvenLittleGarbageInItsRange() {
    putAll("a", 100, 10_000);
    putAll("b", 100, 10_000);
    shard.idle(20);
    putAll("a", 5, 1);
    putAll("b", 5, 1);
    shard.idle(BOUND_SECONDS);
    long before = shard.store.uncompressedBytes();

    shard.store.compact(KeyRange.of(Key.utf8("a"), Key.utf8("b")));
    assertEquals(1, shard.store.compactions().running());
    shard.merge();

    assertEquals(new TableStore.Compactions(0, 0), shard.store.compactions());
    long freed = before - shard.store.uncompressedBytes();
    assertTrue(freed > 39_000 && freed < 61_000, freed + " bytes were freed");
    shard.assertThatNothingIsLost();
  }

  @Test
  @Tag("slow")
  void theBoundHoldsAtAllTimesUnderRandomWorkloads() {
    long userBytes = 0;
    long writtenBytes = 0;
    for (int seed = 1; seed <= Integer.getInteger("meridian.space.seeds", 24); seed++) {
      shard = new TimedTableStore(seed % 2 == 0 ? TableOptions.DEFAULT : SMALL_TABLES);
      runRandomWorkload(new SplittableRandom(seed), "seed " + seed + ": ");
      userBytes += shard.userBytes;
      writtenBytes += shard.writtenBytes;
    }
    assertTrue(writtenBytes < 5 * userBytes, writtenBytes + " bytes written for " + userBytes);
  }

  /// Alternates bulk changes of three families of keys with periods of lighter writes.
  private void runRandomWorkload(SplittableRandom random, String where) {
    int[] sizes = {
      random.nextInt(1, 200), random.nextInt(500, 8_000), random.nextInt(20_000, 200_000)
    };
    int[] counts = {random.nextInt(500, 5_000), random.nextInt(50, 500), random.nextInt(5, 40)};
    boolean isInterleaved = random.nextBoolean();
    for (int phase = 0; phase < 10; phase++) {
      int family = phase < 3 ? phase : random.nextInt(3);
      int change = phase < 3 ? 0 : random.nextInt(3);
      int stride = phase < 3 ? 1 : random.nextInt(1, 5);
      int first = phase < 3 || random.nextBoolean() ? 0 : random.nextInt(counts[family]);
      for (int i = first; i < counts[family]; i += stride) {
        String key = isInterleaved ? name("", i) + family : name("f" + family, i);
        switch (change) {
          case 0 -> shard.put(key, random.nextInt(sizes[family] / 2, sizes[family] + 1));
          case 1 -> shard.put(key, random.nextInt(10));
          default -> shard.delete(key);
        }
      }
      int writesPerTick = List.of(0, 1, 1, 30).get(random.nextInt(4));
      int hotKeys = List.of(1, 1_000).get(random.nextInt(2));
      for (int ticks = random.nextInt(1, 70); ticks > 0; ticks--) {
        for (int write = 0; write < writesPerTick; write++) {
          shard.put(name(isInterleaved ? "" : "hot", random.nextInt(hotKeys)), random.nextInt(300));
        }
        shard.idle(TICK_SECONDS);
        assertBound(where + "phase " + phase + ": ");
      }
    }
    shard.assertThatNothingIsLost();
  }

  private void assertBound(String where) {
    long live = shard.bytesLiveWithin(BOUND_SECONDS);
    long disk = shard.diskBytes();
    assertTrue(disk <= 1.3 * live + (64 << 10), where + disk + " bytes for " + live);
  }

  private void putAll(String prefix, int count, int bytes) {
    IntStream.range(0, count).forEach(i -> shard.put(name(prefix, i), bytes));
  }

  private static String name(String prefix, int number) {
    return prefix + (100_000 + number);
  }
}
