package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.cells.Cells;

/// Builds and parses the names of the state's cells. For the names of versions, see [KeyTrieLayer].
final class StateCellNames {
  static final byte SWEEP = 1;
  static final byte TABLES = 2;
  static final byte OUTCOME = 3;
  static final byte VERSION = 4;
  static final byte GARBAGE = 5;
  static final byte CHAIN_INDEX = 6;
  static final byte BLOCK = 7;
  static final byte HISTORY = 8;
  static final byte FORGETTING = 9;
  static final byte RUNS = 10;
  static final byte RUN_BLOCK = 11;
  static final byte RUN_FILTER = 12;

  /// The size of a name's prefix: the cell's kind and the shard number.
  static final int PREFIX_BYTES = 1 + Integer.BYTES;

  static final int TXN_BYTES = 3 * Long.BYTES + Integer.BYTES;

  private StateCellNames() {}

  /// Returns the name of the cell that holds the position of a shard's garbage sweep.
  static byte[] sweep(ShardId shard) {
    return ofShard(SWEEP, shard, 0).array();
  }

  static byte[] tables(ShardId shard) {
    return ofShard(TABLES, shard, 0).array();
  }

  static byte[] chainIndex(ShardId shard) {
    return ofShard(CHAIN_INDEX, shard, 0).array();
  }

  static byte[] block(ShardId shard, long height) {
    return ofShard(BLOCK, shard, Long.BYTES).putLong(height).array();
  }

  static ShardId shardOf(byte[] name) {
    return new ShardId(ByteBuffer.wrap(name).getInt(1));
  }

  /// Returns the name prefix of a shard's outcomes.
  static byte[] outcomes(ShardId shard) {
    return ofShard(OUTCOME, shard, 0).array();
  }

  /// Returns an outcome's name. Names sort like transaction IDs: the begin timestamp and
  /// incarnation are unsigned, the sequence and attempt signed.
  static byte[] outcome(ShardId shard, TxnId txn) {
    return ofShard(OUTCOME, shard, TXN_BYTES)
        .putLong(txn.begin().packed())
        .putLong(txn.incarnation())
        .putLong(txn.sequence() ^ Long.MIN_VALUE)
        .putInt(txn.attempt() ^ Integer.MIN_VALUE)
        .array();
  }

  /// Returns the transaction whose outcome a cell holds; for a block, the last one.
  static TxnId txnOf(byte[] name) {
    ByteBuffer in = ByteBuffer.wrap(name, PREFIX_BYTES, TXN_BYTES);
    return new TxnId(
        new Timestamp(in.getLong()),
        in.getLong(),
        in.getLong() ^ Long.MIN_VALUE,
        in.getInt() ^ Integer.MIN_VALUE);
  }

  static boolean isOutcome(byte[] name) {
    return name[0] == OUTCOME;
  }

  static boolean isVersion(byte[] name) {
    return name[0] == VERSION;
  }

  /// Returns the name of one cell of the list of keys to collect when the horizon reaches `slot`.
  static byte[] garbage(ShardId shard, long slot, int number) {
    return ofShard(GARBAGE, shard, Long.BYTES + Integer.BYTES).putLong(slot).putInt(number).array();
  }

  /// The prefix of the names of a shard's [HistoryBlocks].
  static byte[] historyOf(ShardId shard) {
    return ofShard(HISTORY, shard, 0).array();
  }

  static byte[] history(ShardId shard, long end, long expirySlot) {
    return ofShard(HISTORY, shard, 2 * Long.BYTES).putLong(end).putLong(expirySlot).array();
  }

  static long endOfHistory(byte[] name) {
    return ByteBuffer.wrap(name).getLong(PREFIX_BYTES);
  }

  /// Returns the name of a shard's list of [SortedRuns].
  static byte[] runs(ShardId shard) {
    return ofShard(RUNS, shard, 0).array();
  }

  /// Returns the name of a run's block that ends with a version. The name of every version in a run
  /// fits with room to spare, so truncating a longer search target does not change the result.
  static byte[] runBlock(ShardId shard, long run, byte[] version) {
    int bytes = Math.min(version.length, Cells.NAME_BYTES_MAX - PREFIX_BYTES - Long.BYTES);
    return ofShard(RUN_BLOCK, shard, Long.BYTES + bytes)
        .putLong(run)
        .put(version, 0, bytes)
        .array();
  }

  private static ByteBuffer ofShard(byte kind, ShardId shard, int more) {
    return ByteBuffer.allocate(PREFIX_BYTES + more).put(kind).putInt(shard.number());
  }
}
