package meridian.simulate.explore;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import meridian.model.Message;
import meridian.node.Input;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;

/// The state store of an explored server: the production tables on a simulated disk.
final class ExploredStore {
  /// The end of the oldest flush in progress. A server sends this message to itself, so that the
  /// search orders and delays flushes as it does other messages.
  record FlushEnds() implements Message {}

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final StateStore store = disk.openState();
  private final Deque<StateFlush> flushing = new ArrayDeque<>();

  StateReader reader() {
    return store;
  }

  FlushEnds begin(StateFlush flush) {
    flushing.add(flush);
    return new FlushEnds();
  }

  Input.Flushed end() {
    StateFlush flush = flushing.remove();
    store.flush(flush);
    return new Input.Flushed(flush.shard(), flush.tables().slot());
  }

  /// Returns what a [Fingerprint] must cover.
  List<Object> content() {
    return List.of(disk.digest(), flushing);
  }
}
