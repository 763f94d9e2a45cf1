package meridian.shard;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import meridian.node.Now;

/// Measures and limits the data that a node's replicas have applied but not flushed, or cannot
/// apply yet. Otherwise clients that write faster than the state store would fill the heap (rule
/// M7).
final class WriteBuffer {
  // The buffered size at which a replica is flushed early. Like the limits below, it is a multiple
  // of `unitBytes`, normally one shard's flush size.
  private static final long FLUSH_TIMES = 4;
  private static final long LEAD_TIMES = 8;

  /// The buffered size at which followers drop entries. It exceeds the leaders' limit, since
  /// refusing writes costs less than resending entries.
  private static final long FOLLOW_TIMES = 16;

  /// The buffer space that this node's leaders may use even if its followers have filled the
  /// buffer, in multiples of `unitBytes`.
  private static final long RESERVE_TIMES = 2;

  /// The total buffered size, in multiples of `unitBytes`, at which leaders lose their reserved
  /// space. When a leader steps down, its data stays in memory but no longer counts against the
  /// reserve, which other leaders can then fill again. This cap bounds that growth.
  private static final long TOTAL_TIMES = 32;

  private static final long BACKLOG_TIMES = 4;
  private static final long ALLOWANCE_BYTES_MAX = 1 << 20;

  private static final long COUNT_MICROS = 50_000;

  private final long unitBytes;

  /// The buffered bytes at the last count.
  private long bytes;

  /// The leaders' share of `bytes`.
  private long leaderBytes;

  /// The size of the entries that wait for a repair or a majority. It is counted apart from
  /// `bytes`, so that a damaged replica does not stop the node's other shards.
  private long backlogBytes;

  private long countAtMicros;

  WriteBuffer(Tuning tuning) {
    unitBytes = tuning.bufferBytes();
  }

  /// Returns how many bytes of each replica's log entries are exempt from the limits: 1 MiB in
  /// production. An idle shard logs less than this between flushes, so it keeps replicating even
  /// when the node's buffer is full. Likewise, each leader may have this many bytes of unapplied
  /// entries even when another, stalled shard has used up the node's backlog limit.
  long allowanceBytes() {
    return Math.min(unitBytes, ALLOWANCE_BYTES_MAX);
  }

  /// Recounts the buffered bytes, if a count is due.
  ///
  /// @return the replica that should flush early because the total is too high
  Optional<ShardReplica> count(Collection<ShardReplica> replicas, Now now) {
    if (now.monotonicMicros() < countAtMicros) {
      return Optional.empty();
    }
    countAtMicros = now.monotonicMicros() + COUNT_MICROS;
    bytes = 0;
    leaderBytes = 0;
    backlogBytes = 0;
    for (ShardReplica replica : replicas) {
      bytes += replica.flusher().bufferedBytes();
      leaderBytes += replica.replica().leader().isPresent() ? replica.flusher().bufferedBytes() : 0;
      backlogBytes += replica.backlogBytes();
    }
    return bytes / unitBytes < FLUSH_TIMES
        ? Optional.empty()
        : replicas.stream()
            .max(Comparator.comparingLong(replica -> replica.flusher().bufferedBytes()))
            .filter(replica -> replica.flusher().mayFlush());
  }

  /// Whether this node's leaders accept more writes.
  boolean hasMemoryToLead() {
    return bytes / unitBytes < LEAD_TIMES || hasReserveToLead();
  }

  /// Returns whether this node's leaders still have reserved buffer space. They need a reserve
  /// because a follower on this node can keep the shared buffer full indefinitely: the other
  /// replicas of its shard form a majority, so that shard's writes do not slow down.
  boolean hasReserveToLead() {
    return leaderBytes / unitBytes < RESERVE_TIMES && bytes / unitBytes < TOTAL_TIMES;
  }

  /// Whether replicas that wait for a repair or for a majority accept more entries.
  boolean hasMemoryForBacklogs() {
    return backlogBytes / unitBytes < BACKLOG_TIMES;
  }

  /// Whether this node's followers accept more entries, and its leaders more deletions and reads.
  boolean hasMemoryToFollow() {
    return bytes / unitBytes < FOLLOW_TIMES;
  }
}
