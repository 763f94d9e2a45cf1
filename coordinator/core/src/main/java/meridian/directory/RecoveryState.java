package meridian.directory;

import static meridian.directory.RisingSettings.count;
import static meridian.directory.RisingSettings.number;
import static meridian.directory.RisingSettings.raised;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.identity.Epoch;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// What the cluster map records of recoveries: the last one that has finished, and the replica
/// counts that shards have yet to regain.
public final class RecoveryState {
  private static final String FINISHED = "rebuild.epoch";
  private static final String BEGAN = "rebuild.began.";
  private static final String REPORT = "rebuild.report";
  private static final String REPLICAS = "rebuild.replicas.";

  private RecoveryState() {}

  /// Whether the recovery that began an epoch is unfinished, as far as this map shows.
  public static boolean isRecovering(ClusterMap map, Epoch epoch) {
    return !epoch.isFirst() && number(map, FINISHED) < epoch.number();
  }

  /// Returns the map with the time at which an epoch's recovery began and with a new random number
  /// (rule N36), unless it has that time.
  public static ClusterMap begun(ClusterMap map, Epoch epoch, Timestamp now, long random) {
    String name = BEGAN + epoch.number();
    return number(map, name) > 0
        ? map
        : RebuildHistory.withRandom(raised(map, name, now.millis()), random);
  }

  /// Whether a timestamp precedes the finished recovery that began an epoch.
  public static boolean precedes(Timestamp time, ClusterMap map, Epoch epoch) {
    return !epoch.isFirst() && time.millis() <= number(map, BEGAN + epoch.number());
  }

  /// The number of the last epoch whose recovery has finished.
  public static int finishedEpoch(ClusterMap map) {
    return count(map, FINISHED);
  }

  static boolean hasRecovered(ClusterMap map) {
    return number(map, FINISHED) > 0;
  }

  public static ClusterMap finished(ClusterMap map, Epoch epoch) {
    return raised(raised(map, REPORT, report(map, epoch)), FINISHED, epoch.number());
  }

  /// The number of the last recovery's report: its first epoch. It has several if it lost a
  /// survivor.
  public static int report(ClusterMap map, Epoch epoch) {
    return isRecovering(map, epoch) ? count(map, FINISHED) + 1 : count(map, REPORT);
  }

  /// Returns the map with the fenced servers retired, and with the sizes of the shards to rebuild.
  public static ClusterMap prepared(
      ClusterMap map, Epoch epoch, RecoveryPlan plan, Predicate<NodeId> isUp) {
    if (!isRecovering(map, epoch)) {
      return map; // Servers may have joined since.
    }
    ClusterMap next =
        map.directory().size() < epoch.directorySize()
            ? raised(map, REPLICAS + ShardId.DIRECTORY, epoch.directorySize())
            : map;
    for (ClusterMap.Node node : map.nodes().values()) {
      if (!epoch.survivors().contains(node.id()) && !isUp.test(node.id())) {
        next = next.with(node.in(ClusterMap.State.RETIRED));
      }
    }
    for (RecoveryPlan.Shard shard : plan.with(RecoveryPlan.Fate::isRebuilt)) {
      next = raised(next, REPLICAS + shard.id(), shard.size());
    }
    return next;
  }

  /// The replica count that a shard has yet to regain, or 0.
  public static int wantedReplicas(ClusterMap map, ShardId id) {
    return count(map, REPLICAS + id);
  }

  /// Returns the map in which a shard regains at most the replica count that an operator has set.
  public static ClusterMap limited(ClusterMap map, ShardId id, int replicas) {
    return replicas < wantedReplicas(map, id)
        ? map.with(map.wishes().with(Map.of(REPLICAS + id, String.valueOf(replicas))))
        : map;
  }

  /// Passes a source's count on to its planned target, which starts with the same few members.
  public static ClusterMap inherited(ClusterMap map) {
    return map.cuts()
        .migrations()
        .plan()
        .map(plan -> raised(map, REPLICAS + plan.target(), wantedReplicas(map, plan.from())))
        .orElse(map);
  }

  /// Returns the map without the counts that are reached, or that a policy overrides.
  public static ClusterMap pruned(ClusterMap map, Epoch epoch) {
    if (epoch.isFirst() || isRecovering(map, epoch)) {
      return map;
    }
    SortedMap<String, String> settings = new TreeMap<>(map.wishes().settings());
    Set<String> open =
        map.shards().values().stream()
            .map(ClusterMap.Shard::shard)
            .filter(shard -> shard.replicas().size() < wantedReplicas(map, shard.id()))
            .filter(
                shard ->
                    map.wishes()
                        .policy(shard.range())
                        .filter(policy -> policy.replicas() <= shard.replicas().size())
                        .isEmpty())
            .map(shard -> REPLICAS + shard.id())
            .collect(Collectors.toSet());
    settings.keySet().removeIf(name -> name.startsWith(REPLICAS) && !open.contains(name));
    return map.with(new OperatorSettings(map.automation(), map.wishes().policies(), settings));
  }
}
