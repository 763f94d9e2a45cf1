package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.RowSpan;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.StateReader;
import meridian.storage.StateStoreContract;
import meridian.storage.StoredRows;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rules M27 and M28: a damaged table gives the right answer or none.
class TableDamageTest {
  private static final ShardId SHARD = Samples.shard(1);
  private static final int KEYS = 120;

  private final MemoryDisk intact = new MemoryDisk(new WireRecordFormat());
  private final TableStore reference;
  private long slot;

  TableDamageTest() {
    intact.configure(new TableOptions(200, 4_000, 1.0 / 3), () -> false);
    reference = intact.openState();
    var random = new Random(1);
    for (int flush = 0; flush < 14; flush++) {
      reference.flush(writes(random, flush == 0 ? KEYS : 20));
    }
  }

  private static Key key(int number) {
    return Key.utf8("key%03d".formatted(number));
  }

  private StateFlush writes(Random random, int count) {
    slot++;
    List<SnapshotRow> rows = new ArrayList<>();
    for (int number : random.ints(0, KEYS).distinct().limit(count).toArray()) {
      Optional<Value> value =
          Optional.of(Value.number(random.nextLong())).filter(_ -> random.nextInt(5) > 0);
      rows.add(
          new SnapshotRow(key(number), List.of(new Version(new Timestamp(slot), slot, value))));
    }
    var outcome = Samples.outcome(new TxnId(new Timestamp(slot), 1, slot, 0), random);
    return new StateFlush(SHARD, rows, List.of(outcome), List.of(), Samples.tables(slot, 0));
  }

  @Test
  void noFaultGivesAWrongAnswer() {
    trials(30);
  }

  @Test
  @Tag("extended")
  void noneOfAThousandFaultsGivesAWrongAnswer() {
    trials(1_000);
  }

  /// Rule M35.
  @Test
  void aTransientReadErrorIsNotDamage() {
    MemoryDisk disk = intact.copy();
    TableStore store = disk.openState();
    disk.failNextReads(4);
    assertEquals(List.of(), compare(store));
    disk.failNextReads(4);
    assertEquals(Optional.empty(), store.newScrub().step(Long.MAX_VALUE, _ -> {}));
  }

  /// Rule M27. Each step begins within blocks that the previous one has verified.
  @Test
  void aScrubInTheSmallestStepsEndsAndFindsWhatOneStepFinds() {
    for (int seed = 0; seed < 30; seed++) {
      MemoryDisk disk = intact.copy();
      assertTrue(disk.damage(MemoryDisk.Fault.FLIPPED_BIT, new SplittableRandom(seed)));
      TableStore store = disk.openState();
      assertEquals(findsDamage(store, Long.MAX_VALUE), findsDamage(store, 1), "seed " + seed);
    }
    assertFalse(findsDamage(reference, 1));
  }

  private static boolean findsDamage(TableStore store, long stepBytes) {
    Scrub scrub = store.newScrub();
    for (int step = 0; step < 10_000; step++) {
      boolean hasFound = scrub.step(stepBytes, _ -> {}).isPresent();
      if (hasFound || scrub.isBetweenPasses()) {
        return hasFound;
      }
    }
    throw new AssertionError("the scrub does not advance");
  }

  private void trials(int count) {
    int refused = 0;
    for (int seed = 0; seed < count; seed++) {
      MemoryDisk disk = intact.copy();
      assertTrue(
          disk.damage(
              List.of(MemoryDisk.Fault.values()).get(seed % MemoryDisk.Fault.values().length),
              new SplittableRandom(seed)));
      TableStore store = disk.openState();
      List<CorruptRecord> met = compare(store);
      refused += met.isEmpty() ? 0 : 1;
      List<CorruptRecord> scrubbed = store.damage(SHARD);
      assertTrue(met.isEmpty() || !scrubbed.isEmpty(), "the scrub misses damage with seed " + seed);
      var _ = compare(store);
      scrubbed.forEach(damage -> store.flush(copyOf(damage.extent())));
      assertEquals(List.of(), compare(store), "seed " + seed);
      assertEquals(List.of(), disk.findDamage(), "seed " + seed);
    }
    assertTrue(refused > count / 2, refused + " faults were met");
  }

