package meridian.shard;

import java.util.List;
import java.util.Optional;
import meridian.commit.Participants;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Parcel;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.ProtectedTimestamps;
import meridian.participant.group.Settings;
import meridian.paxos.Leader;
import meridian.paxos.Log;
import meridian.state.SettledShards;
import meridian.storage.Feature;
import meridian.storage.StateExtent;

/// Gives a participant access to its shard's Paxos group, through the local replica.
final class ReplicaGroup implements Group {
  private final ShardReplica here;
  private final ClusterLayoutView layout;
  private final WriteBuffer buffer;
  private final ScanPermit scanPermit;

  /// Creates the view of one replica's group.
  ///
  /// @param here the owning shard replica. Its Paxos replica is created after the participant, and
  ///   so is accessed lazily
  ReplicaGroup(
      ShardReplica here, ClusterLayoutView layout, WriteBuffer buffer, ScanPermit scanPermit) {
    this.scanPermit = scanPermit;
    this.buffer = buffer;
    this.here = here;
    this.layout = layout;
  }

  @Override
  public Optional<Ballot> leading() {
    return here.replica().leader().map(Leader::ballot);
  }

  @Override
  public boolean mayPropose() {
    return here.replica().mayPropose();
  }

  @Override
  public boolean isInUse(Feature feature) {
    return layout.isInUse(feature);
  }

  @Override
  public boolean allowsReferences() {
    return layout.allowsReferences();
  }

  @Override
  public Optional<Boolean> hasLeaderlessPolicy() {
    return layout.hasLeaderlessPolicy(here.id());
  }

  @Override
  public boolean barrierChosen() {
    return here.replica().leader().filter(Leader::barrierChosen).isPresent();
  }

  @Override
  public long propose(Command command, Effects out) {
    return here.replica().propose(command, out);
  }

  @Override
  public void markSentToElectors(long slot) {
    here.replica().markSentToElectors(slot);
  }

  @Override
  public void announceWhenChosen(long slot) {
    here.replica().leader().ifPresent(leader -> leader.announceWhenChosen(slot));
  }

  @Override
  public long probe() {
    return here.replica().leader().orElseThrow().probe();
  }

  @Override
  public Ballot promised() {
    return here.replica().acceptor().promised();
  }

  @Override
  public Ballot logBallot() {
    return here.replica().acceptor().logBallot();
  }

  @Override
  public Log log() {
    return here.replica().acceptor().log();
  }

  @Override
  public boolean isDamaged() {
    return here.replica().isDamaged();
  }

  @Override
  public List<NodeId> blockingFullDisks() {
    return switch (here.replica().room()) {
      case ENOUGH, SILENT -> here.replica().leader().map(Leader::fullAndNeeded).orElse(List.of());
      case SCARCE, LAST, NONE -> List.of(self());
    };
  }

  @Override
  public boolean hasMemoryForWrites() {
    return buffer.hasMemoryToLead();
  }

  @Override
  public boolean hasMemoryForEntries() {
    return !here.isFull();
  }

  @Override
  public boolean tryScan(Now now) {
    return scanPermit.tryAcquire(here.id(), now);
  }

  @Override
  public ProtectedTimestamps protectedTimestamps() {
    return layout.protectedTimestamps();
  }

  @Override
  public Settings currentSettings() {
    return layout.closing();
  }

  @Override
  public NodeId self() {
    return here.replica().membership().self();
  }

  @Override
  public List<NodeId> members(Ballot ballot) {
    return here.replica().membership().in(ballot).orElse(List.of());
  }

  @Override
  public List<NodeId> replicas(ShardId other) {
    return layout.replicas(other);
  }

  @Override
  public boolean isRecordedWithKeys() {
    return layout.isRecordedWithKeys(self());
  }

  @Override
  public ShardMap map() {
    return layout.present().map();
  }

  @Override
  public ShardMap recordedMap() {
    return layout.recorded();
  }

  @Override
  public int recordedConfiguration() {
    return layout.recordedConfiguration(here.shardState().shard());
  }

  @Override
  public Configuration configuration() {
    return here.replica().membership().newest();
  }

  @Override
  public ShardMap.Shard shard() {
    return here.shard();
  }

  @Override
  public void sendMap(NodeId coordinator, Effects out) {
    layout.sendMap(coordinator, out);
  }

  @Override
  public Participants division(List<ShardId> participants) {
    return layout.first().division(participants);
  }

  @Override
  public long idleMicros() {
    return here.idleMicros();
  }

  @Override
  public boolean isDormant() {
    return here.isDormant();
  }

  @Override
  public SettledShards settledShards() {
    return layout.settlements().heard();
  }

  @Override
  public void reportSettled(Effects out) {
    layout.settlements().report(here.shardState(), out);
  }

  @Override
  public boolean hasSettledMembers() {
    return here.replica().hasSettledMembers();
  }

  @Override
  public boolean areCurrent(List<NodeId> members, Now now) {
    return here.replica()
        .leader()
        .filter(
            led -> members.stream().allMatch(one -> one.equals(self()) || led.isReady(one, now)))
        .isPresent();
  }

  @Override
  public List<Parcel> parcels() {
    return here.parcels().stored();
  }

  @Override
  public boolean isUnrepairable(StateExtent damaged) {
    return here.damage().isUnrepairable(damaged);
  }

  @Override
  public boolean hasGaps() {
    return here.hasGaps();
  }

  @Override
  public List<KeyRange> damagedKeys() {
    return Loops.map(here.stored().damage(here.id()), damage -> damage.extent().keys());
  }

  @Override
  public boolean hasGapSince(KeyRange keys, long slot) {
    return Loops.any(
        here.stored().gaps(here.id()),
        gap -> gap.bound().slot() >= slot && gap.extent().keys().overlaps(keys));
  }
}
