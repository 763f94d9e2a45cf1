package meridian.config;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.shard.ShardLayout;

/// The leader placement settings of a cluster file.
///
/// ```yaml
/// leaders:
///   follow-load: true   # leaders move toward the source of their load
///   gather: false       # leaders stay spread over nearby servers
///   pin: [s1=n2, s3=n1] # fixed leaders for these shards
/// ```
///
/// @param followLoad whether leaders move toward the source of their load
/// @param pins the node that should lead each listed shard, regardless of load
/// @param gather whether leaders on nearby servers are co-located
/// @param isFollowLoadSet whether `followLoad` is explicit, and so overrides the cluster's default
public record LeaderConfig(
    boolean followLoad, SortedMap<ShardId, NodeId> pins, boolean gather, boolean isFollowLoadSet) {
  /// The settings of a file without a `leaders` section.
  public static final LeaderConfig DEFAULT = new LeaderConfig(false, new TreeMap<>(), true, false);

  public static final LeaderConfig STAY = new LeaderConfig(false, new TreeMap<>());

  private static final Pattern PIN = Pattern.compile("s?(\\d{1,9})=n?(\\d{1,9})");

  public LeaderConfig {
    pins = Collections.unmodifiableSortedMap(new TreeMap<>(pins));
  }

  public LeaderConfig(boolean followLoad, SortedMap<ShardId, NodeId> pins) {
    this(followLoad, pins, true);
  }

  public LeaderConfig(boolean followLoad, SortedMap<ShardId, NodeId> pins, boolean gather) {
    this(followLoad, pins, gather, true);
  }

  static LeaderConfig read(ConfigSection section) {
    Optional<Boolean> followLoad = section.flag("follow-load");
    boolean gather = section.flag("gather", true);
    SortedMap<ShardId, NodeId> pins = new TreeMap<>();
    for (String text : section.texts("pin")) {
      Matcher matcher = PIN.matcher(text.strip());
      if (matcher.matches()) {
        pins.put(
            new ShardId(Integer.parseInt(matcher.group(1))),
            new NodeId(Long.parseLong(matcher.group(2))));
      } else {
        section.addError(
            "pin", "'" + text + "' is not a valid pin: expected SHARD=NODE, such as s1=n2");
      }
    }
    section.rejectUnknownKeys();
    return new LeaderConfig(followLoad.orElse(false), pins, gather, followLoad.isPresent());
  }

  /// Returns an error message for each pin that is invalid in this layout.
  List<String> complaints(ShardLayout layout) {
    return pins.entrySet().stream()
        .flatMap(pin -> complaint(layout, pin.getKey(), Optional.of(pin.getValue())).stream())
        .toList();
  }

  /// Returns the reason, if any, why the shard cannot be pinned to `node`. An empty `node` means
  /// unpinning.
  public static Optional<String> complaint(
      ShardLayout layout, ShardId shard, Optional<NodeId> node) {
    Optional<ShardMap.Shard> found =
        layout.shards().stream().filter(s -> s.id().equals(shard)).findFirst();
    if (found.isEmpty()) {
      return Optional.of(
          "there is no "
              + shard
              + ": expected one of "
              + layout.shards().stream().map(ShardMap.Shard::id).sorted().toList());
    }
    List<NodeId> replicas = found.get().replicas();
    return node.filter(other -> !replicas.contains(other))
        .map(other -> other + " has no replica of " + shard + ": its replicas are on " + replicas);
  }

  /// Returns the `leaders` section of a cluster file, or an empty string for the defaults.
  String toYaml() {
    return equals(DEFAULT) ? "" : toYaml(isFollowLoadSet);
  }

  /// Returns this section's contribution to the cluster hash. The text must never change, so an
  /// omitted `follow-load` counts as false here, whatever its default.
  String hashInput() {
    return equals(DEFAULT) || equals(STAY) ? "" : toYaml(true);
  }

  private String toYaml(boolean hasFollowLoad) {
    String pinned =
        pins.entrySet().stream()
            .map(pin -> pin.getKey() + "=" + pin.getValue())
            .collect(Collectors.joining(", "));
    return "leaders: {"
        + (hasFollowLoad ? "follow-load: " + followLoad + ", " : "")
        + "pin: ["
        + pinned
        + (gather ? "]" : "], gather: false")
        + "}\n";
  }
}
