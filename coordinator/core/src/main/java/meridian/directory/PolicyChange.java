package meridian.directory;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RegionId;

/// Sets the placement of a prefix, its commit mode or its leader region. An absent setting keeps
/// its current value for these keys, except that a new placement ends the leader region.
public record PolicyChange(
    Key prefix,
    Optional<Placement> placement,
    Optional<Boolean> isLeaderless,
    Optional<RegionId> leaderRegion) {
  /// The replica placement fields of a [Policy].
  public record Placement(List<RegionId> regions, int replicas, boolean survivesRegion) {}

  /// A change that names no leader region.
  public PolicyChange(Key prefix, Optional<Placement> placement, Optional<Boolean> isLeaderless) {
    this(prefix, placement, isLeaderless, Optional.empty());
  }

  /// Whether a commit mode's name means leaderless.
  public static boolean parseCommitMode(String name) {
    return switch (name) {
      case Policy.LEADERLESS -> true;
      case Policy.LEADER -> false;
      default ->
          throw new IllegalArgumentException(
              "the commit mode must be leader or leaderless, not '%s'".formatted(name));
    };
  }

  /// The prefix's policy after this change.
  public Policy policyIn(ClusterMap map) {
    Policy present = map.wishes().policy(KeyRange.prefix(prefix)).orElseGet(() -> implicit(map));
    Placement next =
        placement.orElse(
            new Placement(present.regions(), present.replicas(), present.survivesRegion()));
    return new Policy(
        prefix,
        next.regions(),
        next.replicas(),
        next.survivesRegion(),
        isLeaderless.orElse(present.isLeaderless()),
        leaderRegion.or(() -> present.leaderRegion().filter(_ -> placement.isEmpty())));
  }

  /// Returns the default for a prefix without a policy. Its replica count is high enough that no
  /// affected shard loses a replica.
  private Policy implicit(ClusterMap map) {
    int replicas =
        map.shardMap().overlapping(KeyRange.prefix(prefix)).stream()
            .filter(shard -> map.wishes().policy(shard.range()).isEmpty())
            .mapToInt(shard -> shard.replicas().size())
            .max()
            .orElse(map.directory().size());
    return new Policy(
        prefix,
        List.of(),
        prefix.isEmpty() ? Math.max(replicas, map.directory().size()) : replicas,
        false);
  }
}
