package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;

/// Starts concurrent commits together, so that they share frames and log syncs (rule C26). At
/// moderate load, almost every commit would otherwise get a replication round of its own.
///
/// A batch waits only for as many commits as were concurrent during the previous one. A lone client
/// therefore never waits, and clients in a closed loop wait only for each other.
public final class CommitBatcher {
  /// The longest interval between the starts of two batches.
  static final long INTERVAL_MICROS = 2_000;

  /// A larger batch saves little more.
  static final int SIZE_MAX = 16;

  /// Commits that take longer cross regions, or queue at saturation. They do not wait.
  static final long QUICK_MICROS = 10_000;

  /// A commit that has not started.
  public record Waiting(ClientMessage.Commit commit, NodeId client) {}

  private record Id(NodeId client, long request) {}

  private record Sample(Id id, long startedMicros) {}

  private List<Waiting> waiting = new ArrayList<>();

  /// The commits of the last batch that have no reply yet.
  private final Set<Id> unanswered = new LinkedHashSet<>();

  /// The most commits that were waiting or unanswered at once since the last batch started.
  private int concurrency;

  private long startedMicros;

  /// Whether a batch has started in this turn of the driver, so that further commits can join it.
  private boolean isOpen;

  private boolean isUrgent;

  /// The commit whose latency is being measured.
  private Optional<Sample> sample = Optional.empty();

  private boolean areCommitsQuick;

  public int waitingCount() {
    return waiting.size();
  }

  /// Adds a commit. The caller must then start the result of [#takeDue].
  public void add(ClientMessage.Commit commit, NodeId client) {
    waiting.add(new Waiting(commit, client));
    concurrency = Math.max(concurrency, waiting.size() + unanswered.size());
    isUrgent |= !mayWait(commit);
  }

  /// A delay would expose a transaction that has read to more conflicts.
  private static boolean mayWait(ClientMessage.Commit commit) {
    return commit.reads().isEmpty()
        && !commit.isolation().isSnapshot()
        && !commit.writes().isEmpty();
  }

  /// Removes and returns the waiting commits if they should start now.
  public List<Waiting> takeDue(Now now) {
    long nowMicros = now.monotonicMicros();
    if (sample.isPresent() && nowMicros - sample.get().startedMicros() > QUICK_MICROS) {
      sample = Optional.empty();
      areCommitsQuick = false;
    }
    if (waiting.isEmpty() || !isDue(nowMicros)) {
      return List.of();
    }
    if (!isOpen) {
      isOpen = true;
      startedMicros = nowMicros;
      unanswered.clear();
    }
    List<Waiting> due = waiting;
    waiting = new ArrayList<>();
    isUrgent = false;
    for (Waiting next : due) {
      var id = new Id(next.client(), next.commit().id());
      unanswered.add(id);
      if (sample.isEmpty() && mayWait(next.commit())) {
        sample = Optional.of(new Sample(id, nowMicros));
      }
    }
    concurrency = unanswered.size();
    return due;
  }

  private boolean isDue(long nowMicros) {
    return isOpen
        || isUrgent
        || !areCommitsQuick
        || waiting.size() >= Math.min(concurrency, SIZE_MAX)
        || nowMicros - startedMicros >= INTERVAL_MICROS;
  }

  /// Observes a message that the coordinator sends.
  public void sent(Effects.Send send, Now now) {
    if (send.message() instanceof ClientMessage.Refused refused) {
      unanswered.remove(new Id(send.to(), refused.id()));
    } else if (send.message() instanceof ClientMessage.Ended ended) {
      var id = new Id(send.to(), ended.id());
      unanswered.remove(id);
      if (sample.isPresent() && sample.get().id().equals(id)) {
        areCommitsQuick = now.monotonicMicros() - sample.get().startedMicros() <= QUICK_MICROS;
        sample = Optional.empty();
      }
    }
  }

  /// Ends a turn of the driver, and requests another for when the waiting commits are due.
  public void endTurn(Now now, Effects out) {
    isOpen = false;
    if (!waiting.isEmpty()) {
      out.wakeAfter(startedMicros + INTERVAL_MICROS - now.monotonicMicros());
    }
  }
}
