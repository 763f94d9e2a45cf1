package meridian.txn;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import meridian.model.LeaseSpace;
import meridian.model.Loops;

/// Limits the number of a session's commits in flight, and queues the others. A commit that times
/// out in this queue has certainly had no effect, unlike one in a server's queue (rule C20). The
/// limit grows until commits begin to queue in the cluster, so it suits any round-trip time.
public final class CommitWindow {
  static final int LIMIT_MIN = 64;
  private static final int LIMIT_MAX = 16_384;
  private static final long DELAY_MICROS_MAX = 50_000;

  /// The acceptable queueing delay is at most the commits' timeout divided by this.
  private static final int TIMEOUT_DIVISOR = 8;

  private static final long OVERDUE_MICROS_MIN = 500_000;

  private final Timers timers;
  private final QueueingDelay delay = new QueueingDelay();

  /// When each commit in flight was sent.
  private final Map<RetryingRequest, Long> sent = new LinkedHashMap<>();

  private final SequencedSet<RetryingRequest> waiting = new LinkedHashSet<>();
  private int limit = 4 * LIMIT_MIN;
  private boolean isSending;
  private boolean isWatching;

  CommitWindow(Timers timers) {
    this.timers = timers;
  }

  /// Whether a request may be delayed or refused under overload. Lease renewals may not: their
  /// failure would end locks and elections, and so add to the load. Nor may the commit of stages,
  /// which is small, and would waste much work.
  public static boolean isSheddable(ClientMessage.Request request) {
    if (request instanceof ClientMessage.Commit commit) {
      return commit.writes().isEmpty()
          || (!commit.isStaged()
              && Loops.any(commit.writes(), write -> !LeaseSpace.contains(write.key())));
    }
    return request instanceof ClientMessage.Execute;
  }

  /// Whether a commit may be sent now. If not, [RetryingRequest#send] is called when it may.
  boolean enter(RetryingRequest commit) {
    if (sent.containsKey(commit)) {
      return true;
    }
    if (waiting.isEmpty() && sent.size() < limit) {
      sent.put(commit, timers.nowMicros());
      return true;
    }
    waiting.add(commit);
    watchForOverdue();
    return false;
  }

  /// While commits wait, frees the places of overdue ones, so that an unavailable shard does not
  /// block the others.
  private void watchForOverdue() {
    if (!isWatching && !waiting.isEmpty()) {
      isWatching = true;
      timers.after(
          OVERDUE_MICROS_MIN / 4,
          () -> {
            isWatching = false;
            long beforeMicros =
                timers.nowMicros() - Math.max(OVERDUE_MICROS_MIN, 4 * delay.latencyMicros());
            sent.entrySet().stream()
                .takeWhile(commit -> commit.getValue() <= beforeMicros)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::leave);
            watchForOverdue();
          });
    }
  }

  /// Adapts the limit to the latency of a commit that has been answered.
  void answered(RetryingRequest commit, long timeoutMicros) {
    Long sentMicros = sent.get(commit);
    long nowMicros = timers.nowMicros();
    if (sentMicros == null
        || !delay.add(nowMicros - sentMicros, sent.size() <= LIMIT_MIN, nowMicros)) {
      return;
    }
    long targetMicros = Math.min(DELAY_MICROS_MAX, timeoutMicros / TIMEOUT_DIVISOR);
    // A commit may have spent half of its time here, and must finish in the other half.
    boolean isNearTimeout =
        nowMicros - sentMicros > timeoutMicros / 3 && delay.micros() > targetMicros / 4;
    if (delay.micros() > targetMicros || isNearTimeout) {
      limit = Math.max(LIMIT_MIN, Math.min(limit, sent.size()) * 3 / 4);
    } else if (!waiting.isEmpty()) {
      // Doubling the limit can double the latency, which must stay well within the timeout.
      boolean mayDouble =
          delay.micros() < targetMicros / 4
              && nowMicros - sentMicros < timeoutMicros / TIMEOUT_DIVISOR;
      limit = Math.min(LIMIT_MAX, limit + (mayDouble ? limit : limit / 8));
    }
  }

  /// Frees the place of a commit that has ended or was refused.
  void leave(RetryingRequest commit) {
    waiting.remove(commit);
    if (sent.remove(commit) == null || isSending) {
      return;
    }
    isSending = true; // A commit that fails in `send` calls this method again.
    try {
      while (!waiting.isEmpty() && sent.size() < limit) {
        RetryingRequest next = waiting.removeFirst();
        sent.put(next, timers.nowMicros());
        next.send();
      }
    } finally {
      isSending = false;
    }
  }
}
