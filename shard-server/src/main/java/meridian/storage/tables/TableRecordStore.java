package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import meridian.storage.LogWrite;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.storage.Version;
import meridian.storage.records.RecordStore;

/// Stores named records as the rows of one shard in a [TableStore] of their own, so that they are
/// verified from its root like any state (rule M28). Each commit is a flush at the next slot.
///
/// Every record has a row in the key space [#NAMES]. A large content has a second row in
/// [#CONTENTS], so that its damage hides no name, and a peer's copy can replace it.
public record TableRecordStore(TableStore tables) implements RecordStore {
  private static final ShardId SHARD = ShardId.DIRECTORY;
  private static final byte NAMES = 0;
  private static final byte CONTENTS = 1;

  /// The first byte of a name's row, if the content follows it. Otherwise the row is empty.
  private static final byte INLINE = 0;

  private static final int INLINE_BYTES_MAX = 256;

  /// A search reads at most this many names at a time while it passes deleted records.
  private static final int NAMES_PER_PAGE_MAX = 4_096;

  /// Deletes all records.
  public void clear() {
    tables.flush(StateFlush.erasure(SHARD));
  }

  @Override
  public void commit(List<LogWrite> batch) {
    SortedMap<Key, Optional<byte[]>> values = valuesOf(batch);
    // Most deleted records were only in the journal, and need no row.
    values.entrySet().removeIf(row -> row.getValue().isEmpty() && !mayExist(row.getKey()));
    tables.flush(nextFlush(values));
  }

  /// Adds records whose names are above all stored ones. Unlike commits, these leave nothing to
  /// merge.
  public void append(List<LogWrite> batch) {
    SortedMap<Key, Optional<byte[]>> values = valuesOf(batch);
    values.values().removeIf(Optional::isEmpty);
    Key firstContent = key(CONTENTS, Key.EMPTY);
    for (var space : List.of(values.headMap(firstContent), values.tailMap(firstContent))) {
      if (!space.isEmpty()) {
        var keys = RowSpan.of(KeyRange.of(space.firstKey(), space.lastKey().next()));
        tables.flush(nextFlush(space).replacing(new StateExtent.Versions(keys)));
      }
    }
  }

  /// Adds a record whose content is lost. Reads of it fail until it is replaced or deleted.
  public void addDamaged(Key name) {
    SortedMap<Key, Optional<byte[]>> row = new TreeMap<>();
    row.put(key(NAMES, name), Optional.of(new byte[0]));
    StateFlush named = nextFlush(row);
    tables.flush(named);
    var content = new RowPosition(key(CONTENTS, name), new Timestamp(named.tables().slot()));
    tables.markDamaged(SHARD, new StateExtent.Versions(new RowSpan(content, content.next())));
  }

  private static SortedMap<Key, Optional<byte[]>> valuesOf(List<LogWrite> batch) {
    SortedMap<Key, Optional<byte[]>> values = new TreeMap<>();
    for (LogWrite write : batch) {
      var put = (LogWrite.Put) write;
      Optional<byte[]> large = put.content().filter(bytes -> bytes.length > INLINE_BYTES_MAX);
      values.put(key(CONTENTS, put.name()), large);
      values.put(
          key(NAMES, put.name()),
          put.content().map(bytes -> large.isPresent() ? new byte[0] : prefixed(INLINE, bytes)));
    }
    return values;
  }

  private StateFlush nextFlush(SortedMap<Key, Optional<byte[]>> values) {
    long slot = tables.tables(SHARD).map(ShardMetadata::slot).orElse(0L) + 1;
    List<SnapshotRow> rows = new ArrayList<>();
    values.forEach(
        (key, value) -> {
          var version = new Version(new Timestamp(slot), slot, value.map(Value::wrap));
          rows.add(new SnapshotRow(key, List.of(version)));
        });
    ShardMetadata metadata = ShardMetadata.builder().slot(slot).horizonSlot(slot).build();
    return new StateFlush(SHARD, rows, List.of(), List.of(), metadata);
  }

  private boolean mayExist(Key key) {
    try {
      return value(key).isPresent();
    } catch (CorruptRecord unknown) {
      return true;
    }
  }

  private Optional<byte[]> value(Key key) {
    return tables
        .version(SHARD, key, Timestamp.MAX)
        .flatMap(Version::value)
        .map(Value::unsafeBytes);
  }

  @Override
  public Optional<byte[]> get(Key name) {
    try {
      // A commit between the two reads may have deleted or shortened the content.
      while (true) {
        Optional<Version> named = tables.version(SHARD, key(NAMES, name), Timestamp.MAX);
        Optional<byte[]> row = named.flatMap(Version::value).map(Value::unsafeBytes);
        if (row.filter(bytes -> bytes.length == 0).isEmpty()) {
          return row.map(TableRecordStore::withoutPrefix);
        }
        Optional<byte[]> content = value(key(CONTENTS, name));
        if (content.isPresent()) {
          return content;
        }
        Invariant.check(
            !tables.version(SHARD, key(NAMES, name), Timestamp.MAX).equals(named),
            "the record %s has no content",
            name);
      }
    } catch (CorruptRecord damage) {
      throw unusable(damage);
    }
  }

  @Override
  public Optional<Key> ceiling(Key name) {
    return first(KeyRange.of(key(NAMES, name), key(CONTENTS, Key.EMPTY)), false);
  }

  @Override
  public Optional<Key> lower(Key name) {
    return first(KeyRange.of(key(NAMES, Key.EMPTY), key(NAMES, name)), true);
  }

  private Optional<Key> first(KeyRange range, boolean reverse) {
    KeyRange rest = range;
    for (int names = 1; !rest.isEmpty(); names = Math.min(4 * names, NAMES_PER_PAGE_MAX)) {
      StateChunk page = page(rest, reverse, names);
      Optional<Key> found =
          page.rows().stream()
              .filter(row -> row.versions().getFirst().value().isPresent())
              .map(row -> Key.wrap(withoutPrefix(row.key().unsafeBytes())))
              .findFirst();
      if (found.isPresent() || page.isLast()) {
        return found;
      }
      Key last = page.rows().getLast().key();
      rest = reverse ? KeyRange.of(rest.start(), last) : new KeyRange(last.next(), rest.end());
    }
    return Optional.empty();
  }

  private StateChunk page(KeyRange range, boolean reverse, int names) {
    try {
      return tables.page(SHARD, range, reverse, Timestamp.MAX, names, Long.MAX_VALUE);
    } catch (CorruptRecord damage) {
      throw unusable(damage);
    }
  }

  private static Key key(byte space, Key name) {
    return Key.wrap(prefixed(space, name.unsafeBytes()));
  }

  private static byte[] prefixed(byte first, byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put(first).put(rest).array();
  }

  private static byte[] withoutPrefix(byte[] bytes) {
    return Arrays.copyOfRange(bytes, 1, bytes.length);
  }

  private static StoreUnusable unusable(CorruptRecord damage) {
    return StoreUnusable.damaged("The server's records are damaged (" + damage.getMessage() + ")");
  }

  @Override
  public void close() {
    tables.close();
  }
}
