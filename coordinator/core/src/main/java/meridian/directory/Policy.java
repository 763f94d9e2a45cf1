package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RegionId;

/// Where the replicas of the keys with a prefix are to be. Of several, the longest prefix counts.
/// The empty prefix is for the directory, too.
///
/// @param regions that may have one; any, if none is named
/// @param survivesRegion whether the loss of any one region must leave a majority
/// @param isLeaderless whether its shards are to commit without their leaders
public record Policy(
    Key prefix,
    List<RegionId> regions,
    int replicas,
    boolean survivesRegion,
    boolean isLeaderless) {
  public static final String LEADER = "leader";
  public static final String LEADERLESS = "leaderless";

  public Policy {
    regions = List.copyOf(regions);
  }

  /// A policy for leader-based shards.
  public Policy(Key prefix, List<RegionId> regions, int replicas, boolean survivesRegion) {
    this(prefix, regions, replicas, survivesRegion, false);
  }

  public String commitMode() {
    return isLeaderless ? LEADERLESS : LEADER;
  }

  KeyRange keys() {
    return KeyRange.prefix(prefix);
  }

  /// Where shards must begin, so that it holds for its keys alone.
  Stream<Key> cuts() {
    return Stream.concat(Stream.of(prefix), keys().end().stream());
  }

  boolean allows(RegionId region) {
    return regions.isEmpty() || regions.contains(region);
  }

  /// What replicas in these regions do not meet, if anything.
  Optional<String> complaint(List<RegionId> placed) {
    Optional<RegionId> outside = placed.stream().filter(region -> !allows(region)).findFirst();
    if (outside.isPresent()) {
      return Optional.of("allows no replica in " + outside.get());
    }
    if (placed.size() != replicas) {
      return Optional.of("requires %d replicas, not %d".formatted(replicas, placed.size()));
    }
    return survivesRegion && !survivesRegion(placed)
        ? Optional.of(
            "requires surviving the loss of a region, and one of %s has a majority"
                .formatted(placed))
        : Optional.empty();
  }

  /// Whether replicas in these regions keep a majority without any one of them.
  static boolean survivesRegion(List<RegionId> placed) {
    return placed.stream()
        .allMatch(region -> 2 * Collections.frequency(placed, region) < placed.size());
  }
}
