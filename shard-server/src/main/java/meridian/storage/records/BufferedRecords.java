package meridian.storage.records;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.LogWrite;

/// A node's view of its [RecordStore], including uncommitted writes. After each turn (one batch of
/// inputs), the node passes the result of [#drain] to its driver. A turn's writes are therefore
/// atomic, and durable before its flushes and the messages that wait for the disk.
public final class BufferedRecords {
  /// The name of the record that holds the number of the last committed batch. It sorts before all
  /// tables.
  private static final Key BATCH = Key.wrap(new byte[1]);

  /// Sorts after all tables, whose names begin with a non-negative shard number.
  private static final Key AFTER_ALL = Key.wrap(new byte[] {(byte) 0x80});

  private static final int KNOWN_MAX = 4_096;

  private record Pending(Optional<byte[]> content, long batch) {}

  private final RecordStore store;
  private final NavigableMap<Key, Pending> pending = new TreeMap<>();
  private final EmptySpans empty = new EmptySpans();

  /// Names of existing records that border on an empty span. A repeated search ends at one, and so
  /// reads nothing: the store would have to open each of its tables.
  private final NavigableSet<Key> known = new TreeSet<>();

  /// The number of the current turn's batch.
  private long batch;

  private boolean hasWrites;

  public BufferedRecords(RecordStore store) {
    this.store = store;
    this.batch = committedBatch() + 1;
  }

  /// Returns a shard's table of one kind of record.
  ///
  /// @param kind an ASCII character that no other table of the shard uses
  public RecordTable table(ShardId shard, char kind) {
    return new RecordTable(this, shard, kind);
  }

  /// Ends a turn, and returns its writes.
  public List<LogWrite> drain() {
    if (pending.isEmpty()) {
      return List.of();
    }
    long committed = committedBatch();
    pending.values().removeIf(write -> write.batch <= committed);
    if (!hasWrites) {
      return List.of();
    }
    List<LogWrite> writes = new ArrayList<>();
    pending.forEach(
        (name, write) -> {
          if (write.batch == batch) {
            writes.add(new LogWrite.Put(name, write.content));
          }
        });
    writes.add(new LogWrite.Put(BATCH, Optional.of(RecordTable.name(batch++).unsafeBytes())));
    hasWrites = false;
    return writes;
  }

  private long committedBatch() {
    return store.get(BATCH).map(Key::wrap).map(RecordTable::number).orElse(0L);
  }

  void write(Key name, Optional<byte[]> content) {
    pending.put(name, new Pending(content, batch));
    hasWrites = true;
    if (content.isPresent()) {
      if (empty.written(name)) {
        remember(name);
      }
    } else if (known.remove(name)) {
      empty.add(name, name.next());
    }
  }

  private void remember(Key name) {
    if (known.size() == KNOWN_MAX) {
      known.clear();
    }
    known.add(name);
  }

  Optional<byte[]> get(Key name) {
    Pending write = pending.get(name);
    return write == null ? store.get(name) : write.content;
  }

  Optional<Key> ceiling(Key name) {
    Key from = empty.skipForward(name);
    if (known.contains(from)) {
      return Optional.of(from);
    }
    Optional<Key> found = from.equals(AFTER_ALL) ? Optional.empty() : searchForward(from);
    found.ifPresent(this::remember);
    empty.add(name, found.orElse(AFTER_ALL));
    return found;
  }

  private Optional<Key> searchForward(Key name) {
    Optional<Key> stored = store.ceiling(name);
    while (stored.filter(this::isDeleted).isPresent()) {
      stored = store.ceiling(stored.orElseThrow().next());
    }
    return Stream.concat(stored.stream(), firstWritten(pending.tailMap(name, true)))
        .min(Key::compareTo);
  }

  Optional<Key> lower(Key name) {
    Key end = empty.skipBackward(name);
    Key below = known.lower(end);
    if (below != null && below.next().equals(end)) {
      return Optional.of(below);
    }
    Optional<Key> found = end.equals(Key.EMPTY) ? Optional.empty() : searchBackward(end);
    found.ifPresent(this::remember);
    empty.add(found.map(Key::next).orElse(Key.EMPTY), name);
    return found;
  }

  private Optional<Key> searchBackward(Key name) {
    Optional<Key> stored = store.lower(name);
    while (stored.filter(this::isDeleted).isPresent()) {
      stored = store.lower(stored.orElseThrow());
    }
    return Stream.concat(stored.stream(), firstWritten(pending.headMap(name, false).reversed()))
        .max(Key::compareTo);
  }

  private Stream<Key> firstWritten(Map<Key, Pending> writes) {
    for (Key name : writes.keySet()) {
      if (!isDeleted(name)) {
        return Stream.of(name);
      }
    }
    return Stream.empty();
  }

  private boolean isDeleted(Key name) {
    Pending write = pending.get(name);
    return write != null && write.content.isEmpty();
  }
}
