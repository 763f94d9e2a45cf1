package meridian.server.host;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.control.LocalReplica;
import meridian.coordinate.Coordinator;
import meridian.coordinate.commit.CommitCounts;
import meridian.coordinate.commit.ContentionStats;
import meridian.coordinate.read.TurnStats;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.participant.leaderless.LeaderlessObstacle;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.shard.LoggedShardMapFinder;
import meridian.shard.ShardReplica;

/// A snapshot of a node's status, for monitoring and the control plane.
///
/// @param inFlight the transactions and reads in progress at its coordinator
/// @param committed its coordinator's commit counts
/// @param programs its coordinator's program counts
/// @param wanted the keys with the most recent contention at its coordinator
/// @param watches the number of watches open at its coordinator
/// @param shed the requests that its coordinator has refused because of overload
/// @param whyCutOff why it can serve no shard, if it cannot (rule C22)
public record NodeView(
    NodeId node,
    RegionId region,
    List<Replica> replicas,
    int inFlight,
    CommitCounts committed,
    ContentionStats.ProgramCounts programs,
    List<ContentionStats.ContendedKey> wanted,
    int watches,
    TurnStats turns,
    long shed,
    boolean knowsTime,
    Optional<String> whyCutOff) {
  public NodeView {
    replicas = List.copyOf(replicas);
    wanted = List.copyOf(wanted);
  }

  public static NodeView of(
      NodeId node, RegionId region, List<Replica> replicas, Coordinator coordinator) {
    return new NodeView(
        node,
        region,
        replicas,
        coordinator.inFlight(),
        coordinator.committed(),
        coordinator.contention().programs(),
        coordinator.contention().wanted(),
        coordinator.watchCount(),
        coordinator.turnStats(),
        coordinator.shed(),
        coordinator.knowsTime(),
        coordinator.whyCutOff());
  }

  /// The status of one of the node's replicas.
  ///
  /// @param ballot the highest promised ballot; its owner is the presumed leader
  /// @param serves whether it leads and accepts new work
  /// @param isNewcomer whether it started with an empty disk, and still awaits replies from all
  ///   other members
  /// @param slotLast the last slot of its log
  /// @param chosen the last slot that it knows to be chosen
  /// @param applied the last slot applied to its state
  /// @param lag the number of slots that it knows to be chosen but has not applied
  /// @param unflushedBytes the approximate size of its state that has not been flushed to disk
  /// @param damagesMet how often a stored version was found damaged
  /// @param repairsStored how often a damaged version was replaced by a peer's copy
  /// @param pinned the node that should lead regardless of load
  /// @param configuration the group's newest membership
  /// @param isSettled whether this replica leads that configuration, so that the previous members
  ///   are no longer needed
  /// @param isLeaderless whether its applied state is in a leaderless period
  /// @param leaderlessObstacle why the shard is leader-based despite its policy, if this replica
  ///   leads
  public record Replica(
      ShardId shard,
      KeyRange range,
      Ballot ballot,
      boolean serves,
      boolean isNewcomer,
      long slotLast,
      long chosen,
      long applied,
      long lag,
      long unflushedBytes,
      long damagesMet,
      long repairsStored,
      Optional<NodeId> pinned,
      Configuration configuration,
      boolean isSettled,
      Changes changes,
      boolean isLeaderless,
      Optional<LeaderlessObstacle> leaderlessObstacle) {
    public List<NodeId> members() {
      return configuration.members();
    }

    /// Returns the part of this status that the control plane needs.
    public LocalReplica local() {
      return new LocalReplica(
          shard,
          range,
          ballot,
          configuration,
          serves,
          isSettled,
          changes.logged(),
          changes.isSpent(),
          changes.copies(),
          changes.writtenBytes(),
          changes.flushedBytes(),
          changes.obstacle(),
          changes.lastParticipant());
    }

    public static Replica of(ShardReplica replica) {
      var paxos = replica.replica();
      var acceptor = paxos.acceptor();
      Configuration configuration = paxos.membership().newest();
      boolean serves = paxos.mayPropose() && replica.group().barrierChosen();
      return new Replica(
          replica.shard().id(),
          replica.shard().range(),
          paxos.ballot(),
          serves,
          paxos.isNewcomer(),
          acceptor.log().slotLast(),
          acceptor.chosenThrough(),
          paxos.applied(),
          replica.lag(),
          replica.unflushedBytes(),
          replica.damage().damageCount(),
          replica.damage().repairsStored(),
          replica.pinnedLeader(),
          configuration,
          serves && paxos.ballot().configuration() == configuration.number(),
          new Changes(
              replica.shardState().versions().writtenBytes(),
              replica.shardState().versions().flushedBytes(),
              replica.copies(),
              serves ? replica.participant().reportedMap() : LoggedShardMapFinder.newest(replica),
              serves && replica.participant().mayDissolve(),
              replica.obstacleToLeading(),
              lastParticipant(replica),
              replica.shardState().hasLifetimes()),
          replica.shardState().leaderless().isPresent(),
          replica.participant().leaderless().obstacle());
    }

    private static ShardId lastParticipant(ShardReplica replica) {
      return replica.shardState().prepared().values().stream()
          .flatMap(undecided -> undecided.part().participants().stream())
          .max(Comparator.naturalOrder())
          .orElse(ShardId.DIRECTORY);
    }
  }

  /// The replica details that the control plane reports to the directory.
  ///
  /// @param writtenBytes the bytes of keys and values written since the replica started
  /// @param flushedBytes the part of `writtenBytes` that is on disk
  /// @param copies for each future member, the number of slots that it still lacks
  /// @param logged the last shard map that the replica has applied if it is the serving leader;
  ///   otherwise the last one that it has received
  /// @param isSpent whether it leads a shard that may be dissolved
  /// @param obstacle why it could not lead without the help of another replica
  /// @param lastParticipant the highest shard id among the participants of its undecided
  ///   transactions; the directory's id if it has none
  public record Changes(
      long writtenBytes,
      long flushedBytes,
      SortedMap<NodeId, Long> copies,
      Optional<ShardMap> logged,
      boolean isSpent,
      Optional<String> obstacle,
      ShardId lastParticipant,
      boolean hasLifetimes) {
    static final Changes NONE = new Changes(0, 0, new TreeMap<>(), Optional.empty(), false);

    /// Describes a replica without undecided transactions.
    public Changes(
        long writtenBytes,
        long flushedBytes,
        SortedMap<NodeId, Long> copies,
        Optional<ShardMap> logged,
        boolean isSpent,
        Optional<String> obstacle) {
      this(writtenBytes, flushedBytes, copies, logged, isSpent, obstacle, ShardId.DIRECTORY, false);
    }

    /// Describes a replica that is able to lead.
    public Changes(
        long writtenBytes,
        long flushedBytes,
        SortedMap<NodeId, Long> copies,
        Optional<ShardMap> logged,
        boolean isSpent) {
      this(writtenBytes, flushedBytes, copies, logged, isSpent, Optional.empty());
    }
  }

  /// Adds the coordinator's counts to those of its server.
  public Meters.Snapshot addTo(Meters.Snapshot counters) {
    return counters
        .with(Meter.COMMITS, committed.all())
        .with(Meter.COMMITS_FAST, committed.fast())
        .with(Meter.PROGRAMS, programs.ended())
        .with(Meter.PROGRAMS_WAITED, programs.waited())
        .with(Meter.PROGRAMS_HANDED_ON, programs.handedOn())
        .with(Meter.PROGRAM_BATCHES, programs.batches())
        .with(Meter.PROGRAM_BATCHES_REFUSED, programs.refused());
  }

  public Optional<Replica> replica(ShardId shard) {
    return replicas.stream().filter(replica -> replica.shard().equals(shard)).findFirst();
  }
}
