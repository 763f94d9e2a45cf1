package meridian.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.NearbyServers;
import meridian.node.Now;
import meridian.paxos.Leader;
import meridian.paxos.PaxosMessage;
import meridian.paxos.Replica;
import meridian.shard.placement.GatheringPlanner;
import meridian.shard.placement.LeaderPlacement;

/// Carries out the handovers and electorate changes that [LeaderPlacement] selects for a group.
final class LeaderMover {
  private static final long MOVE_MICROS = 1_000_000;

  /// The minimum interval between handover attempts, since a failed one briefly blocks writes.
  private static final long RETRY_MICROS = 30_000_000;

  /// The same during a partial partition, when some servers cannot write at all.
  private static final long PARTITION_RETRY_MICROS = 5_000_000;

  private final ShardId shard;
  private final Tuning tuning;
  private final Replica replica;
  private final ClusterLayoutView layout;

  /// The placement for the current members; replaced when they change.
  private LeaderPlacement placement;

  /// When the placement was last evaluated.
  private long evaluatedMicros;

  /// The target of the last handover that [LeaderGathering] requested, and the earliest time to
  /// retry if that handover fails.
  private NodeId lastSuccessor = NodeId.NONE;

  private long retryMicros;

  private long partitionRetryMicros;
  private long damageRetryMicros;

  LeaderMover(ShardId shard, Tuning tuning, Replica replica, ClusterLayoutView layout) {
    this.layout = layout;
    this.shard = shard;
    this.tuning = tuning;
    this.replica = replica;
    this.placement = newPlacement();
  }

  private LeaderPlacement newPlacement() {
    return new LeaderPlacement(
        shard,
        layout.placement(tuning.placement()),
        tuning.fastPath(),
        replica.membership().newest().members());
  }

  /// Records a coordinator's load report, if this replica leads.
  void reported(NodeId from, ParticipantMessage.LoadReport m, Now now) {
    if (replica.leader().isPresent()) {
      placement.reported(from, m.requests(), m.roundTripMicros(), now.monotonicMicros());
    }
  }

  /// Pins the leader at an operator's request.
  void pin(NodeId node) {
    placement.pin(node);
  }

  Optional<NodeId> pinned() {
    return placement.pinned();
  }

  /// Evaluates the placement once per second.
  ///
  /// @param present the electorate of the current ballot
  void tick(Electorate present, Now now, Effects out) {
    if (now.monotonicMicros() - evaluatedMicros >= MOVE_MICROS) {
      move(present, now, out);
    }
  }

  /// Evaluates the placement immediately, and starts any move that is due.
  void move(Electorate present, Now now, Effects out) {
    evaluatedMicros = now.monotonicMicros();
    Configuration newest = replica.membership().newest();
    if (!placement.hasMembers(newest.members())
        || !placement.follows(layout.placement(tuning.placement()))) {
      Optional<NodeId> ordered = placement.operatorPin();
      placement = newPlacement();
      ordered.ifPresent(placement::pin);
    }
    placement.prefer(layout.preferredLeaders(shard));
    placement.followLoadByDefault(layout.followsLoadByDefault());
    Optional<Leader> leading =
        replica
            .leader()
            .filter(Leader::barrierChosen)
            .filter(leader -> leader.ballot().configuration() == newest.number());
    if (leading.isEmpty()) {
      placement.follow();
      if (replica.acceptor().logBallot().leader().equals(lastSuccessor)) {
        retryMicros = 0;
      }
      return;
    }
    NodeId self = replica.membership().self();
    Optional<LeaderPlacement.Move> wanted =
        betterConnected(leading.get(), now)
            .or(
                () ->
                    placement.nextMove(
                        self,
                        present,
                        node ->
                            leading.get().isReady(node, now)
                                && !(hasDiskSpace(self)
                                    && layout.partitions().isAvoided(node, now)),
                        this::hasDiskSpace,
                        isSettled(leading.get(), now),
                        now.monotonicMicros()));
    if (wanted.isPresent() && replica.mayPropose()) {
      switch (wanted.get()) {
        case LeaderPlacement.Move.To to ->
            replica.on(new PaxosMessage.TransferLeader(shard, to.successor()), self, now, out);
        case LeaderPlacement.Move.Elect elect -> replica.renew(elect.electorate(), now, out);
      }
    }
  }

  /// Returns a handover to a replica that serves more servers during a partial partition. Like a
  /// full disk, that overrides load and pins (rule B15).
  private Optional<LeaderPlacement.Move> betterConnected(Leader leader, Now now) {
    if (now.monotonicMicros() < partitionRetryMicros) {
      return Optional.empty();
    }
    for (NodeId node : replica.membership().newest().members()) {
      if (layout.partitions().reachesMore(node, now)
          && leader.isReady(node, now)
          && leader.hasRoom(node)) {
        partitionRetryMicros = now.monotonicMicros() + PARTITION_RETRY_MICROS;
        return Optional.of(new LeaderPlacement.Move.To(node));
      }
    }
    return Optional.empty();
  }

