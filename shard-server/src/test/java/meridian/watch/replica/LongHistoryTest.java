package meridian.watch.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.ShardState;
import meridian.state.VersionCursor;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Watches and migrations read a hot key's history without a search for each version.
class LongHistoryTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final Key KEY = Key.utf8("hot");

  private final StateStore store = new MemoryDisk(new WireRecordFormat()).openState();
  private final VersionStore versions = new VersionStore(SHARD, countingReads());
  private final ShardState state = new ShardState(SHARD, versions, ShardMetadata.empty());
  private final List<Change> changes = new ArrayList<>();
  private int reads;

  private StateReader countingReads() {
    return (StateReader)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateReader.class},
            (_, method, arguments) -> {
              reads++;
              return method.invoke(store, arguments);
            });
  }

  @BeforeEach
  void writeValuesDeletionsAndRangeDeletions() {
    Optional<Value> old = Optional.empty();
    Optional<Timestamp> oldTs = Optional.empty();
    for (long i = 1; i <= 4_020; i++) {
      var ts = new Timestamp(10 * i);
      boolean isRange = i % 999 == 0;
      Optional<Value> value =
          isRange || i % 50 == 0 ? Optional.empty() : Optional.of(Value.number(i));
      if (isRange) {
        versions.tombstones().add(new RangeTombstone(KeyRange.ALL, ts, state.slot()));
      } else {
        var write =
            new Command.Import(List.of(new Command.Import.Row(KEY, ts, value)), Timestamp.ZERO);
        state.apply(new LogEntry(state.slot() + 1, Ballot.ZERO, write));
      }
      changes.add(new Change(KEY, ts, value, old, Lifetime.none(), oldTs));
      old = value;
      oldTs = value.map(_ -> ts);
      if (i % 500 == 0) {
        store.flush(versions.flush(state.tables()));
        versions.flushed();
      }
    }
    reads = 0;
  }

  @Test
  void aCursorReadsInBatches() {
    var cursor = new VersionCursor(versions, KEY, Timestamp.ZERO);
    for (Change change : changes) {
      Version version = cursor.next().orElseThrow();
      assertEquals(change.cursor().timestamp(), version.ts());
      assertEquals(change.value(), version.value());
    }
    assertEquals(Optional.empty(), cursor.next());
    assertTrue(reads < 100, reads + " reads");
  }

  @Test
  void aLargePageReadsInBatches() {
    var reader = new PageReader(state, true);
    changes.forEach(change -> assertEquals(change, reader.read(KEY, change.cursor().timestamp())));
    assertTrue(reads < 700, reads + " reads");
  }
}
