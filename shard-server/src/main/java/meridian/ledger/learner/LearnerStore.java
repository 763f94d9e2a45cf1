package meridian.ledger.learner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.txn.Reading;

/// Keeps a learner's versions and metadata as one shard of a state store, so that they share
/// flushes and garbage collection. Each stored key is prefixed with the number of the shard that it
/// came from, and a version's slot field holds its commit timestamp. Metadata is prefixed with the
/// directory shard's number, which is free because the directory has no ledger chain.
final class LearnerStore {
  /// Orders a key's versions with the same timestamp, since a state store never replaces one.
  enum Rank {
    RANGE_DELETION(0),
    WRITE(1),
    ROW(2);

    private final int offset;

    Rank(int offset) {
      this.offset = offset;
    }

    private Timestamp stored(Timestamp ts) {
      return new Timestamp(Math.multiplyExact(ts.packed(), 4) + offset);
    }
  }

  /// The rows at the start of a scan.
  ///
  /// @param last the last key visited, unless the scan is complete
  /// @param cost roughly the bytes read, including those of deleted keys
  record Slice(List<Reading.Row> rows, Optional<Key> last, long cost) {}

  private static final ShardId SPACE = new ShardId(1);
  private static final Timestamp LATEST = new Timestamp(Long.MAX_VALUE / 4);
  private static final int ROW_OVERHEAD_BYTES = 100;
  private static final long PENDING_BYTES_MAX = 1L << 20;

  private final StateStore store;
  private final Runnable admitReads;
  private final NavigableMap<Key, NavigableMap<Timestamp, Version>> pending = new TreeMap<>();
  private long pendingBytes;
  private long newestSlot;
  private Timestamp horizon;

  LearnerStore(StateStore store, Runnable admitReads) {
    this.admitReads = admitReads;
    this.store = store;
    ShardMetadata tables = store.tables(SPACE).orElseGet(ShardMetadata::empty);
    newestSlot = tables.slot();
    horizon = tables.horizon();
  }

  /// Versions that were overwritten before this timestamp may be gone.
  Timestamp horizon() {
    return horizon;
  }

  Timestamp newestVersion() {
    return new Timestamp(newestSlot);
  }

  void collectBefore(Timestamp ts) {
    horizon = Timestamp.max(horizon, ts);
  }

  void put(ShardId shard, Key key, Timestamp ts, Rank rank, Optional<Value> value) {
    add(stored(shard, key), new Version(rank.stored(ts), ts.packed(), value));
  }

  /// Returns the value that a write at `ts` replaces. It skips the write itself, which may already
  /// be stored when blocks are replayed after a crash.
  Optional<Value> before(ShardId shard, Key key, Timestamp ts) {
    Key name = stored(shard, key);
    Timestamp atMost = Rank.RANGE_DELETION.stored(ts);
    return Optional.ofNullable(pending.get(name))
        .map(versions -> versions.floorEntry(atMost))
        .map(Map.Entry::getValue)
        .or(() -> store.version(SPACE, name, atMost))
        .flatMap(Version::value);
  }

  /// Deletes a range key by key, flushing and serving reads between pages.
  void deleteRange(ShardId shard, KeyRange range, Timestamp ts) {
    var deletion = new Version(Rank.RANGE_DELETION.stored(ts), ts.packed(), Optional.empty());
    KeyRange names = stored(shard, range);
    pending.tailMap(names.start()).keySet().stream()
        .takeWhile(names::contains)
        .toList()
        .forEach(name -> add(name, deletion));
    forEachPage(
        shard,
        range,
        ts,
        rows -> {
          rows.forEach(row -> add(stored(shard, row.key()), deletion));
          if (needsFlush()) {
            flush();
          }
          admitReads.run();
        });
  }

  /// Reads at most `limit` flushed rows. If deleted keys leave the result short, it scans further,
  /// so that they do not cost the client a round trip each.
  Slice firstRows(ShardId shard, KeyRange range, boolean reverse, Timestamp at, int limit) {
    Slice slice = scan(shard, range, reverse, at, limit);
    if (slice.rows().size() < limit
        && limit < Limits.PAGE_ROWS_MAX
        && slice.last().isPresent()
        && !range.isPoint()) {
      slice = scan(shard, range, reverse, at, Limits.PAGE_ROWS_MAX);
    }
    List<Reading.Row> rows = slice.rows();
    return rows.size() <= limit
        ? slice
        : new Slice(rows.subList(0, limit), Optional.of(rows.get(limit - 1).key()), slice.cost());
  }

