package meridian.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.shard.ShardLayout;
import meridian.storage.Feature;

/// The settings that an operator can change while the cluster runs.
public final class LiveSettings {
  /// This is off by default, and has no key in the cluster file.
  public static final String ALLOW_DORMANCY = "shards.allow-dormancy";

  private static final String FOLLOW_LOAD = "leaders.follow-load";
  private static final String GATHER = "leaders.gather";
  private static final String PIN = "leaders.pin.";
  private static final String NONE = "none";

  private LiveSettings() {}

  /// Rejects an unknown setting or an invalid value.
  public static void check(String name, String value, ClusterMap map)
      throws ChangeRefusedException {
    if (name.startsWith(PIN)) {
      Optional<String> complaint =
          LeaderConfig.complaint(
              new ShardLayout(map.shardMap(), map.directory()), pinned(name), pin(value));
      if (complaint.isPresent()) {
        throw new ChangeRefusedException(complaint.get());
      }
    } else if (name.startsWith(LiveClockSettings.PREFIX)) {
      LiveClockSettings.check(name, value);
    } else if (name.equals("shards.allow-map-pages")) {
      throw new ChangeRefusedException(
          name + " is no longer a setting, since large maps always get pages: omit it");
    } else if (!name.equals(FOLLOW_LOAD) && !name.equals(GATHER) && !name.equals(ALLOW_DORMANCY)) {
      throw new ChangeRefusedException(
          "unknown setting '%s': expected %s, %s, %sSHARD, %s, %s or %s"
              .formatted(
                  name,
                  FOLLOW_LOAD,
                  GATHER,
                  PIN,
                  ALLOW_DORMANCY,
                  LiveClockSettings.BOUND,
                  LiveClockSettings.PREFER));
    } else if (!List.of("true", "false").contains(value)) {
      throw new ChangeRefusedException("%s must be true or false, not '%s'".formatted(name, value));
    }
  }

  /// Returns the cluster file's leader placement, overridden by the live settings.
  public static LeaderConfig leaders(LeaderConfig ofFile, SortedMap<String, String> settings) {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>(ofFile.pins());
    settings.forEach(
        (name, value) -> {
          if (name.startsWith(PIN)) {
            pin(value)
                .ifPresentOrElse(
                    node -> pins.put(pinned(name), node), () -> pins.remove(pinned(name)));
          }
        });
    return new LeaderConfig(
        Optional.ofNullable(settings.get(FOLLOW_LOAD))
            .map(Boolean::valueOf)
            .orElse(ofFile.followLoad()),
        pins,
        Optional.ofNullable(settings.get(GATHER)).map(Boolean::valueOf).orElse(ofFile.gather()),
        ofFile.isFollowLoadSet() || settings.containsKey(FOLLOW_LOAD));
  }

  /// Whether leaders move toward their clients although `follow-load` is not set. This default
  /// applies only to clusters that span several regions, and were created by a release that has it.
  /// Within one region, it would prevent the co-location of leaders on nearby servers (rule B13).
  public static boolean followsLoadByDefault(
      ClusterFile file, ClusterMap map, Predicate<Feature> isInUse) {
    return isInUse.test(Feature.LOAD_FOLLOWING)
        && !file.leaders().isFollowLoadSet()
        && !map.wishes().settings().containsKey(FOLLOW_LOAD)
        && map.nodes().values().stream().map(ClusterMap.Node::region).distinct().limit(2).count()
            > 1;
  }

  /// Returns the effective settings by name.
  public static SortedMap<String, String> effectiveSettings(
      ClusterFile file, ClusterMap map, Predicate<Feature> isInUse) {
    SortedMap<String, String> all = effectiveSettings(file, map);
    if (followsLoadByDefault(file, map, isInUse)) {
      all.put(FOLLOW_LOAD, "true");
    }
    return all;
  }

  /// Returns the effective settings by name, ignoring the defaults that apply only to new clusters.
  public static SortedMap<String, String> effectiveSettings(ClusterFile file, ClusterMap map) {
    LeaderConfig leaders = leaders(file.leaders(), map.wishes().settings());
    SortedMap<String, String> all =
        new TreeMap<>(Map.of(FOLLOW_LOAD, String.valueOf(leaders.followLoad())));
    all.put(GATHER, String.valueOf(leaders.gather()));
    leaders.pins().forEach((shard, node) -> all.put(PIN + shard, node.toString()));
    all.putAll(new LiveClockSettings(file, map).shown());
    all.put(ALLOW_DORMANCY, String.valueOf(map.wishes().isEnabled(ALLOW_DORMANCY)));
    return all;
  }

  private static ShardId pinned(String name) {
    return MapFile.shard(name.substring(PIN.length()));
  }

  private static Optional<NodeId> pin(String value) {
    return value.equals(NONE) ? Optional.empty() : Optional.of(MapFile.node(value));
  }
}
