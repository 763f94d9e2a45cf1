package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import meridian.model.ShardId;

/// The names of the cells of a [LegacyLog]:
///
/// - `01`: the clock's upper bound
/// - `02 shard`: a shard's ballots, last cut slot and damage mark
/// - `03 sequence`: an entry of any shard; with one more byte, a vote
final class LogCellNames {
  private static final byte GROUP = 2;
  private static final byte ENTRY = 3;

  private static final int ENTRY_NAME_BYTES = 1 + Long.BYTES;
  private static final int VOTE_NAME_BYTES = ENTRY_NAME_BYTES + 1;

  /// The limit of valid sequence numbers: far beyond any real log.
  private static final long SEQUENCE_END = 1L << 60;

  /// The name of the cell that holds the clock's upper bound.
  static byte[] clock() {
    return new byte[] {1};
  }

  private LogCellNames() {}

  static boolean isGroup(byte[] name) {
    return name.length == 1 + Integer.BYTES && name[0] == GROUP;
  }

  static boolean isEntry(byte[] name) {
    return name.length == ENTRY_NAME_BYTES && name[0] == ENTRY;
  }

  static boolean isVote(byte[] name) {
    return name.length == VOTE_NAME_BYTES && name[0] == ENTRY;
  }

  /// Whether the name of an entry or a vote has a plausible sequence number.
  static boolean hasSequence(byte[] name) {
    long sequence = sequenceOf(name);
    return sequence > 0 && sequence < SEQUENCE_END;
  }

  static ShardId shardOf(byte[] groupName) {
    return new ShardId(ByteBuffer.wrap(groupName).getInt(1));
  }

  /// Returns a record's position in the write order of all entries and votes.
  static long sequenceOf(byte[] name) {
    return ByteBuffer.wrap(name).getLong(1);
  }
}
