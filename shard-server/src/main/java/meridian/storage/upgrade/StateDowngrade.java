package meridian.storage.upgrade;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.ChainIndex;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.TableReader;

/// Copies tables into single cells, which every earlier release reads (rule M30).
public final class StateDowngrade {
  private final TableReader source;
  private final Cells target;
  private final RecordFormat format;
  private final long batchBytes;
  private final LongConsumer progress;
  private final SortedMap<Key, byte[]> batch = new TreeMap<>();
  private long bytes;

  private StateDowngrade(
      TableReader source,
      Cells target,
      RecordFormat format,
      long batchBytes,
      LongConsumer progress) {
    this.source = source;
    this.target = target;
    this.format = format;
    this.batchBytes = batchBytes;
    this.progress = progress;
  }

  /// Copies all shards into empty cells.
  ///
  /// @param progress receives the size of each stored batch
  /// @throws CorruptRecord if a version or an outcome is damaged
  public static void run(
      TableReader source,
      Cells target,
      RecordFormat format,
      long batchBytes,
      LongConsumer progress) {
    var copy = new StateDowngrade(source, target, format, batchBytes, progress);
    source.shards().forEach(copy::copyState);
    source.chains().indexes().forEach(copy::copyArchive);
    copy.store();
  }

  private void copyState(ShardId shard) {
    source
        .tables(shard)
        .ifPresent(metadata -> putSealed(StateCellNames.tables(shard), format.encode(metadata)));
    var scan = new StateScan(source, shard, batchBytes);
    scan.versions(rows -> rows.forEach(row -> copyRow(shard, row)));
    scan.outcomes(
        outcomes ->
            outcomes.forEach(
                outcome ->
                    putSealed(
                        StateCellNames.outcome(shard, outcome.txn()), format.encode(outcome))));
  }

  private void copyRow(ShardId shard, SnapshotRow row) {
    Key key = row.key();
    for (Version version : row.versions()) {
      byte[] name = KeyTrieLayer.of(shard, key).version(key, version.ts());
      put(name, VersionContent.encode(name, version));
    }
    for (int depth = 0; depth < KeyTrieLayer.depthOf(key); depth++) {
      byte[] name = KeyTrieLayer.of(shard, key, depth).link(key);
      put(name, VersionContent.encodeLink(name));
    }
  }

  private void copyArchive(ShardId shard, ChainIndex index) {
    putSealed(StateCellNames.chainIndex(shard), Encoder.encode(index::write));
    source.forEachBlock(
        shard,
        block ->
            putSealed(
                StateCellNames.block(shard, block.header().height()),
                Encoder.encode(block::write)));
  }

  private void putSealed(byte[] name, byte[] body) {
    put(name, CellChecksums.seal(name, body));
  }

  private void put(byte[] name, byte[] content) {
    batch.put(Key.wrap(name), content);
    bytes += name.length + content.length;
    if (bytes >= batchBytes) {
      store();
    }
  }

  private void store() {
    target.update(
        writer -> batch.forEach((name, content) -> writer.put(name.unsafeBytes(), content)));
    progress.accept(bytes);
    batch.clear();
    bytes = 0;
  }
}
