package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.base.Sha256;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.ChainIndex;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.SingleWriterVariable;

/// The durable list of all shards' metadata and slices, in one transactional map. A root record
/// holds the SHA-256 of all others. The map is read once, at startup, and is trusted only if it
/// matches that hash (rule M28). One thread at a time may commit.
final class Catalog {
  private static final byte[] ROOT = {0};
  private static final byte METADATA = 1;
  private static final byte CHAIN = 2;

  /// The kind of the record of the first [Space]. Those of the others follow.
  private static final byte SPACES = 3;

  private static final byte PARCELS = 16;

  private static final int FORMAT = 1;

  private final Cells cells;
  private final RecordFormat format;
  private final BlockCodec codec;
  private final SingleWriterVariable<SortedMap<ShardId, ShardView>> views;
  private SortedMap<Key, byte[]> hashes = new TreeMap<>();
  private long generation;

  /// Loads the catalog.
  ///
  /// @throws StoreUnusable if it is damaged
  Catalog(Cells cells, RecordFormat format, BlockCodec codec) {
    this.cells = cells;
    this.format = format;
    this.codec = codec;
    SortedMap<Key, byte[]> records = cells.read(Catalog::readAll);
    boolean isNew = records.isEmpty();
    byte[] root = Objects.requireNonNullElse(records.remove(Key.wrap(ROOT)), new byte[0]);
    records.forEach((name, content) -> hashes.put(name, Sha256.start().digest(content)));
    generation = root.length < Long.BYTES ? 0 : ByteBuffer.wrap(root).getLong();
    if (!isNew && !Arrays.equals(root, root(generation, hashes))) {
      throw mismatch();
    }
    SortedMap<ShardId, ShardView> loaded = new TreeMap<>();
    records.forEach(
        (name, content) -> {
          var in = ByteBuffer.wrap(name.unsafeBytes());
          byte kind = in.get();
          var shard = new ShardId(in.getInt());
          loaded.put(
              shard,
              decode(loaded.getOrDefault(shard, ShardView.EMPTY), kind, codec.decode(content)));
        });
    this.views = cells.publish(loaded);
  }

  /// Checks that the map still has what the last commit has written.
  ///
  /// @throws StoreUnusable if it does not
  void verify() {
    SortedMap<Key, byte[]> records = cells.read(Catalog::readAll);
    byte[] root = records.remove(Key.wrap(ROOT));
    records.replaceAll((_, content) -> Sha256.start().digest(content));
    byte[] expected = root(generation, hashes);
    if (generation > 0
        && !(Arrays.equals(root, expected) && Arrays.equals(root(generation, records), expected))) {
      throw mismatch();
    }
  }

  private StoreUnusable mismatch() {
    return StoreUnusable.damaged(
        "The catalog in " + cells.location() + " does not match its checksum");
  }

  private static SortedMap<Key, byte[]> readAll(Cells.Reader reader) {
    SortedMap<Key, byte[]> records = new TreeMap<>();
    Optional<Key> last = Optional.empty();
    for (boolean more = reader.first(); more; more = reader.next()) {
      Key name = Key.wrap(reader.name());
      // Records out of order would mislead the next update, so they must not match the root.
      boolean isOrdered = last.filter(before -> before.compareTo(name) >= 0).isEmpty();
      records.put(name, isOrdered ? reader.content() : new byte[0]);
      last = Optional.of(name);
    }
    return records;
  }

  private ShardView decode(ShardView view, byte kind, byte[] record) {
    return switch (kind) {
      case METADATA -> view.withMetadata(Optional.of(format.tables(record)));
      case PARCELS ->
          view.withParcels(
              Decoder.decode(record, in -> in.list(Integer.MAX_VALUE, StoredParcel::read)));
      case CHAIN -> view.withChain(Decoder.decode(record, ChainIndex::read));
      default ->
          view.with(
              List.of(Space.values()).get(kind - SPACES), Decoder.decode(record, RowSet::read));
    };
  }

  private static byte[] root(long generation, SortedMap<Key, byte[]> hashes) {
    MessageDigest all = Sha256.start();
    byte[] header = new Encoder().i64(generation).i32(FORMAT).toBytes();
    all.update(header);
    hashes.forEach((name, hash) -> all.update(new Encoder().key(name).raw(hash).toBytes()));
    return new Encoder().raw(header).raw(all.digest()).toBytes();
  }

  /// Returns the shards as of the last commit. Thread-safe.
  SortedMap<ShardId, ShardView> views() {
    return views.get();
  }

  ShardView view(ShardId shard) {
    return views().getOrDefault(shard, ShardView.EMPTY);
  }

  /// Returns the number of commits so far.
  long generation() {
    return generation;
  }

  /// Makes a shard's next view durable, and then visible. Its files must be durable.
  void commit(ShardId shard, ShardView next) {
    SortedMap<Key, Optional<byte[]>> changed = changedRecords(shard, view(shard), next);
    changed.replaceAll((_, record) -> record.map(this::stored));
    SortedMap<Key, byte[]> nextHashes = new TreeMap<>(hashes);
    changed.forEach(
        (name, record) ->
            record.ifPresentOrElse(
                content -> nextHashes.put(name, Sha256.start().digest(content)),
                () -> nextHashes.remove(name)));
    cells.update(
        writer -> {
          changed.forEach(
              (name, record) ->
                  record.ifPresentOrElse(
                      content -> writer.put(name.unsafeBytes(), content),
                      () -> writer.delete(name.unsafeBytes())));
          writer.put(ROOT, root(generation + 1, nextHashes));
        });
    generation++;
    hashes = nextHashes;
    SortedMap<ShardId, ShardView> nextViews = new TreeMap<>(views());
    nextViews.put(shard, next);
    nextViews.remove(shard, ShardView.EMPTY);
    views.set(nextViews);
  }

  private SortedMap<Key, Optional<byte[]>> changedRecords(
      ShardId shard, ShardView before, ShardView next) {
    SortedMap<Key, Optional<byte[]>> changed = new TreeMap<>();
    if (!next.metadata().equals(before.metadata())) {
      changed.put(name(METADATA, shard), next.metadata().map(format::encode));
    }
    if (!next.chain().equals(before.chain())) {
      changed.put(name(CHAIN, shard), next.chain().map(index -> Encoder.encode(index::write)));
    }
    if (!next.parcels().equals(before.parcels())) {
      changed.put(
          name(PARCELS, shard),
          Optional.of(next.parcels())
              .filter(some -> !some.isEmpty())
              .map(some -> Encoder.encode(out -> out.list(some, StoredParcel::write))));
    }
    for (int space = 0; space < next.spaces().size(); space++) {
      RowSet rows = next.spaces().get(space);
      if (!rows.equals(before.spaces().get(space))) {
        changed.put(
            name(SPACES + space, shard),
            rows.equals(RowSet.EMPTY)
                ? Optional.empty()
                : Optional.of(Encoder.encode(rows::write)));
      }
    }
    return changed;
  }

  private byte[] stored(byte[] record) {
    ByteBuffer stored =
        codec.encode(
            ByteBuffer.allocate(1 + record.length).put(BlockCodec.UNCOMPRESSED).put(record).flip(),
            false);
    byte[] bytes = new byte[stored.remaining()];
    stored.get(bytes);
    return bytes;
  }

  private static Key name(int kind, ShardId shard) {
    return Key.wrap(new Encoder().u8(kind).i32(shard.number()).toBytes());
  }

  void close() {
    cells.close();
  }
}
