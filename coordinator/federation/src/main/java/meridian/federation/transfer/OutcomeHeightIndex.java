package meridian.federation.transfer;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Records the block height at which each transaction ends, for as long as a checkpoint exists. A
/// [CheckpointReader] needs these heights to skip the outcomes written after its checkpoint,
/// because stored outcomes, unlike versions, do not record their log slot.
final class OutcomeHeightIndex {
  private static final int ROWS_PER_STEP = 200;

  private final RecordTable heights;
  private long lastPass;
  private Optional<Key> cursor = Optional.empty();

  OutcomeHeightIndex(BufferedRecords records, ShardId shard) {
    this.heights = records.table(shard, 'L');
  }

  void add(List<TxnId> ended, long height) {
    byte[] bytes = new Encoder().i64(height).toBytes();
    ended.forEach(txn -> heights.put(name(txn), bytes));
  }

  /// Returns the height at which a transaction ended, or 0 if that was before all checkpoints.
  long endedAt(TxnId txn) {
    return heightOf(name(txn));
  }

  /// Deletes one batch of the rows at or below `height`. Each new height starts one pass over the
  /// table.
  void deleteThrough(long height) {
    if (cursor.isEmpty() && height != lastPass) {
      lastPass = height;
      cursor = Optional.of(Key.EMPTY);
    }
    for (int i = 0; i < ROWS_PER_STEP && cursor.isPresent(); i++) {
      Optional<Key> next = heights.ceiling(cursor.get());
      next.filter(name -> heightOf(name) <= height).ifPresent(heights::delete);
      cursor = next.map(Key::next);
    }
  }

  private long heightOf(Key name) {
    return heights.get(name).map(bytes -> Decoder.decode(bytes, Decoder::u63)).orElse(0L);
  }

  private static Key name(TxnId txn) {
    return Key.wrap(new Encoder().txn(txn).toBytes());
  }
}
