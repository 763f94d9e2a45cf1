package meridian.admin;

import java.util.Optional;

/// The status of one replica. Only [NodeShards] includes the keys and the size.
///
/// @param leaderless present while the shard is in leaderless mode
/// @param leaderlessObstacle why the shard is leader-based despite its policy; only from its leader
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
    Optional<Boolean> isAllCounted,
    Optional<Boolean> leaderless,
    Optional<String> leaderlessObstacle) {
  /// Creates the status of a replica of a leader-based shard.
  public ReplicaStatus(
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
      Optional<Boolean> isAllCounted) {
    this(
        shard,
        leader,
        leads,
        leaderReached,
        waitsForAllNodes,
        ballot,
        slotLast,
        chosen,
        applied,
        lag,
        keys,
        storedBytes,
        isAllCounted,
        Optional.empty(),
        Optional.empty());
  }
}
