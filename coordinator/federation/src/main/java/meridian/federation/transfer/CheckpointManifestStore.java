package meridian.federation.transfer;

import java.util.Arrays;
import java.util.function.LongPredicate;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Keeps the [Manifest] of each offered checkpoint on disk, in pieces, to save memory. A manifest
/// includes the shard's undecided transactions and read timestamps, and each peer can request two.
final class CheckpointManifestStore {
  /// A manifest of `length` bytes in `store`.
  record Stored(CheckpointManifestStore store, long number, int length) {
    byte[] piece(int offset) {
      return store.piece(number, offset);
    }
  }

  /// The manifests' pieces, keyed by manifest number and offset.
  private final RecordTable pieces;

  private long lastNumber;

  /// Deletes leftover manifests, since no checkpoint survives a restart.
  CheckpointManifestStore(BufferedRecords records, ShardId shard) {
    pieces = records.table(shard, 'M');
    pieces.names().forEach(pieces::delete);
  }

  /// Stores a manifest, and returns its number.
  long add(byte[] manifest) {
    lastNumber++;
    for (int offset = 0; offset < manifest.length; offset += StatePiece.BYTES_TARGET) {
      int end = Math.min(manifest.length, offset + StatePiece.BYTES_TARGET);
      pieces.put(name(lastNumber, offset), Arrays.copyOfRange(manifest, offset, end));
    }
    return lastNumber;
  }

  /// Returns the manifest's piece that starts at `offset`, or an empty array.
  byte[] piece(long number, int offset) {
    return pieces.get(name(number, offset)).orElse(new byte[0]);
  }

  void retain(LongPredicate isOffered) {
    pieces.names().stream()
        .filter(name -> !isOffered.test(RecordTable.number(name)))
        .forEach(pieces::delete);
  }

  private static Key name(long number, int offset) {
    return Key.wrap(new Encoder().i64(number).i32(offset).toBytes());
  }
}
