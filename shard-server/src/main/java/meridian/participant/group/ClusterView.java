package meridian.participant.group;

import java.util.List;
import java.util.Optional;
import meridian.commit.Participants;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Effects;
import meridian.state.SettledShards;
import meridian.storage.Feature;

/// What a replica's node knows of the cluster: maps, enabled features, settings and policies.
public interface ClusterView {
  /// Whether all servers support a feature, as far as this one knows.
  boolean isInUse(Feature feature);

  /// Whether this node can pass and discard whole ranges without logging their rows (rule H16).
  boolean allowsReferences();

  /// Whether a policy asks for leaderless commits. Empty until this node has read the policies.
  Optional<Boolean> hasLeaderlessPolicy();

  /// Returns the current settings. Those for closed timestamps change when a clock bound is set or
  /// removed.
  Settings currentSettings();

  /// The history that change feeds need, as far as this node knows.
  ProtectedTimestamps protectedTimestamps();

  SettledShards settledShards();

  /// Tells the other shards how far this one has settled its transactions.
  void reportSettled(Effects out);

  /// The replicas of any shard.
  List<NodeId> replicas(ShardId shard);

  /// Whether [#recordedMap] lists this node as a replica of some keys.
  boolean isRecordedWithKeys();

  /// The newest map that this node has heard of.
  ShardMap map();

  /// The newest map that this node has read from the directory.
  ShardMap recordedMap();

  /// Returns the number of this group's configuration in [#recordedMap].
  int recordedConfiguration();

  /// Sends the newest map to a coordinator that may not know of a migration.
  void sendMap(NodeId coordinator, Effects out);

  /// Returns the participants in the form that votes report. Different shard maps can give one
  /// transaction different participants, and such votes must not be counted together (rule H8).
  Participants division(List<ShardId> participants);
}
