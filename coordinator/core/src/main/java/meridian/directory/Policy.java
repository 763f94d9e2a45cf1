package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RegionId;

/// The replica placement and commit mode of a key prefix. The longest matching prefix applies. The
/// empty prefix also covers the directory.
///
/// @param regions the regions that may hold replicas; empty for any
/// @param survivesRegion whether the loss of any one region must leave a majority
/// @param isLeaderless whether its shards commit without their leaders
/// @param leaderRegion the region that holds a replica of each shard, and leads while it can
public record Policy(
    Key prefix,
    List<RegionId> regions,
    int replicas,
    boolean survivesRegion,
    boolean isLeaderless,
    Optional<RegionId> leaderRegion) {
  public static final String LEADER = "leader";
  public static final String LEADERLESS = "leaderless";

  public Policy {
    regions = List.copyOf(regions);
  }

  /// A policy without a leader region.
  public Policy(
      Key prefix,
      List<RegionId> regions,
      int replicas,
      boolean survivesRegion,
      boolean isLeaderless) {
    this(prefix, regions, replicas, survivesRegion, isLeaderless, Optional.empty());
  }

  /// A policy for leader-based shards.
  public Policy(Key prefix, List<RegionId> regions, int replicas, boolean survivesRegion) {
    this(prefix, regions, replicas, survivesRegion, false);
  }

  public String commitMode() {
    return isLeaderless ? LEADERLESS : LEADER;
  }

  Policy withoutLeaderRegion() {
    return new Policy(prefix, regions, replicas, survivesRegion, isLeaderless);
  }

  KeyRange keys() {
    return KeyRange.prefix(prefix);
  }

  /// Returns the shard boundaries that separate this policy's keys from all others.
  Stream<Key> boundaries() {
    return Stream.concat(Stream.of(prefix), keys().end().stream());
  }

  boolean allows(RegionId region) {
    return regions.isEmpty() || regions.contains(region);
  }

  /// Describes how replicas in these regions violate the policy, if they do.
  Optional<String> complaint(List<RegionId> placed) {
    Optional<RegionId> outside = placed.stream().filter(region -> !allows(region)).findFirst();
    if (outside.isPresent()) {
      return Optional.of("allows no replica in " + outside.get());
    }
    if (placed.size() != replicas) {
      return Optional.of("requires %d replicas, not %d".formatted(replicas, placed.size()));
    }
    if (leaderRegion.isPresent() && !placed.contains(leaderRegion.get())) {
      return Optional.of("requires a replica in its leader region " + leaderRegion.get());
    }
    return survivesRegion && !survivesRegion(placed)
        ? Optional.of(
            "requires surviving the loss of a region, and one of %s has a majority"
                .formatted(placed))
        : Optional.empty();
  }

  /// Whether replicas in these regions keep a majority after the loss of any one region.
  static boolean survivesRegion(List<RegionId> placed) {
    return placed.stream()
        .allMatch(region -> 2 * Collections.frequency(placed, region) < placed.size());
  }
}