  /// Returns the flush that repairs an extent from the intact store.
  private StateFlush copyOf(StateExtent extent) {
    List<SnapshotRow> rows =
        extent instanceof StateExtent.Versions(RowSpan span)
            ? StoredRows.of(reference, SHARD, span.keys(), false, KEYS)
            : List.of();
    List<TxnRecord> outcomes =
        extent instanceof StateExtent.Outcomes(var after, var through)
            ? reference.outcomesAfter(SHARD, after, 99, Long.MAX_VALUE).stream()
                .filter(
                    outcome -> through.filter(last -> last.compareTo(outcome.txn()) < 0).isEmpty())
                .toList()
            : List.of();
    return new StateFlush(SHARD, rows, outcomes, List.of(), Samples.tables(slot, 0))
        .replacing(extent);
  }

  /// Checks every answer that the store gives, and returns its refusals.
  private List<CorruptRecord> compare(StateReader store) {
    List<Function<StateReader, Object>> reads = new ArrayList<>();
    for (int number = 0; number < KEYS; number++) {
      Key key = key(number);
      reads.add(any -> any.version(SHARD, key, new Timestamp(key.hashCode() & 15)));
      reads.add(any -> any.page(SHARD, KeyRange.from(key), false, Timestamp.MAX, 1, 1).rows());
      reads.add(
          any -> any.page(SHARD, KeyRange.of(Key.EMPTY, key), true, Timestamp.MAX, 1, 1).rows());
    }
    reads.add(any -> StoredRows.of(any, SHARD, KeyRange.ALL, false, KEYS));
    for (long txn = 1; txn <= slot; txn++) {
      var id = new TxnId(new Timestamp(txn), 1, txn, 0);
      reads.add(any -> any.outcome(SHARD, id));
      reads.add(any -> any.outcomesAfter(SHARD, Optional.of(id), 1, 1));
    }
    List<CorruptRecord> refusals = new ArrayList<>();
    for (var read : reads) {
      try {
        Object answer = read.apply(store);
        assertEquals(read.apply(reference), answer);
      } catch (CorruptRecord refused) {
        refusals.add(refused);
      }
    }
    return refusals;
  }

  /// A sole replica is never repaired.
  @Test
  void mergesPassOverDamageAndKeepTheDeletionsThatItMayHide() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    TableStore store = disk.openState();
    StateStoreContract.flush(store, 1, 0, key(1), Optional.of(Value.number(1)));
    assertTrue(disk.corruptVersion(SHARD, key(1), new Random(1)));
    StateStoreContract.flush(store, 2, 0, key(1), Optional.empty());
    for (int next = 3; next < 60; next++) {
      StateStoreContract.flush(store, next, next, key(2), Optional.of(Value.number(next)));
    }

