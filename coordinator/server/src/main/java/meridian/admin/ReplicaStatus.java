package meridian.admin;

import java.util.Optional;

/// One replica. Only [NodeShards] includes the keys and the size.
public record ReplicaStatus(
    int shard,
    long leader,
    boolean leads,
    boolean leaderReached,
    boolean waitsForAllNodes,
    String ballot,
    long slotLast,
    long chosen,
    long applied,
    long lag,
    Optional<String> keys,
    Optional<Long> storedBytes,
    Optional<Boolean> isAllCounted) {}