  private Slice scan(ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax) {
    Timestamp atMost = Rank.ROW.stored(at);
    StateChunk piece =
        store.page(SPACE, stored(shard, range), reverse, atMost, keysMax, Limits.PAGE_BYTES_MAX);
    List<Reading.Row> rows = new ArrayList<>();
    long cost = ROW_OVERHEAD_BYTES;
    for (SnapshotRow row : piece.rows()) {
      cost += row.versions().stream().mapToLong(version -> sizeBytes(row.key(), version)).sum();
      row.versions().stream()
          .filter(version -> !version.ts().isAfter(atMost))
          .findFirst()
          .flatMap(version -> rowOf(row.key(), version))
          .ifPresent(rows::add);
    }
    return new Slice(
        rows,
        piece.isLast() ? Optional.empty() : Optional.of(keyOf(piece.rows().getLast().key())),
        cost);
  }

  /// Stores a named metadata value. The version gets slot 0, so that the next flush drops the
  /// previous version.
  void putMetadata(String name, byte[] content) {
    Key key = stored(ShardId.DIRECTORY, Key.utf8(name));
    Timestamp previous =
        store.version(SPACE, key, Timestamp.MAX).map(Version::ts).orElse(Timestamp.ZERO);
    add(key, new Version(previous.next(), 0, Optional.of(Value.wrap(content))));
  }

  /// Deletes a flushed metadata value, and returns whether it existed.
  boolean deleteMetadata(String name) {
    Key key = stored(ShardId.DIRECTORY, Key.utf8(name));
    Optional<Version> last =
        store.version(SPACE, key, Timestamp.MAX).filter(version -> version.value().isPresent());
    last.ifPresent(version -> add(key, new Version(version.ts().next(), 0, Optional.empty())));
    return last.isPresent();
  }

  List<byte[]> metadata(String prefix) {
    List<byte[]> contents = new ArrayList<>();
    forEachPage(
        ShardId.DIRECTORY,
        KeyRange.prefix(Key.utf8(prefix)),
        LATEST,
        rows -> rows.forEach(row -> contents.add(row.value().unsafeBytes())));
    return contents;
  }

  boolean needsFlush() {
    return pendingBytes > PENDING_BYTES_MAX;
  }

  /// Makes all changes durable, atomically.
  void flush() {
    List<SnapshotRow> rows = new ArrayList<>();
    pending.forEach(
        (key, versions) ->
            rows.add(new SnapshotRow(key, List.copyOf(versions.descendingMap().values()))));
    var tables =
        ShardMetadata.builder()
            .slot(newestSlot)
            .horizonSlot(horizon.packed())
            .horizon(horizon)
            .build();
    store.flush(new StateFlush(SPACE, rows, List.of(), List.of(), tables));
    pending.clear();
    pendingBytes = 0;
  }

  private void forEachPage(
      ShardId shard, KeyRange range, Timestamp at, Consumer<List<Reading.Row>> action) {
    Optional<Key> next = Optional.of(range.start());
    while (next.isPresent()) {
      Slice slice =
          scan(shard, new KeyRange(next.get(), range.end()), false, at, Limits.PAGE_ROWS_MAX);
      action.accept(slice.rows());
      next = slice.last().map(Key::next);
    }
  }

  private void add(Key name, Version version) {
    pending.computeIfAbsent(name, _ -> new TreeMap<>()).put(version.ts(), version);
    pendingBytes += sizeBytes(name, version);
    newestSlot = Math.max(newestSlot, version.slot());
  }

  private static long sizeBytes(Key name, Version version) {
    return (long) ROW_OVERHEAD_BYTES + name.size() + version.value().map(Value::size).orElse(0);
  }

  private static Optional<Reading.Row> rowOf(Key name, Version version) {
    return version
        .value()
        .map(value -> new Reading.Row(keyOf(name), value, new Timestamp(version.slot())));
  }

  private static Key keyOf(Key name) {
    return Key.wrap(Arrays.copyOfRange(name.unsafeBytes(), Integer.BYTES, name.size()));
  }

  private static Key stored(ShardId shard, Key key) {
    return Key.wrap(new Encoder().i32(shard.number()).raw(key.unsafeBytes()).toBytes());
  }

  private static KeyRange stored(ShardId shard, KeyRange range) {
    return new KeyRange(
        stored(shard, range.start()),
        range
            .end()
            .map(end -> stored(shard, end))
            .or(KeyRange.prefix(stored(shard, Key.EMPTY))::end));
  }
}
