package meridian.watch.replica;

import static meridian.participant.LeaderFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule W19: a lagging index finds exactly the changes of a model, while commits arrive out of
/// timestamp order, flushes are in flight, tombstones are swept and old versions are collected.
@Tag("slow")
class ChangeJournalTest {
  private static final int SEEDS = Integer.getInteger("meridian.journal.seeds", 10);
  private static final int KEYS = 400;
  private static final KeyRange WATCHED = KeyRange.of(key(20), key(380));

  private int pagesRead;

  @Test
  void aLaggingIndexMissesNoChange() {
    IntStream.range(0, SEEDS).forEach(seed -> new Schedule(seed).run());
    assertTrue(pagesRead > 20 * SEEDS, "only " + pagesRead + " stored pages were read");
  }

  private static Key key(int number) {
    return Key.utf8(String.valueOf(1_000 + number));
  }

  private StateReader countingPages(StateStore store) {
    return (StateReader)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateReader.class},
            (_, method, arguments) -> {
              pagesRead += method.getName().equals("listedKeys") ? 1 : 0;
              return method.invoke(store, arguments);
            });
  }

  private final class Schedule {
    private final int seed;
    private final SplittableRandom random;
    private final StateStore store = new MemoryDisk(new WireRecordFormat()).openState();
    private final VersionStore versions = new VersionStore(SHARD, countingPages(store));
    private final ShardState state = new ShardState(SHARD, versions, ShardMetadata.empty());
    private final ChangeIndex index;
    private final NavigableSet<Key> present = new TreeSet<>();
    private final Map<Key, Timestamp> lastWrites = new TreeMap<>();
    private final Map<Key, RangeTombstone> hidden = new TreeMap<>();
    private final NavigableSet<ChangeCursor> expected = new TreeSet<>();
    private final List<ChangeCursor> found = new ArrayList<>();
    private final NavigableMap<Timestamp, Long> closingSlots = new TreeMap<>();
    private Optional<StateFlush> unstored = Optional.empty();

    Schedule(int seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      long bytes = 170L * random.nextInt(8, 40);
      var budget = new ChangeIndex.Budget(() -> bytes, new IndexMemory(0), 8);
      index = new ChangeIndex(WATCHED, ChangeCursor.after(Timestamp.ZERO), versions, budget);
      closingSlots.put(Timestamp.ZERO, 0L);
      versions.observe(
          (key, ts) -> {
            if (WATCHED.contains(key)) {
              index.add(key, ts);
            }
          },
          () -> true);
    }

    void run() {
      for (int step = 0; step < 2_000; step++) {
        switch (random.nextInt(20)) {
          case 0 -> deleteRange();
          case 1 -> versions.tombstones().stream().findFirst().ifPresent(this::finishSweep);
          case 2 -> closingSlots.put(state.ctsMax(), state.slot());
          case 3 -> collect();
          case 4, 5 -> continueFlush();
          // A ledger's blocks cause flushes although no entry was applied.
          case 6 -> IntStream.range(0, 5).forEach(_ -> continueFlush());
          default -> write();
        }
        if (step % 500 > 150) {
          read();
        }
      }
      closingSlots.put(state.ctsMax(), state.slot());
      for (int i = 0; i < 100_000 && !index.after().covers(state.ctsMax()); i++) {
        read();
      }
      expected.removeIf(position -> !WATCHED.contains(position.key().orElseThrow()));
      assertEquals(List.copyOf(expected), found, "seed " + seed);
    }

    private void write() {
      Key key = key(random.nextInt(KEYS));
      Optional.ofNullable(hidden.get(key)).ifPresent(one -> sweep(one, List.of(key), one.range()));
      Timestamp floor =
          Timestamp.max(closingSlots.lastKey(), lastWrites.getOrDefault(key, Timestamp.ZERO));
      var ts = new Timestamp(floor.packed() + random.nextInt(1, 20));
      if (random.nextInt(5) == 0) {
        commit(new Write.Delete(key), ts);
        present.remove(key);
      } else {
        commit(new Write.Put(key, Value.EMPTY), ts);
        present.add(key);
      }
      lastWrites.put(key, ts);
      expected.add(ChangeCursor.after(ts, key));
    }

    private void deleteRange() {
      int first = random.nextInt(KEYS);
      int end = first + random.nextInt(1, 40);
      KeyRange range = KeyRange.of(key(first), key(end));
      Timestamp ts = state.ctsMax().next();
      if (range.overlaps(WATCHED)) {
        state.extents().ofNext(range.intersect(WATCHED)).forEach(keys -> index.scanLater(keys, ts));
      }
      commit(new Write.DeleteRange(range), ts);
      for (int number = first; number < end; number++) {
        Key key = key(number);
        lastWrites.put(key, ts);
        if (present.remove(key)) {
          hidden.put(key, new RangeTombstone(range, ts, state.slot()));
          expected.add(ChangeCursor.after(ts, key));
        }
      }
    }

    private void finishSweep(RangeTombstone one) {
      List<Key> keys = hidden.keySet().stream().filter(key -> one.equals(hidden.get(key))).toList();
      sweep(one, keys, KeyRange.NONE);
    }

    private void sweep(RangeTombstone one, List<Key> keys, KeyRange unswept) {
      apply(one.sweep(keys, unswept, true));
      keys.forEach(hidden::remove);
    }

    private void collect() {
      var horizon = closingSlots.lowerEntry(index.after().timestamp());
      if (horizon != null) {
        apply(
            new Command.Collect(
                Timestamp.ZERO, new TreeMap<>(), horizon.getValue(), horizon.getKey()));
      }
    }

    private void continueFlush() {
      if (unstored.isPresent()) {
        store.flush(unstored.get());
        unstored = Optional.empty();
      } else if (versions.isFlushing()) {
        versions.flushed();
      } else {
        StateFlush flush = versions.flush(state.tables());
        unstored = Optional.of(flush);
      }
    }

    private void commit(Write write, Timestamp ts) {
      var txn = new TxnId(ts, 7, state.slot() + 1, 0);
      TxnPart part =
          TxnPart.of(
              txn,
              SHARD,
              ts,
              ts,
              LeaderFixture.COORDINATOR,
              List.of(SHARD),
              List.of(),
              List.of(write));
      apply(new Command.OnePhase(part, ts));
    }

    private void apply(Command command) {
      state.apply(new LogEntry(state.slot() + 1, Ballot.ZERO, command));
    }

    private void read() {
      index.scan(random.nextInt(1, 100));
      ChangeCursor through =
          ChangeCursor.min(index.completeThrough(), ChangeCursor.after(closingSlots.lastKey()));
      found.addAll(index.positions().headSet(through, true));
      index.advanceTo(ChangeCursor.max(index.after(), through));
    }
  }
}
