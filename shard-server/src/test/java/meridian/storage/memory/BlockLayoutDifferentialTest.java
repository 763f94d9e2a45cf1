package meridian.storage.memory;

import static meridian.storage.memory.BlockSamples.DISSOLVED;
import static meridian.storage.memory.BlockSamples.MAP;
import static meridian.storage.memory.BlockSamples.OTHER;
import static meridian.storage.memory.BlockSamples.SHARD;
import static meridian.storage.memory.BlockSamples.flush;
import static meridian.storage.memory.BlockSamples.outcome;
import static meridian.storage.memory.BlockSamples.outcomes;
import static meridian.storage.memory.BlockSamples.row;
import static meridian.storage.memory.BlockSamples.rows;
import static meridian.storage.memory.BlockSamples.tables;
import static meridian.storage.memory.BlockSamples.version;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.Samples;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateModel;
import meridian.storage.StateStore;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.cells.CellStateStore;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Gives two stores the same flushes. One keeps the released layout, and one switches to blocks.
class BlockLayoutDifferentialTest {
  private static final int STEPS = 50;

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final StateStore plain = new MemoryDisk(new WireRecordFormat()).openState();
  private StateStore blocks = disk.openState();
  private final Random random = new Random();
  private final List<Key> keys = new ArrayList<>();
  private long slot = 1;
  private long horizon;
  private long resolved;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("blocks.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void bothLayoutsAnswerAlike(long seed) {
    random.setSeed(seed);
    for (int i = 0; i < 12; i++) {
      keys.add(i % 3 == 0 ? Samples.key(random) : Key.utf8("k" + i));
    }
    int switchAt = random.nextInt(STEPS / 2);
    for (int step = 0; step < STEPS; step++) {
      horizon = Math.min(slot, horizon + (seed % 3 == 0 ? 0 : random.nextInt(20)));
      resolved += random.nextInt(20);
      flushBoth(random.nextInt(8) == 0 ? olderVersions() : newVersions(), step >= switchAt);
      disk.crash();
      blocks = disk.openState();
      compareVersions();
      compareOutcomes();
      assertEquals(digest(plain), digest(blocks));
    }
    horizon = slot;
    flushBoth(List.of(), true);
    assertEquals(rows(plain), rows(blocks));
    while (blocks.tables(SHARD).isPresent()) {
      blocks.flush(StateFlush.erasure(SHARD));
    }
    assertEquals(0, disk.state().names().size());
  }

  private Key key() {
    return keys.get(random.nextInt(1 + random.nextInt(keys.size())));
  }

  private List<SnapshotRow> newVersions() {
    Map<Key, List<Version>> written = new TreeMap<>();
    for (int i = random.nextInt(30); i > 0; i--) {
      byte[] bytes = new byte[random.nextInt(random.nextInt(30) == 0 ? 5_000 : 200)];
      random.nextBytes(bytes);
      Optional<Value> value = Optional.of(Value.wrap(bytes)).filter(_ -> random.nextInt(5) > 0);
      Timestamp ts = version(++slot).ts();
      Lifetime lifetime =
          random.nextInt(5) == 0
              ? Lifetime.of(Duration.ofHours(1)).committedAt(ts)
              : Lifetime.none();
      written
          .computeIfAbsent(key(), _ -> new ArrayList<>())
          .addFirst(new Version(ts, slot, value, lifetime));
    }
    return written.entrySet().stream().map(e -> new SnapshotRow(e.getKey(), e.getValue())).toList();
  }

  /// Returns older versions, as a state transfer delivers them: between stored versions, or with
  /// the timestamp of one.
  private List<SnapshotRow> olderVersions() {
    long older = random.nextLong(horizon, ++slot) + 1;
    return List.of(row(key(), older, Math.min(slot, older + 3)));
  }

