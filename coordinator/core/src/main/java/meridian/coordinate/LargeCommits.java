package meridian.coordinate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.node.Now;
import meridian.participant.Settings;
import meridian.txn.ClientMessage;

/// Has large transactions take turns. A shard holds little more undecided than the largest of them,
/// and sends away whoever comes too early, with all that he has sent.
final class LargeCommits {
  /// A smaller transaction does not wait.
  private static final long LARGE_BYTES = 1024 * 1024;

  /// Transactions from this size on occupy a link like a large one, if there are enough of them.
  private static final long MEDIUM_BYTES = 4 * 1024;

  /// The longest queue on a link that a transaction allows for.
  private static final long QUEUE_BYTES_MAX = 2L * Limits.TXN_BYTES_MAX;

  /// Most that all under way write together; the first may write anything.
  private static final long UNDER_WAY_BYTES_MAX = Limits.TXN_BYTES_MAX;

  /// Most that all who wait write together.
  private static final long WAITING_BYTES_MAX = 8L * Limits.TXN_BYTES_MAX;

  /// One whose turn has not come. Nothing of it was sent.
  record Waiting(ClientMessage.Commit commit, NodeId client, long dueMicros) {}

  private final TreeMap<TxnId, Long> underWay = new TreeMap<>();
  private final SequencedMap<TxnId, Waiting> waiting = new LinkedHashMap<>();

  /// The sizes of the medium and large transactions that may be in transit, and their sum.
  private final TreeMap<TxnId, Long> inTransit = new TreeMap<>();

  private long inTransitBytes;

  /// The size of the writes, and of the keys that the shards validate.
  private static long bytes(ClientMessage.Commit commit) {
    return Loops.sum(commit.writes(), Write::sizeBytes)
        + Loops.sum(
            Division.validated(commit), read -> AnswerSize.bytesOf(read.observed().range()));
  }

  /// Counts a commit as sent.
  ///
  /// @return how long it may take on a slow link, behind those in transit (rule R4); 0 if it is
  ///   small, or if all of them together are not large
  long send(ClientMessage.Commit commit) {
    long bytes = bytes(commit);
    if (bytes < MEDIUM_BYTES) {
      return 0;
    }
    inTransit.put(commit.txn(), bytes);
    inTransitBytes += bytes;
    return transitMicros(inTransitBytes);
  }

  /// How long so many bytes may occupy a slow link; 0 if that is too short to matter.
  static long transitMicros(long bytes) {
    return isLarge(bytes)
        ? Math.min(bytes, QUEUE_BYTES_MAX) / Settings.SLOW_LINK_BYTES_PER_MICRO
        : 0;
  }

  /// A transaction's parts are not sent any more.
  void arrived(TxnId txn) {
    inTransitBytes -= Optional.ofNullable(inTransit.remove(txn)).orElse(0L);
  }

  private static boolean isLarge(long bytes) {
    return bytes >= LARGE_BYTES;
  }

  /// Whether a commit may begin now.
  boolean begin(ClientMessage.Commit commit) {
    long bytes = bytes(commit);
    if (!isLarge(bytes)) {
      return true;
    }
    if (!waiting.isEmpty() || !fits(bytes)) {
      return false;
    }
    underWay.put(commit.txn(), bytes);
    return true;
  }

  /// Has one wait, or wait for whoever asks for it now.
  ///
  /// @return whether there is room
  boolean await(Waiting next) {
    long bytes = waiting.values().stream().mapToLong(any -> bytes(any.commit())).sum();
    if (!waiting.containsKey(next.commit().txn())
        && bytes + bytes(next.commit()) > WAITING_BYTES_MAX) {
      return false;
    }
    waiting.put(next.commit().txn(), next);
    return true;
  }

  /// The next whose turn has come, if there is one.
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
    underWay.put(first.commit().txn(), bytes);
    return Optional.of(first);
  }

  /// Takes out those whose time is up.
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

  /// One that waits is not to begin any more.
  void forget(TxnId txn) {
    waiting.remove(txn);
  }

  /// Nothing more is done about a transaction here.
  void over(TxnId txn) {
    underWay.remove(txn);
    arrived(txn);
  }

  private boolean fits(long bytes) {
    long all = underWay.values().stream().mapToLong(each -> each).sum();
    return all == 0 || all + bytes <= UNDER_WAY_BYTES_MAX;
  }
}
