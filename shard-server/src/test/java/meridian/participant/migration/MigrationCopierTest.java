package meridian.participant.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Command.Import.Row;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.RacingFlush;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.validation.LogTail;
import meridian.validation.ScanBudget;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Test;

/// Tests that a copy revives no deleted value. The horizon is frozen during the copy, but flushes
/// keep dropping the versions behind it (rule H3).
class MigrationCopierTest {
  private static final ShardId SHARD = new ShardId(1);

  @Test
  void aFlushThatCollectsADeletionDuringTheCopyDoesNotBringItsValueBack() {
    List<Row> live = List.of(row("kept", 10, "old"), row("rewritten", 30, "new"));
    for (int reads = 0; reads < 12; reads++) {
      StateStore store = new MemoryDisk(new WireRecordFormat()).collectingEagerly().openState();
      RacingFlush racing = new RacingFlush(store);
      VersionStore versions = new VersionStore(SHARD, racing.reader());
      ShardState shardState = new ShardState(SHARD, versions, ShardMetadata.empty());
      write(shardState, row("deleted", 10, "old"), live.getFirst(), row("rewritten", 10, "old"));
      write(shardState, deletion("deleted", 20), deletion("rewritten", 20));
      // Only a run that is wholly behind the horizon is collected.
      store.flush(versions.flush(shardState.tables()));
      versions.flushed();
      write(shardState, live.getLast());
      apply(shardState, new Command.Collect(Timestamp.ZERO, new TreeMap<>(), 2, new Timestamp(20)));

      racing.endAfter(reads, versions.flush(shardState.tables()));
      assertEquals(
          live, new MigrationCopier(shardState, KeyRange.ALL).next().rows(), reads + " reads");
    }
  }

  /// H21: leaders change at random, while commits arrive out of the order of their timestamps.
  @Test
  void aResumedCopyDeliversEveryVersionInOrder() {
    var limits = WorkLimits.DEFAULT;
    for (int seed = 0; seed < 40; seed++) {
      var random = new Random(seed);
      var versions = new VersionStore(SHARD, new MemoryDisk(new WireRecordFormat()).openState());
      var state = new ShardState(SHARD, versions, ShardMetadata.empty());
      Map<Key, List<Timestamp>> source = new TreeMap<>();
      Map<Key, List<Timestamp>> target = new TreeMap<>();
      Value large = Value.wrap(new byte[300_000]);
      Optional<MigrationCopier> copy = Optional.empty();
      long closed = 0;
      for (int step = 0; step < 70 || !copy.orElseThrow().isDone(); step++) {
        if (step == 30 || (step > 30 && step < 70 && random.nextInt(6) == 0)) {
          copy =
              Optional.of(
                  new MigrationCopier(
                      state, KeyRange.ALL, copy.map(old -> old.checkpoint(0)), limits));
        } else if (step < 30 || (step < 70 && random.nextBoolean())) {
          Key key = Key.utf8("k" + random.nextInt(9));
          List<Timestamp> history = source.computeIfAbsent(key, _ -> new ArrayList<>());
          long floor = Math.max(closed, history.isEmpty() ? 0 : history.getLast().packed());
          var ts = new Timestamp(floor + 1 + random.nextInt(9));
          history.add(ts);
          write(state, new Row(key, ts, Optional.of(large)));
          TxnPart part =
              TxnPart.of(
                  new TxnId(ts, 1, step, 0),
                  SHARD,
                  ts,
                  ts,
                  NodeId.NONE,
                  List.of(SHARD),
                  List.of(),
                  List.of(new Write.Put(key, large)));
          copy.ifPresent(running -> running.written(part, ts));
          closed += random.nextInt(4);
          apply(state, new Command.ClosedTimestamp(new Timestamp(closed)));
        } else {
          for (Row row : copy.orElseThrow().next().rows()) {
            List<Timestamp> history = target.computeIfAbsent(row.key(), _ -> new ArrayList<>());
            if (history.isEmpty() || row.ts().isAfter(history.getLast())) {
              history.add(row.ts());
            }
          }
        }
      }
      assertEquals(source, target, "seed " + seed);
    }
  }

  /// S12: the target validates unapplied copies in bounded steps too, so that one commit cannot
  /// stall the node.
  @Test
  void aValidationVisitsUnappliedCopiesWithinItsBudget() {
    var versions = new VersionStore(SHARD, new MemoryDisk(new WireRecordFormat()).openState());
    var shardState = new ShardState(SHARD, versions, ShardMetadata.empty());
    List<Row> rows = IntStream.range(100, 200).mapToObj(i -> row("k" + i, 10, "v")).toList();
    write(shardState, rows.subList(0, 35).toArray(Row[]::new));
    var tail = new LogTail(shardState);
    tail.appended(
        new LogEntry(2, Ballot.ZERO, new Command.Import(rows.subList(35, 100), Timestamp.ZERO)));
    List<Key> visited = new ArrayList<>();
    for (Optional<Key> next = Optional.of(Key.EMPTY); next.isPresent(); ) {
      int before = visited.size();
      next = tail.scan(KeyRange.from(next.get()), new ScanBudget(10), (key, _) -> visited.add(key));
      assertTrue(visited.size() - before <= 20);
    }
    assertEquals(rows.stream().map(Row::key).toList(), visited);
  }

  private static Row row(String key, long ts, String value) {
    return new Row(Key.utf8(key), new Timestamp(ts), Optional.of(Value.utf8(value)));
  }

  private static Row deletion(String key, long ts) {
    return new Row(Key.utf8(key), new Timestamp(ts), Optional.empty());
  }

  private static void write(ShardState shardState, Row... rows) {
    apply(shardState, new Command.Import(List.of(rows), Timestamp.ZERO));
  }

  private static void apply(ShardState shardState, Command command) {
    shardState.apply(new LogEntry(shardState.slot() + 1, Ballot.ZERO, command));
  }

  /// Sequential reads copy most of a load. They must not pass over a key that needs more.
  @Test
  void aCopyOfBulkDataHasEveryVersionOnce() {
    var random = new Random(1);
    for (int round = 0; round < 6; round++) {
      StateStore store = new MemoryDisk(new WireRecordFormat()).openState();
      var versions = new VersionStore(SHARD, store);
      var shardState = new ShardState(SHARD, versions, ShardMetadata.empty());
      List<Row> expected = new ArrayList<>();
      IntStream.range(1_000, 5_000).forEach(i -> expected.add(row("k" + i, 10, "v".repeat(300))));
      write(shardState, expected.toArray(Row[]::new));
      // The three changes end up on disk, in the running flush and in the active memtable.
      for (int ts = 11; ts <= 13; ts++) {
        String key = "k" + random.nextInt(1_000, 5_000);
        expected.add(
            random.nextInt(3) == 0
                ? deletion(key, ts)
                : row(key, ts, "w".repeat(round % 2 * 70_000)));
        write(shardState, expected.getLast());
        if (ts == 11) {
          store.flush(versions.flush(shardState.tables()));
          versions.flushed();
        } else if (ts == 12) {
          versions.flush(shardState.tables());
        }
      }
      if (round == 0) {
        versions
            .tombstones()
            .add(new RangeTombstone(KeyRange.prefix(Key.utf8("k4900")), new Timestamp(14), 4));
        expected.add(deletion("k4900", 14));
      }
      List<Row> copied = new ArrayList<>();
      for (var copier = new MigrationCopier(shardState, KeyRange.ALL); !copier.isDone(); ) {
        copied.addAll(copier.next().rows());
      }
      expected.sort(Comparator.comparing(Row::key));
      assertIterableEquals(expected, copied);
    }
  }
}
