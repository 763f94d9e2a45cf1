package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import meridian.ledger.format.Decoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.storage.ChainIndex;
import meridian.storage.RowPosition;
import meridian.storage.ShardMetadata;
import meridian.storage.Version;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;

/// Reads the state of release 0.4.0 and earlier, which is a map of cells. Its methods throw
/// [CorruptCellIndex] if damage hides which records there are.
final class LegacyState {
  private static final int BODY_AT = CellChecksums.bytesBeforeBody(0);

  private final Cells.Reader cells;
  private final RecordFormat format;

  LegacyState(Cells.Reader stored, RecordFormat format) {
    this.cells = new CheckedReader(stored);
    this.format = format;
  }

  /// Returns the shards that have a state or a ledger archive.
  SortedSet<ShardId> shards() {
    SortedSet<ShardId> shards = new TreeSet<>();
    for (byte kind : new byte[] {StateCellNames.TABLES, StateCellNames.CHAIN_INDEX}) {
      forEach(new byte[] {kind}, () -> shards.add(StateCellNames.shardOf(cells.name())));
    }
    return shards;
  }

  Optional<ShardMetadata> metadata(ShardId shard) {
    byte[] name = StateCellNames.tables(shard);
    return cells
        .get(name)
        .map(
            content ->
                CellChecksums.body(name, content)
                    .orElseThrow(
                        () -> new CorruptCellIndex("the metadata of " + shard + " is damaged")))
        .map(format::tables);
  }

  /// Returns the index of a ledger archive, unless it is absent or damaged.
  Optional<ChainIndex> chainIndex(ShardId shard) {
    byte[] name = StateCellNames.chainIndex(shard);
    return cells
        .get(name)
        .flatMap(content -> CellChecksums.body(name, content))
        .map(body -> Decoder.decode(body, ChainIndex::read));
  }

  /// Visits the encoded intact blocks of a ledger archive. Peers replace the others.
  void blocks(ShardId shard, Consumer<byte[]> visitor) {
    forEach(
        Arrays.copyOf(StateCellNames.block(shard, 0), StateCellNames.PREFIX_BYTES),
        () -> CellChecksums.body(cells.name(), cells.content()).ifPresent(visitor));
  }

  /// Visits the encoded outcomes in order. A damaged one is empty.
  void outcomes(ShardId shard, BiConsumer<TxnId, Optional<byte[]>> visitor) {
    forEach(
        StateCellNames.outcomes(shard),
        () -> {
          if (!OutcomeBlock.isBlock(cells.name())) {
            visitor.accept(
                StateCellNames.txnOf(cells.name()),
                CellChecksums.body(cells.name(), cells.content()));
            return;
          }
          var block = new OutcomeBlock(cells);
          for (int i = 0; i < block.size(); i++) {
            visitor.accept(StateCellNames.txnOf(block.name(i)), block.record(i));
          }
        });
  }

  private void forEach(byte[] prefix, Runnable visitor) {
    for (boolean more = cells.seek(prefix);
        more && KeyTrieLayer.startsWith(cells.name(), prefix);
        more = cells.next()) {
      visitor.run();
    }
  }

  /// Visits the versions in order, except for those that one at or before the horizon has
  /// overwritten. A damaged version is empty.
  void versions(
      ShardId shard, long horizonSlot, BiConsumer<RowPosition, Optional<Version>> visitor) {
    Cells.Cursor merged = MergingCursor.of(cells, runs(shard));
    for (Optional<Key> next = firstKey(merged, shard, Key.EMPTY);
        next.isPresent();
        next = firstKey(merged, shard, next.get().next())) {
      Key key = next.get();
      BiPredicate<byte[], byte[]> visit =
          (name, content) -> {
            Optional<Version> version = VersionContent.decode(name, content);
            visitor.accept(new RowPosition(key, KeyTrieLayer.timestampOf(name)), version);
            return version.filter(intact -> intact.slot() <= horizonSlot).isEmpty();
          };
      byte[] prefix = KeyTrieLayer.of(shard, key).versions(key);
      List<VersionPointer> older;
      boolean isWanted;
      do {
        older = VersionPointer.atCursor(merged);
        isWanted = visit.test(merged.name(), merged.content());
      } while (isWanted
          && older.isEmpty()
          && merged.next()
          && KeyTrieLayer.startsWith(merged.name(), prefix));
      var history = new KeyHistory(merged, shard, key, older);
      while (isWanted && history.next()) {
        isWanted = visit.test(history.name(), history.content());
      }
    }
  }

  private List<SortedRun> runs(ShardId shard) {
    List<SortedRun> runs = new ArrayList<>();
    Optional<byte[]> list = cells.get(StateCellNames.runs(shard));
    if (list.isPresent()) {
      var in =
          ByteBuffer.wrap(
              IndexChecksums.corrected(Arrays.copyOfRange(list.get(), BODY_AT, list.get().length)));
      for (int left = in.getInt(); left > 0; left--) {
        runs.add(new SortedRun(shard, in.getLong()));
        in.position(in.position() + 2 * Integer.BYTES + Long.BYTES); // Its size and its filter.
      }
    }
    return runs;
  }

  /// Moves to the newest version of the first key at or after `start`, and returns that key.
  private static Optional<Key> firstKey(Cells.Cursor cursor, ShardId shard, Key start) {
    int deepest = KeyTrieLayer.depthOf(start);
    for (int depth = deepest; depth >= 0; depth--) {
      KeyTrieLayer layer = KeyTrieLayer.of(shard, start, depth);
      if (cursor.seek(depth == deepest ? layer.versions(start) : layer.pastLink(start))
          && layer.holds(cursor.name())) {
        while (layer.isLink(cursor.name())) {
          layer = layer.linkTarget(cursor.name());
          if (!cursor.seek(layer.start()) || !layer.holds(cursor.name())) {
            throw new CorruptCellIndex("a link to long keys of " + shard + " leads to none");
          }
        }
        return Optional.of(layer.keyOf(cursor.name()));
      }
    }
    return Optional.empty();
  }
}
