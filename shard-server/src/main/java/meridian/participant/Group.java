package meridian.participant;

import java.util.List;
import java.util.Optional;
import meridian.commit.Participants;
import meridian.log.Ballot;
import meridian.log.Command;
import meridian.log.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.paxos.Log;
import meridian.storage.Feature;

/// What a participant needs of the group that replicates it, and of the cluster around it.
public interface Group {
  /// The ballot that this replica leads, if it leads.
  Optional<Ballot> leading();

  /// Whether new entries may be appended now: this replica leads and is not handing over.
  boolean mayPropose();

  /// For how long this replica has been idle, or zero (rule B10).
  long idleMicros();

  /// Whether this node addresses routine messages to servers instead of shards.
  boolean sharesMessages();

  /// Whether all servers support a feature, as far as this one knows.
  default boolean isInUse(Feature feature) {
    return false;
  }

  /// Whether a policy asks for leaderless commits. Empty until this node has read the policies.
  default Optional<Boolean> hasLeaderlessPolicy() {
    return Optional.empty();
  }

  /// Whether this leader's barrier is chosen.
  boolean barrierChosen();

  /// Appends a command; only while this replica leads.
  ///
  /// @return its slot
  long propose(Command command, Effects out);

  /// The coordinator has asked the electorate for what was proposed in a slot, too (rule E6).
  void spread(long slot);

  /// Asks for a confirmation by a majority; see `StateMachine.confirmed`.
  long probe();

  /// The highest ballot promised: whoever owns it may lead.
  Ballot promised();

  /// The ballot whose log this is.
  Ballot logBallot();

  /// The log, applied and not yet applied.
  Log log();

  /// Whether something that was voted for can no longer be read here; then nothing is to be voted
  /// for on the fast path.
  boolean isDamaged();

  /// Whose full disks keep this leader from taking new work (rule F1); nobody's, as a rule.
  List<NodeId> withoutRoom();

  /// The history that change feeds need, as far as this node knows.
  ProtectedTimestamps protectedTimestamps();

  /// Whether this node's state store keeps up with what is written (rule M7).
  boolean hasMemoryForWrites();

  /// Whether this replica may add to its log, even deletions and reads (rule M7).
  boolean hasMemoryForEntries();

  /// The settings that say how timestamps are closed now: a clock bound may come and go.
  Settings closing();

  /// This replica's node.
  NodeId self();

  /// Who votes in a ballot; nobody if that is not known here.
  List<NodeId> members(Ballot ballot);

  /// What coordinators are told of how many they are: nothing as long as they cannot have heard of
  /// others than those that the cluster began with.
  default int membersTold(Ballot ballot) {
    return ballot.configuration() == 0 ? 0 : members(ballot).size();
  }

  /// The replicas of any shard.
  List<NodeId> replicas(ShardId shard);

  /// All shards but this one.
  List<ShardMap.Shard> otherShards();

  /// The newest map that this node has heard of.
  ShardMap map();

  /// The newest map that this node has read from the directory.
  ShardMap recordedMap();

  /// The number of this group's configuration in that map.
  int recordedConfiguration();

  /// The newest configuration that this replica knows.
  Configuration configuration();

  /// The keys that the shard owns by its applied log.
  KeyRange keys();

  /// Sends the newest map to a coordinator that may not know of a migration.
  void tellMap(NodeId coordinator, Effects out);

  /// What a vote says of the participants that it was cast with (rule H8).
  Participants division(List<ShardId> participants);
}
