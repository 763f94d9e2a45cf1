package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import meridian.coordinate.routing.ReadReplyLimits;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.txn.ClientMessage;

/// Queues large transactions to limit the bytes in flight. A shard holds little more undecided data
/// than one transaction of maximum size, and rejects further ones only after they have been
/// transferred in full.
final class LargeCommitQueue {
  /// The size from which a transaction is large. Smaller ones are never queued.
  private static final long LARGE_BYTES = 1024 * 1024;

  /// The size from which a transaction counts toward the bytes in transit. Many such transactions
  /// congest a link like one large one.
  private static final long MEDIUM_BYTES = 4 * 1024;

  /// The largest backlog on a link that extends a transaction's timeouts.
  private static final long QUEUE_BYTES_MAX = 2L * Limits.TXN_BYTES_MAX;

  /// The maximum total size of the large transactions in flight. A single one may exceed it.
  private static final long IN_FLIGHT_BYTES_MAX = Limits.TXN_BYTES_MAX;

  /// The maximum total size of the queued transactions.
  private static final long WAITING_BYTES_MAX = 8L * Limits.TXN_BYTES_MAX;

  /// A queued commit, of which no part has been sent.
  record Waiting(ClientMessage.Commit commit, NodeId client, String author, long dueMicros) {}

  private final TreeMap<TxnId, Long> inFlight = new TreeMap<>();
  private final SequencedMap<TxnId, Waiting> waiting = new LinkedHashMap<>();

  /// The sizes of the medium and large transactions that may be in transit, and their sum.
  private final TreeMap<TxnId, Long> inTransit = new TreeMap<>();

  private long inTransitBytes;

  /// The size of the writes, and of the keys that the shards validate.
  private static long bytes(ClientMessage.Commit commit) {
    return Write.totalBytes(commit.writes())
        + Loops.sum(
            PartitionedTransaction.validated(commit),
            read -> ReadReplyLimits.bytesOf(read.observed().range()));
  }

  /// Counts a commit as in transit.
  ///
  /// @return the extra time to allow on a slow link, behind those already in transit, so that
  ///   resends do not flood it (rule R4); 0 if the commit or the total is small
  long send(ClientMessage.Commit commit) {
    long bytes = bytes(commit);
    if (bytes < MEDIUM_BYTES) {
      return 0;
    }
    inTransit.put(commit.txn(), bytes);
    inTransitBytes += bytes;
    return transitMicros(inTransitBytes);
  }

  /// Returns how long `bytes` may occupy a slow link; 0 if negligible.
  static long transitMicros(long bytes) {
    return isLarge(bytes)
        ? Math.min(bytes, QUEUE_BYTES_MAX) / Settings.SLOW_LINK_BYTES_PER_MICRO
        : 0;
  }

  /// Records that a transaction's parts are no longer in transit.
  void arrived(TxnId txn) {
    inTransitBytes -= Optional.ofNullable(inTransit.remove(txn)).orElse(0L);
  }

  private static boolean isLarge(long bytes) {
    return bytes >= LARGE_BYTES;
  }

  /// Returns whether a commit may begin now, and if so reserves capacity for it.
  boolean begin(ClientMessage.Commit commit) {
    long bytes = bytes(commit);
    if (!isLarge(bytes)) {
      return true;
    }
    if (!waiting.isEmpty() || !fits(bytes)) {
      return false;
    }
    inFlight.put(commit.txn(), bytes);
    return true;
  }

  /// Queues a commit. A repeated request replaces the earlier one and keeps its position.
  ///
  /// @return false if the queue is full
  boolean enqueue(Waiting next) {
    long bytes = waiting.values().stream().mapToLong(any -> bytes(any.commit())).sum();
    if (!waiting.containsKey(next.commit().txn())
        && bytes + bytes(next.commit()) > WAITING_BYTES_MAX) {
      return false;
    }
    waiting.put(next.commit().txn(), next);
    return true;
  }

  /// Dequeues the first commit if it now fits.
  Optional<Waiting> next() {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    Waiting first = waiting.firstEntry().getValue();
    long bytes = bytes(first.commit());
    if (!fits(bytes)) {
      return Optional.empty();
    }
    waiting.pollFirstEntry();
    inFlight.put(first.commit().txn(), bytes);
    return Optional.of(first);
  }

  /// Removes and returns the queued commits whose deadline has passed.
  List<Waiting> expired(Now now) {
    List<Waiting> late = new ArrayList<>();
    for (Waiting any : List.copyOf(waiting.values())) {
      if (now.monotonicMicros() >= any.dueMicros()) {
        waiting.remove(any.commit().txn());
        late.add(any);
      }
    }
    return late;
  }

  /// Removes a commit from the queue, so that it never starts.
  void forget(TxnId txn) {
    waiting.remove(txn);
  }

  /// Releases the capacity of a finished or abandoned transaction.
  void release(TxnId txn) {
    inFlight.remove(txn);
    arrived(txn);
  }

  private boolean fits(long bytes) {
    long all = inFlight.values().stream().mapToLong(each -> each).sum();
    return all == 0 || all + bytes <= IN_FLIGHT_BYTES_MAX;
  }
}
