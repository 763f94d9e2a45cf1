package meridian.federation.proxy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.federation.replica.FederatedReplica;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.validation.WorkLimits;
import meridian.watch.replica.ChangeRequestHandler;
import meridian.watch.replica.IndexMemory;
import meridian.watch.replica.WatchedReplica;

/// Serves an organization's watches from the replicas of one of its servers. They show only
/// committed blocks, and involve no other member (rule U6).
public final class WatchProxy {
  private static final long INDEX_BYTES_MAX = 32L * 1024 * 1024;

  /// The budget of catch-up scans, which all shards share (rule W18).
  private static final int SCAN_STEPS_PER_TICK = 16;

  /// A shard whose keys never move, and whose closed timestamp follows the chain's time (rule J5).
  private record FixedShard(KeyRange keys) implements WatchedReplica {
    @Override
    public WorkLimits limits() {
      return WorkLimits.DEFAULT;
    }

    @Override
    public Ballot closingLeader() {
      return Ballot.ZERO;
    }

    @Override
    public void redirect(NodeId coordinator, Effects out) {}
  }

  private record Watched(FederatedReplica replica, ShardState state, ChangeRequestHandler handler) {
    /// Whether a repair or a state transfer has replaced the indexed state.
    boolean isObsolete() {
      return !state.equals(replica.state());
    }

    void run(Consumer<ChangeRequestHandler> action) {
      if (replica.isAvailable()) {
        try {
          action.accept(handler);
        } catch (CorruptRecord damaged) {
          replica.damaged(damaged);
        }
      }
    }
  }

  private final IndexMemory memory = new IndexMemory(INDEX_BYTES_MAX);

  /// The shards that have been watched, in the order in which they scan next.
  private final SequencedMap<ShardId, Watched> shards = new LinkedHashMap<>();

  /// Handles a request of a trusted coordinator, which repeats it while the replica is unavailable.
  public void on(
      ParticipantMessage.ChangesRequest request,
      FederatedReplica replica,
      NodeId from,
      Now now,
      Effects out) {
    shards
        .computeIfAbsent(request.shard(), _ -> open(replica))
        .run(handler -> handler.on(request, from, now, out));
  }

  private Watched open(FederatedReplica replica) {
    ShardState state = replica.state();
    var shard = new FixedShard(replica.knownConfiguration().range(state.shard()));
    return new Watched(
        replica,
        state,
        new ChangeRequestHandler(shard, state, memory, () -> INDEX_BYTES_MAX / shards.size()));
  }

  public void tick(Now now, Effects out) {
    Deque<Watched> scanning = new ArrayDeque<>();
    for (Watched shard : shards.values()) {
      shard.run(handler -> handler.tick(now, out));
      if (shard.replica.isAvailable() && shard.handler.isScanning()) {
        scanning.add(shard);
      }
    }
    for (int i = 0; i < SCAN_STEPS_PER_TICK && !scanning.isEmpty(); i++) {
      Watched next = scanning.remove();
      shards.putLast(next.state.shard(), next);
      next.run(handler -> handler.scanNext(now, out));
      if (next.handler.isScanning()) {
        scanning.add(next);
      }
    }
  }

  /// Answers the requests that this turn's blocks have resolved. Call it after the replicas have
  /// ended their turns, which may replace their state.
  public void endTurn(Now now, Effects out) {
    for (Iterator<Watched> all = shards.values().iterator(); all.hasNext(); ) {
      Watched shard = all.next();
      if (shard.isObsolete()) {
        shard.handler.close();
        all.remove();
      } else {
        shard.run(handler -> handler.finish(now, out));
      }
    }
  }
}
