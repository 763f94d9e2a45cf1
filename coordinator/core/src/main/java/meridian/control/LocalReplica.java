package meridian.control;

import java.util.Optional;
import java.util.SortedMap;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// What the control plane knows of a replica on its own server.
///
/// @param configuration the newest that the replica knows
/// @param serves whether it leads, and accepts new work
/// @param isSettled whether it leads that configuration, and no longer needs earlier members
/// @param logged the last shard map that it has applied, or received if it does not serve
/// @param isSpent whether it leads a shard that may be dissolved
/// @param copies the servers that are to become members, and how many slots each has to go
/// @param writtenBytes of keys and values since it started, and `flushedBytes` those of them on
///   disk
/// @param obstacle why it could not lead without the help of another replica
/// @param lastParticipant the highest shard that its undecided transactions name, or the directory
public record LocalReplica(
    ShardId shard,
    KeyRange range,
    Ballot ballot,
    Configuration configuration,
    boolean serves,
    boolean isSettled,
    Optional<ShardMap> logged,
    boolean isSpent,
    SortedMap<NodeId, Long> copies,
    long writtenBytes,
    long flushedBytes,
    Optional<String> obstacle,
    ShardId lastParticipant) {
  /// Of a replica without undecided transactions.
  public LocalReplica(
      ShardId shard,
      KeyRange range,
      Ballot ballot,
      Configuration configuration,
      boolean serves,
      boolean isSettled,
      Optional<ShardMap> logged,
      boolean isSpent,
      SortedMap<NodeId, Long> copies,
      long writtenBytes,
      long flushedBytes,
      Optional<String> obstacle) {
    this(
        shard,
        range,
        ballot,
        configuration,
        serves,
        isSettled,
        logged,
        isSpent,
        copies,
        writtenBytes,
        flushedBytes,
        obstacle,
        ShardId.DIRECTORY);
  }

  /// Of a replica that could lead.
  public LocalReplica(
      ShardId shard,
      KeyRange range,
      Ballot ballot,
      Configuration configuration,
      boolean serves,
      boolean isSettled,
      Optional<ShardMap> logged,
      boolean isSpent,
      SortedMap<NodeId, Long> copies,
      long writtenBytes,
      long flushedBytes) {
    this(
        shard,
        range,
        ballot,
        configuration,
        serves,
        isSettled,
        logged,
        isSpent,
        copies,
        writtenBytes,
        flushedBytes,
        Optional.empty());
  }
}
