package meridian.federation.replica;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.model.ShardId;

/// Keeps the shards of a server in step, so that their votes share signatures and syncs (rule V10).
/// Commit votes wait until no shard is preparing a block, and new blocks until none is committing
/// one. Prepare votes never wait, so each wait ends with messages that are already on their way.
final class PhaseBarrier {
  /// Limits each wait, and the time for which a shard that makes no progress is awaited.
  private static final long WAIT_MICROS_MAX = 20_000;

  private enum Stage {
    IDLE,
    PREPARING,
    COMMITTING
  }

  private record Progress(Stage stage, long height, long sinceMicros) {}

  private static final class Gate {
    private long openedMicros;

    boolean opens(boolean isReady, long micros) {
      if (isReady || micros - openedMicros >= WAIT_MICROS_MAX) {
        openedMicros = micros;
        return true;
      }
      return false;
    }
  }

  private final Map<ShardId, Progress> progress = new TreeMap<>();
  private final Gate blocks = new Gate();
  private final Gate commits = new Gate();
  private final Gate requests = new Gate();

  RoundPlan plan(Collection<FederatedReplica> replicas, long micros) {
    Set<Stage> awaited = EnumSet.noneOf(Stage.class);
    for (FederatedReplica replica : replicas) {
      Progress current = update(replica, micros);
      if (current.stage != Stage.IDLE && micros - current.sinceMicros < WAIT_MICROS_MAX) {
        awaited.add(current.stage);
      }
    }
    boolean proposes = blocks.opens(!awaited.contains(Stage.COMMITTING), micros);
    boolean signsCommits = commits.opens(!awaited.contains(Stage.PREPARING), micros);
    var votesOnly = new RoundPlan(RoundPlan.Requests.LATER, proposes, true, signsCommits);
    boolean isSigning = replicas.stream().anyMatch(replica -> replica.signing().hasDue(votesOnly));
    if (!requests.opens(isSigning || awaited.isEmpty(), micros)) {
      return votesOnly;
    }
    return new RoundPlan(
        isSigning ? RoundPlan.Requests.NOW : RoundPlan.Requests.WHEN_DUE,
        proposes,
        true,
        signsCommits);
  }

  private Progress update(FederatedReplica replica, long micros) {
    Stage stage = stageOf(replica);
    long height = replica.appliedHeight();
    Progress last = progress.get(replica.state().shard());
    if (last == null || last.stage != stage || last.height != height) {
      last = new Progress(stage, height, micros);
      progress.put(replica.state().shard(), last);
    }
    return last;
  }

  private static Stage stageOf(FederatedReplica replica) {
    if (replica.agreement().certifiedHeight() > replica.appliedHeight()) {
      return Stage.COMMITTING;
    }
    return replica.tipHeight() > replica.appliedHeight() ? Stage.PREPARING : Stage.IDLE;
  }
}
