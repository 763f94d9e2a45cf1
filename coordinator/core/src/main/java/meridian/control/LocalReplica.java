package meridian.control;

import java.util.Optional;
import java.util.SortedMap;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// The control plane's view of a replica on this server.
///
/// @param configuration the newest that the replica knows
/// @param serves whether it leads, and accepts new work
/// @param isSettled whether it leads that configuration, and no longer needs earlier members
/// @param logged the last shard map that it has applied, or received if it does not serve
/// @param isSpent whether it leads a shard that may be dissolved
/// @param copies the servers that are to become members, and each one's lag in log slots
/// @param writtenBytes the bytes of keys and values written since the replica started
/// @param flushedBytes the part of `writtenBytes` that is on disk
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
    ShardId lastParticipant) {}
