package meridian.shard;

import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Now;
import meridian.paxos.PaxosMessage;

/// Tracks how long a replica has had only periodic work, such as closing timestamps. Work that this
/// class misses is delayed until the next full tick, but never lost.
final class IdleTracker {
  private final IdleShards node;
  private boolean hasWorked = true;
  private long workedMicros;
  private long idleMicros;
  private long tickedInterval;

  private boolean isUnused;
  private boolean isDormant;

  IdleTracker(IdleShards node) {
    this.node = node;
  }

  void wake() {
    node.worked();
    wakeReplica();
  }

  private void wakeReplica() {
    hasWorked = true;
    idleMicros = 0;
    isUnused = false;
    isDormant = false;
  }

  boolean isUnused() {
    return isUnused;
  }

  boolean isDormant() {
    return isDormant;
  }

  void received(Message message) {
    boolean isRoutine =
        message instanceof PaxosMessage.Accept
            || message instanceof PaxosMessage.Accepted
            || message instanceof LeaderlessMessage.VoteReport
            || message instanceof ParticipantMessage.Resolved
            || message instanceof ParticipantMessage.LoadReport
            || message instanceof ParticipantMessage.KeepPast;
    if (isDirectoryPoll(message)) {
      wakeReplica();
    } else if (!isRoutine) {
      wake();
    }
  }

  /// Even the nodes of an idle cluster keep reading the directory.
  private static boolean isDirectoryPoll(Message message) {
    return message instanceof ParticipantMessage m
        && m.shard().equals(ShardId.DIRECTORY)
        && (m instanceof ParticipantMessage.ReadRequest
            || m instanceof ParticipantMessage.WhoLeads);
  }

  void accepted(Command command) {
    if (!(command instanceof Command.ClosedTimestamp
        || command instanceof Command.Collect
        || command instanceof Command.ClaimPast)) {
      wake();
    }
  }

  /// Returns how long the replica has been idle, or zero if it is not idle.
  long idleMicros() {
    return idleMicros;
  }

  /// Returns whether the replica must run all its periodic work now. An idle replica does so once
  /// per closed-timestamp interval, which keeps snapshots fresh.
  boolean needsFullTick(ClusterLayoutView layout, Now now) {
    return idleMicros == 0 || interval(layout, now) != tickedInterval;
  }

  /// Updates the idle time. Called at each full tick.
  void tick(ShardReplica replica, ClusterLayoutView layout, Now now) {
    tickedInterval = interval(layout, now);
    Timestamp nextFullTick = Timestamp.ofMicros(now.wallMicros() + layout.closing().closeMicros());
    if (replica.participant().hasExpiryWorkBy(nextFullTick) || hasPendingWork(replica, layout)) {
      wake();
    }
    if (hasWorked || !node.isEnabled()) {
      hasWorked = false;
      workedMicros = now.monotonicMicros();
    }
    idleMicros = Math.max(0, now.monotonicMicros() - workedMicros - node.afterMicros());
    isUnused = node.isUnusedAfter(idleMicros) && !needsClosedTimestamps(replica, layout);
    isDormant =
        isUnused
            && replica
                .replica()
                .leader()
                .filter(leader -> leader.areFollowersUnused(now))
                .isPresent();
  }

  /// Whether something depends on recent closed timestamps without sending requests, or must work
  /// without the leader.
  private static boolean needsClosedTimestamps(ShardReplica replica, ClusterLayoutView layout) {
    boolean hasClockBound = layout.closing().closedLagMillis() <= 0;
    return hasClockBound
        || replica.id().equals(ShardId.DIRECTORY)
        || replica.changes().hasSubscriptions()
        || replica.shardState().chain().isPresent()
        || replica.shardState().leaderless().isPresent();
  }

  private static boolean hasPendingWork(ShardReplica replica, ClusterLayoutView layout) {
    return !replica.shardState().prepared().isEmpty()
        || !replica.shardState().stages().isEmpty()
        || replica.replica().applied() < replica.replica().acceptor().chosenThrough()
        || replica.replica().room() != DiskSpaceLevel.ENOUGH
        || replica.replica().isNewcomer()
        || replica.replica().isDamaged()
        || !replica.shardState().isComplete()
        || replica.shard().range().isEmpty()
        || isMigrating(replica.id(), replica.shardState().ownership().migrations())
        || isMigrating(replica.id(), layout.present().map().migrations())
        || isMigrating(replica.id(), layout.recorded().migrations());
  }

  private static boolean isMigrating(ShardId shard, Migrations migrations) {
    return migrations.plan().isPresent() && migrations.plan().get().concerns(shard);
  }

  private static long interval(ClusterLayoutView layout, Now now) {
    return now.monotonicMicros() / layout.closing().closeMicros();
  }
}
