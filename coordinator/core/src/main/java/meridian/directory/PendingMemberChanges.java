package meridian.directory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;

/// Tracks the servers that pending membership requests may add to a shard, so that no retired
/// server becomes a member (rule N7). The directory records them before a request is sent. A
/// request names the configuration that it replaces, so it expires, with any late duplicates, once
/// the shard has a later one.
public final class PendingMemberChanges {
  /// The name prefix of an internal setting, followed by the shard and its configuration number.
  /// The value lists servers.
  static final String PREFIX = "ordered.";

  private PendingMemberChanges() {}

  /// Returns the map with a request's new members recorded; unchanged if the request has expired.
  ///
  /// @throws ChangeRefusedException if one of them must not get a replica
  public static ClusterMap with(ClusterMap map, MembershipOrder order)
      throws ChangeRefusedException {
    Optional<Shard> found = map.shard(order.shard());
    if (found.isEmpty()) {
      return map;
    }
    Shard shard = found.get();
    new ReplicaPlanner(map, any -> true).checkNewMembers(order);
    if (order.present() < shard.configuration()) {
      return map;
    }
    if (order.present() > shard.configuration()) {
      throw ChangeRefusedException.temporary(
          "%s is in configuration %d, not %d: plan the change again"
              .formatted(order.shard(), shard.configuration(), order.present()));
    }
    SortedSet<String> servers = servers(map, shard);
    int recorded = servers.size();
    order.members().stream()
        .filter(server -> !shard.members().contains(server))
        .forEach(server -> servers.add(server.toString()));
    return servers.size() == recorded
        ? map
        : map.with(map.wishes().with(Map.of(name(shard), String.join(" ", servers))));
  }

  public static ClusterMap withAll(ClusterMap map, List<MembershipOrder> orders)
      throws ChangeRefusedException {
    ClusterMap all = map;
    for (MembershipOrder order : orders) {
      all = with(all, order);
    }
    return all;
  }

  /// For each shard that may still add `server`, returns a request that advances its configuration
  /// and so expires the pending ones.
  public static List<MembershipOrder> expiring(ClusterMap map, NodeId server) {
    return map.shards().values().stream()
        .filter(shard -> servers(map, shard).contains(server.toString()))
        .map(shard -> new MembershipOrder(shard.shard().id(), shard.configuration(), List.of()))
        .toList();
  }

  /// Returns the map without expired requests.
  public static ClusterMap pruned(ClusterMap map) {
    Set<String> open =
        map.shards().values().stream().map(PendingMemberChanges::name).collect(Collectors.toSet());
    SortedMap<String, String> settings = new TreeMap<>(map.wishes().settings());
    settings.keySet().removeIf(name -> name.startsWith(PREFIX) && !open.contains(name));
    return map.with(new OperatorSettings(map.automation(), map.wishes().policies(), settings));
  }

  private static String name(Shard shard) {
    return PREFIX + shard.shard().id() + "." + shard.configuration();
  }

  private static SortedSet<String> servers(ClusterMap map, Shard shard) {
    String names = map.wishes().settings().getOrDefault(name(shard), "");
    return new TreeSet<>(names.isEmpty() ? List.of() : List.of(names.split(" ", -1)));
  }
}
