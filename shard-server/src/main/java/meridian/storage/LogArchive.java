package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.log.EntryFormat;
import meridian.log.LogEntry;
import meridian.model.ShardId;

/// Reads entries that were cut from the log and are still on the disk (rule M13). Only from the
/// thread that steps the node.
///
/// The store may drop the oldest entries at any time to stay within its limits, and a restart drops
/// all of them.
public interface LogArchive {
  /// Of a store that deletes all that is cut.
  LogArchive NONE = Absent.INSTANCE;

  /// The last slot whose cut the store has committed.
  long cutThrough(ShardId shard);

  /// The last slot that was cut and is not in the archive.
  long droppedThrough(ShardId shard);

  /// The entries from a slot on: at most so many, and about so many bytes. They end before the
  /// first that is damaged or not in the archive.
  List<LogEntry> read(ShardId shard, long slot, int entriesMax, long bytesMax);

  /// The store's encoding, in which a replica also keeps applied entries in memory.
  Optional<EntryFormat> format();

  /// An enum, since the explorer compares the state of replicas.
  enum Absent implements LogArchive {
    INSTANCE;

    @Override
    public Optional<EntryFormat> format() {
      return Optional.empty();
    }

    @Override
    public long cutThrough(ShardId shard) {
      return Long.MAX_VALUE;
    }

    @Override
    public long droppedThrough(ShardId shard) {
      return Long.MAX_VALUE;
    }

    @Override
    public List<LogEntry> read(ShardId shard, long slot, int entriesMax, long bytesMax) {
      return List.of();
    }
  }
}