  ShardId shard() {
    return shard;
  }

  /// Lets the gathering of leaders on one nearby server take precedence over this shard's own
  /// leader placement. Called in each gathering round; this replica must lead.
  void yieldToGathering(NearbyServers nearby, long nearMicros, Now now) {
    Leader leader = replica.leader().orElseThrow();
    NodeId self = replica.membership().self();
    placement.yieldToGathering(
        node -> node.equals(self) || nearby.contains(node),
        node ->
            node.equals(self)
                || !leader.barrierChosen()
                || (leader.isReady(node, now) && leader.hasRoom(node)),
        nearMicros);
  }

  /// Describes this shard for the planner. Must be called after `yieldToGathering`.
  GatheringPlanner.LedShard describe(NearbyServers nearby, Now now) {
    return new GatheringPlanner.LedShard(
        shard,
        placement.requests(now.monotonicMicros()),
        placement.awaitsDistantFirst() ? List.of() : successors(nearby, now));
  }

  void returnToFirst(NearbyServers nearby, Now now, Effects out) {
    NodeId first = replica.membership().newest().members().getFirst();
    if (successors(nearby, now).contains(first)) {
      handOver(first, now, out);
    }
  }

  void handOver(NodeId successor, Now now, Effects out) {
    lastSuccessor = successor;
    retryMicros = now.monotonicMicros() + RETRY_MICROS;
    replica.on(
        new PaxosMessage.TransferLeader(shard, successor), replica.membership().self(), now, out);
  }

  /// Hands over to the source of a long repair, which can serve the damaged keys meanwhile (rule
  /// M33).
  void yieldToIntact(NodeId source, Now now, Effects out) {
    replica
        .leader()
        .filter(leader -> isSettled(leader, now))
        .ifPresent(leader -> escapeDamage(leader, source, RETRY_MICROS, now, out));
  }

  /// Lets another follower try a transfer that this leader's damage has stopped, unless one has
  /// just done so (rule M32).
  ///
  /// @param mayDeclare whether this leader could declare a gap. If not, it tries again sooner, so
  ///   that a follower which could is still within its own pause, instead of handing back forever
  /// @return whether a handover is under way
  boolean yieldTransfer(NodeId receiver, boolean mayDeclare, Now now, Effects out) {
    Leader leader = replica.leader().orElseThrow();
    for (NodeId node : replica.membership().others()) {
      if (!node.equals(receiver) && !leader.isHandingOver()) {
        escapeDamage(leader, node, mayDeclare ? RETRY_MICROS : RETRY_MICROS / 2, now, out);
      }
    }
    return leader.isHandingOver();
  }

  private void escapeDamage(
      Leader leader, NodeId successor, long pauseMicros, Now now, Effects out) {
    if (leader.isReady(successor, now)
        && leader.hasRoom(successor)
        && now.monotonicMicros() >= damageRetryMicros) {
      damageRetryMicros = now.monotonicMicros() + pauseMicros;
      handOver(successor, now, out);
    }
  }

  private List<NodeId> successors(NearbyServers nearby, Now now) {
    Leader leader = replica.leader().orElseThrow();
    List<NodeId> ready = new ArrayList<>();
    if (now.monotonicMicros() >= retryMicros
        && placement.isUnconstrained()
        && isSettled(leader, now)) {
      for (NodeId node : replica.membership().newest().members()) {
        if (nearby.contains(node)
            && leader.isReady(node, now)
            && leader.hasRoom(node)
            && !layout.partitions().isAvoided(node, now)) {
          ready.add(node);
        }
      }
    }
    return ready;
  }

  /// Whether the leader can change without disruption. A new ballot would restart a state transfer,
  /// or the copying for a move, a split or a merge.
  private boolean isSettled(Leader leader, Now now) {
    return leader.barrierChosen()
        && !leader.isHandingOver()
        && leader.ballot().configuration() == replica.membership().newest().number()
        && replica.copies().isEmpty()
        && !leader.hasFollowerCatchingUp(now)
        && layout
            .present()
            .map()
            .migrations()
            .plan()
            .filter(plan -> plan.from().equals(shard) || plan.target().equals(shard))
            .isEmpty();
  }

  private boolean hasDiskSpace(NodeId node) {
    return node.equals(replica.membership().self())
        ? replica.room() == DiskSpaceLevel.ENOUGH
        : replica.leader().filter(leading -> leading.hasRoom(node)).isPresent();
  }
}