    assertTrue(store.usage().runsMax() < 4, store.usage()::toString);
    assertEquals(1, store.usage().damagedRanges());
    assertEquals(2, store.version(SHARD, key(1), Timestamp.MAX).orElseThrow().slot());
    assertEquals(59, store.version(SHARD, key(2), Timestamp.MAX).orElseThrow().slot());
    CorruptRecord refusal =
        assertThrows(CorruptRecord.class, () -> store.version(SHARD, key(1), new Timestamp(1)));
    assertTrue(refusal.getMessage().contains("key001"), refusal.getMessage());
  }

  /// A peer's intact copy may have a value that was deleted later, whichever table had it here.
  @Test
  void aGapKeepsTheDeletionsOfAllItsKeys() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(new TableOptions(4_096, 1 << 20, Double.MIN_VALUE), () -> false);
    TableStore store = disk.openState();
    var version = List.of(new Version(new Timestamp(1), 1, Optional.of(Value.number(1))));
    var rows = List.of(new SnapshotRow(key(1), version), new SnapshotRow(key(3), version));
    store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(1, 0)));
    StateStoreContract.flush(store, 2, 0, key(2), Optional.of(Value.number(2)));
    assertTrue(disk.corruptVersion(SHARD, key(1), new Random(1)));
    var declaration = new StateFlush.Effect.DeclaresGaps(new StateExtent.Versions(RowSpan.ALL));
    store.flush(
        StateFlush.of(
            SHARD, Samples.tables(2, 0).toBuilder().ctsMax(new Timestamp(3)).build(), declaration));
    StateStoreContract.flush(store, 4, 0, key(2), Optional.empty());
    for (int next = 5; next < 60; next++) {
      StateStoreContract.flush(store, next, next, key(9), Optional.of(Value.number(next)));
    }

    TableStore reopened = disk.openState();
    assertEquals(2, reopened.gaps(SHARD).getFirst().bound().slot());
    assertEquals(
        Optional.of(4L),
        reopened.ignoringGaps().version(SHARD, key(2), Timestamp.MAX).map(Version::slot));
  }

  @Test
  void aDeclarationIncludesOverlappingDamageAndAllThatOverlapsNoEarlierGap() {
    TableStore store = new MemoryDisk(new WireRecordFormat()).openState();
    List.of(6, 20).forEach(key -> store.markDamaged(SHARD, extent(key, key + 1)));
    store.flush(
        StateFlush.of(
            SHARD, Samples.tables(1, 0), new StateFlush.Effect.DeclaresGaps(extent(6, 7))));
    for (int first : List.of(0, 2, 4, 4, 8, 17, 19)) {
      store.markDamaged(SHARD, extent(first, first + 3));
    }
    var declaration = new StateFlush.Effect.DeclaresGaps(extent(0, 1));
    store.flush(StateFlush.of(SHARD, Samples.tables(2, 0), declaration));
    assertEquals(
        List.of(
            extent(6, 7), extent(20, 21), extent(0, 3), extent(2, 5), extent(4, 7), extent(8, 11)),
        store.gaps(SHARD).stream().map(StateGap::extent).toList());
  }

  /// Rule M37.
  @Test
  void adjacentDamagedBlocksAreOneExtent() {
    MemoryDisk disk = diskWithDamagedKeys();
    TableStore store = disk.openState();
    assertEquals(
        List.of(extent(11, 19), extent(31, 32)),
        store.damage(SHARD).stream().map(CorruptRecord::extent).toList());
    assertEquals(
        extent(11, 19),
        assertThrows(CorruptRecord.class, () -> store.version(SHARD, key(15), Timestamp.MAX))
            .extent());
    assertTrue(store.version(SHARD, key(19), Timestamp.MAX).isPresent());
  }

  @Test
  void oneDeclarationFindsAllExtentsBeforeTheScrubDoes() {
    TableStore store = diskWithDamagedKeys().openState();
    var declaration = new StateFlush.Effect.DeclaresGaps(new StateExtent.Versions(RowSpan.ALL));
    store.flush(StateFlush.of(SHARD, Samples.tables(1, 0), declaration));
    assertEquals(
        List.of(extent(11, 19), extent(31, 32)),
        store.gaps(SHARD).stream().map(StateGap::extent).toList());
  }

  private static MemoryDisk diskWithDamagedKeys() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    disk.openState().flush(versions(1, 1, Optional.of(Value.EMPTY)));
    for (int number : List.of(11, 12, 13, 14, 15, 16, 17, 18, 31)) {
      assertTrue(disk.corruptVersion(SHARD, key(number), new Random(1)));
    }
    return disk;
  }

  private static StateExtent extent(int from, int to) {
    return new StateExtent.Versions(RowSpan.of(KeyRange.of(key(from), key(to))));
  }

  /// Rule M34.
  @Test
  void deletionsFreeACompletelyFullDisk() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(new TableOptions(4_096, 64_000, 1.0 / 3), () -> false);
    TableStore store = disk.openState();
    store.flush(versions(1, 1, Optional.of(Value.wrap(new byte[500]))));
    disk.fillUp();

    StateFlush deletions = versions(2, 2, Optional.empty());
    assertThrows(LogStore.NoSpace.class, () -> store.flush(deletions));
    store.flush(deletions);
    for (int next = 3; next < 6; next++) {
      store.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), Samples.tables(next, 2)));
    }

    assertEquals(KEYS / 2, StoredRows.of(store, SHARD, KeyRange.ALL, false, KEYS).size());
    assertTrue(disk.freeBytes() > KEYS / 2 * 500, disk.freeBytes() + " bytes are free");
  }

  /// The runs overlap, so their merge uses up the reserve before it can delete a file.
  @Test
  void aMergeThatLacksSpaceDoesNotDelayTheCollectionOfLaterDeletions() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(new TableOptions(4_096, 32_000, 1.0 / 3), () -> false);
    TableStore store = disk.openState();
    for (int run = 0; run < 3; run++) {
      store.flush(versions(run + 1, run, 3, Optional.of(Value.wrap(new byte[750]))));
    }
    disk.fillUp();
    for (int next = 4; next < 7; next++) {
      store.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), Samples.tables(next, 3)));
    }
    store.flush(versions(7, 1, Optional.empty()));
    for (int next = 8; next < 11; next++) {
      store.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), Samples.tables(next, 7)));
    }
    assertEquals(0, store.usage().runsMax());
  }

  /// The reserve grows only every few seconds, and only while twice the difference is free.
  @Test
  void aReserveBelowItsFullSizeStillLetsDeletionsThrough() {
    MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    disk.configure(new TableOptions(4_096, 24_000, 1.0 / 3), () -> false);
    disk.openState().flush(versions(1, 1, Optional.of(Value.wrap(new byte[500]))));
    disk.fillUp();
    disk.configure(new TableOptions(4_096, 64_000, 1.0 / 3), () -> false);
    TableStore store = disk.openState();
    StateFlush deletions = versions(2, 2, Optional.empty());
    assertThrows(LogStore.NoSpace.class, () -> store.flush(deletions));
    long released = disk.freeBytes();
    assertThrows(
        LogStore.NoSpace.class,
        () -> store.flush(versions(2, 1, Optional.of(Value.wrap(new byte[500])))));
    assertEquals(released, disk.freeBytes());
    store.flush(deletions);
  }

  private static StateFlush versions(long slot, int keyStep, Optional<Value> value) {
    return versions(slot, 0, keyStep, value);
  }

  private static StateFlush versions(long slot, int firstKey, int keyStep, Optional<Value> value) {
    List<SnapshotRow> rows = new ArrayList<>();
    for (int number = firstKey; number < KEYS; number += keyStep) {
      rows.add(
          new SnapshotRow(key(number), List.of(new Version(new Timestamp(slot), slot, value))));
    }
    return new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(slot, 0));
  }

  @Test
  void aFailedSyncOfAFlushOrAMergeLosesNothing() {
    MemoryDisk disk = intact.copy();
    TableStore store = disk.openState();
    var random = new Random(2);
    for (int round = 0; round < 12; round++) {
      StateFlush flush = writes(random, 20);
      disk.setFull(true);
      assertThrows(LogStore.NoSpace.class, () -> store.flush(flush));
      disk.setFull(false);
      store.flush(flush);
      reference.flush(flush);
    }
    assertEquals(List.of(), compare(disk.openState()));
  }

  /// Checksums do not protect against a forged file, so the parser must check everything itself.
  @Test
  void aMalformedBlockIsRefusedOrReadWithinItsBounds() {
    var builder = new BlockBuilder();
    for (int number = 0; number < 5; number++) {
      builder.add(Row.of(key(number), number, number, Row.VALUE, new byte[number]));
    }
    ByteBuffer encoded = builder.finish();
    byte[] valid = new byte[encoded.limit() - 1];
    encoded.get(1, valid);
    var random = new Random(1);
    int accepted = 0;
    for (int trial = 0; trial < 20_000; trial++) {
      byte[] bytes =
          Arrays.copyOf(
              valid, random.nextInt(9) > 0 ? valid.length : random.nextInt(valid.length + 9));
      for (int changes = random.nextInt(1, 4); changes > 0 && bytes.length > 0; changes--) {
        bytes[random.nextInt(bytes.length)] =
            (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(-1, 2) * 127);
      }
      Block block;
      try {
        block = new Block(bytes);
      } catch (IllegalArgumentException malformed) {
        continue;
      }
      accepted++;
      for (int row = 0; row < block.size(); row++) {
        assertEquals(row, block.countBefore(block.row(row).position(), false), "trial " + trial);
        assertEquals(block.payload(row).remaining(), block.row(row).payload().length);
      }
    }
    assertTrue(accepted > 1_000 && accepted < 19_000, accepted + " were accepted");
  }
}
