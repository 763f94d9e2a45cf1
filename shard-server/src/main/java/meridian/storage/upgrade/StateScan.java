package meridian.storage.upgrade;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.storage.RowPosition;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;

/// Reads all of a shard in batches. Its methods throw [CorruptRecord] on damage.

record StateScan(StateReader state, ShardId shard, long batchBytes) {
  void versions(Consumer<List<SnapshotRow>> visitor) {
    RowPosition from = RowPosition.START;
    while (true) {
      StateChunk chunk = state.piece(shard, KeyRange.from(from.key()), from.ts(), batchBytes);
      visitor.accept(chunk.rows());
      if (chunk.isLast()) {
        return;
      }
      SnapshotRow last = chunk.rows().getLast();
      from = new RowPosition(last.key(), last.versions().getLast().ts()).next();
    }
  }

  void outcomes(Consumer<List<TxnRecord>> visitor) {
    List<TxnRecord> batch =
        state.outcomesAfter(shard, Optional.empty(), Integer.MAX_VALUE, batchBytes);
    while (!batch.isEmpty()) {
      visitor.accept(batch);
      batch =
          state.outcomesAfter(
              shard, Optional.of(batch.getLast().txn()), Integer.MAX_VALUE, batchBytes);
    }
  }
}
