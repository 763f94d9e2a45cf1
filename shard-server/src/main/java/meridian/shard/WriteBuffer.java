package meridian.shard;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import meridian.node.Now;

/// What all replicas of a node have applied and not flushed yet, or cannot apply yet. It is on the
/// heap, so it must not grow when clients write faster than the state store takes it (rule M7).
final class WriteBuffer {
  // The limits are multiples of what one shard gathers for a flush.
  private static final long FLUSH_TIMES = 4;
  private static final long LEAD_TIMES = 8;

  /// Leaders refuse first. That costs less than entries that are sent again.
  private static final long FOLLOW_TIMES = 16;

  /// What leaders may hold together although followers have filled the buffer.
  private static final long RESERVE_TIMES = 2;

  /// A leader that stands down frees the reserve but no memory, so the reserve ends here.
  private static final long TOTAL_TIMES = 32;

  private static final long BACKLOG_TIMES = 4;
  private static final long ALLOWANCE_BYTES_MAX = 1 << 20;

  private static final long COUNT_MICROS = 50_000;

  private final long unitBytes;

  /// At the last count.
  private long bytes;

  /// The leaders' part of that.
  private long leaderBytes;

  /// Counted apart, so that a damaged replica does not stop the node's other shards.
  private long backlogBytes;

  private long countAtMicros;

  WriteBuffer(Tuning tuning) {
    unitBytes = tuning.bufferBytes();
  }

  /// The size of each replica's entries that does not count: 1 MiB in production. An idle shard
  /// logs less between two flushes, and so keeps following on a node that is full. A leader may
  /// have as much in flight, so that one stalled shard does not stop the others.
  long allowanceBytes() {
    return Math.min(unitBytes, ALLOWANCE_BYTES_MAX);
  }

  /// Counts anew, if that is due.
  ///
  /// @return who is to flush before its time, since all together hold too much
  Optional<ShardReplica> count(Collection<ShardReplica> replicas, Now now) {
    if (now.monotonicMicros() < countAtMicros) {
      return Optional.empty();
    }
    countAtMicros = now.monotonicMicros() + COUNT_MICROS;
    bytes = 0;
    leaderBytes = 0;
    backlogBytes = 0;
    for (ShardReplica replica : replicas) {
      bytes += replica.bufferedBytes();
      leaderBytes += replica.replica().leader().isPresent() ? replica.bufferedBytes() : 0;
      backlogBytes += replica.backlogBytes();
    }
    return bytes / unitBytes < FLUSH_TIMES
        ? Optional.empty()
        : replicas.stream()
            .max(Comparator.comparingLong(ShardReplica::bufferedBytes))
            .filter(ShardReplica::mayFlush);
  }

  /// Whether leaders here take more writes.
  boolean hasRoomToLead() {
    return bytes / unitBytes < LEAD_TIMES || hasReserveToLead();
  }

  /// Whether leaders here continue beyond the limits. Nothing slows down the writers of a shard
  /// whose majority is elsewhere, so its follower can keep this node full for as long as they
  /// write.
  boolean hasReserveToLead() {
    return leaderBytes / unitBytes < RESERVE_TIMES && bytes / unitBytes < TOTAL_TIMES;
  }

  /// Whether replicas that wait for a repair or for a majority take more entries.
  boolean hasRoomForBacklogs() {
    return backlogBytes / unitBytes < BACKLOG_TIMES;
  }

  /// Whether followers here take more entries, and leaders more deletions and reads.
  boolean hasRoomToFollow() {
    return bytes / unitBytes < FOLLOW_TIMES;
  }
}