  private void flushBoth(List<SnapshotRow> rows, boolean inBlocks) {
    List<TxnRecord> ended = new ArrayList<>();
    for (int i = random.nextInt(30); i > 0; i--) {
      long begin = random.nextInt(10) == 0 ? random.nextLong(slot) : slot + random.nextInt(30);
      ended.add(outcome(begin, slot, SHARD, random.nextInt(9) == 0 ? OTHER : DISSOLVED));
    }
    ShardMetadata tables =
        tables(slot, horizon, horizon, resolved)
            .withWholeFrom(random.nextInt(9) == 0 ? slot + 1 : 0);
    var flush = new StateFlush(SHARD, rows, ended, List.of(txn()), tables);
    plain.flush(flush);
    blocks.flush(inBlocks ? flush.inBlocks(Optional.of(MAP)) : flush);
    if (inBlocks) {
      List<TxnId> settled =
          outcomes(plain).stream().filter(this::isSettled).map(TxnRecord::txn).toList();
      plain.flush(new StateFlush(SHARD, List.of(), List.of(), settled, tables));
    }
  }

  private TxnId txn() {
    return outcome(random.nextLong(slot + 40), 1).txn();
  }

  private boolean isSettled(TxnRecord outcome) {
    long begin = outcome.txn().begin().packed();
    return begin <= horizon && (begin <= resolved || !outcome.participants().contains(OTHER));
  }

  private void compareOutcomes() {
    assertEquals(outcomes(plain), outcomes(blocks));
    assertEquals(plain.newestOutcome(SHARD), blocks.newestOutcome(SHARD));
    for (int i = 0; i < 10; i++) {
      TxnId txn = txn();
      assertEquals(plain.outcome(SHARD, txn), blocks.outcome(SHARD, txn));
      assertEquals(
          plain.outcomesAfter(SHARD, Optional.of(txn), 5, 40L * i),
          blocks.outcomesAfter(SHARD, Optional.of(txn), 5, 40L * i));
    }
  }

  /// Blocks keep dead versions for longer, so only reads after the horizon must agree.
  private void compareVersions() {
    assertEquals(live(rows(plain)), live(rows(blocks)));
    assertEquals(rows(blocks).reversed(), blocks.rows(SHARD, KeyRange.ALL, true, keys.size()));
    assertEquals(liveBytes(plain), liveBytes(blocks));
    for (int i = 0; i < 6; i++) {
      Key key = key();
      KeyRange range = KeyRange.from(key);
      Timestamp at = new Timestamp(5 * random.nextLong(2 * horizon + 1, 2 * slot + 3));
      assertEquals(
          plain.version(SHARD, key, at).filter(this::isLive),
          blocks.version(SHARD, key, at).filter(this::isLive));
      assertEquals(plain.oldestSince(SHARD, key, at), blocks.oldestSince(SHARD, key, at));
      Timestamp next = at;
      for (Version version : blocks.versionsSince(SHARD, key, at, 20)) {
        assertEquals(plain.oldestSince(SHARD, key, next), Optional.of(version));
        next = version.ts().next();
      }
      assertEquals(
          live(plain.page(SHARD, range, i % 2 == 0, at, 5, Long.MAX_VALUE).rows()),
          live(blocks.page(SHARD, range, i % 2 == 0, at, 5, Long.MAX_VALUE).rows()));
      if (horizon == 0) {
        int bytes = random.nextInt(1, 9_000);
        assertEquals(plain.piece(SHARD, range, at, bytes), blocks.piece(SHARD, range, at, bytes));
        assertEquals(
            plain.intactVersions(SHARD, key, bytes), blocks.intactVersions(SHARD, key, bytes));
      }
    }
  }

  private long digest(StateStore store) {
    ShardMetadata tables = store.tables(SHARD).orElseThrow();
    return new ShardState(SHARD, new VersionStore(SHARD, store), tables)
        .digest(version(horizon).ts());
  }

  private boolean isLive(Version version) {
    return version.value().isPresent() || version.slot() > horizon;
  }

  private List<SnapshotRow> live(List<SnapshotRow> rows) {
    return rows.stream().map(row -> StateModel.collected(row, horizon)).toList();
  }

  private static long liveBytes(StateStore store) {
    return ((CellStateStore) store).storedBytes().live(SHARD, KeyRange.ALL, () -> true).bytes();
  }
}
