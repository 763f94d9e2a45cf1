package meridian.directory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.Planner.Order;
import meridian.model.NodeId;

/// The servers that an order may still make members of a shard (rule N7). The directory records
/// them before the order is sent. An order names the configuration that it follows, so it expires,
/// with all its late copies, when the shard has a later one.
public final class OpenOrders {
  /// Begins the name of a setting that operators cannot change. The shard and the number of its
  /// configuration follow. The value lists servers.
  static final String PREFIX = "ordered.";

  private OpenOrders() {}

  /// The map with the new members of an order; the same map if the order has expired.
  ///
  /// @throws Refused if one of them must not get a replica
  public static ClusterMap with(ClusterMap map, Order order) throws Refused {
    Optional<Shard> found = map.shard(order.shard());
    if (found.isEmpty()) {
      return map;
    }
    Shard shard = found.get();
    new Planner(map, any -> true).checkNewMembers(order);
    if (order.present() < shard.configuration()) {
      return map;
    }
    if (order.present() > shard.configuration()) {
      throw Refused.temporary(
          "%s is in configuration %d, not %d: plan the change again"
              .formatted(order.shard(), shard.configuration(), order.present()));
    }
    SortedSet<String> servers = servers(map, shard);
    order.members().stream()
        .filter(server -> !shard.members().contains(server))
        .forEach(server -> servers.add(server.toString()));
    return servers.isEmpty()
        ? map
        : map.with(map.wishes().with(Map.of(name(shard), String.join(" ", servers))));
  }

  /// For each shard of which a server may become a member, the order that makes the others expire.
  public static List<Order> expiring(ClusterMap map, NodeId server) {
    return map.shards().values().stream()
        .filter(shard -> servers(map, shard).contains(server.toString()))
        .map(shard -> new Order(shard.shard().id(), shard.configuration(), List.of()))
        .toList();
  }

  /// The map without orders that have expired.
  public static ClusterMap pruned(ClusterMap map) {
    List<String> open = map.shards().values().stream().map(OpenOrders::name).toList();
    SortedMap<String, String> settings = new TreeMap<>(map.wishes().settings());
    settings.keySet().removeIf(name -> name.startsWith(PREFIX) && !open.contains(name));
    return map.with(new Wishes(map.automation(), map.wishes().policies(), settings));
  }

  private static String name(Shard shard) {
    return PREFIX + shard.shard().id() + "." + shard.configuration();
  }

  private static SortedSet<String> servers(ClusterMap map, Shard shard) {
    String names = map.wishes().settings().getOrDefault(name(shard), "");
    return new TreeSet<>(names.isEmpty() ? List.of() : List.of(names.split(" ", -1)));
  }
}
