package meridian.simulate.fixed;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;

/// A simulated operator that orders random member changes under client load, and repeats each order
/// until it is carried out. After the faults, it replaces a lost server in all its groups.
final class MemberChangeDriver {
  private static final long SECONDS = 1_000_000;
  private static final long REPEAT_MICROS = 300_000;

  private final FixedCluster cluster;
  private final World world;
  private final SimulationPlan plan;
  private final SeededRandom chance;
  private final SortedMap<ShardId, MembershipOrder> orders = new TreeMap<>();
  private final SortedMap<ShardId, AdminCommandSender> senders = new TreeMap<>();
  private boolean isOrdering;

  MemberChangeDriver(FixedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.plan = cluster.plan();
    this.chance = world.chance("changes of members");
  }

  void begin() {
    isOrdering = true;
    orderAny();
    repeat();
  }

  /// Stops requesting membership changes, except to replace a lost server.
  void end() {
    isOrdering = false;
  }

  /// Returns the total number of member changes of the initial shards.
  long count() {
    return plan.layout().shards().stream()
        .mapToLong(shard -> cluster.oracles().chosenLog().configurations(shard.id()).lastKey())
        .sum();
  }

  /// A change that has not ended, if there is one.
  Optional<String> unfinished() {
    if (!senders.values().stream().allMatch(AdminCommandSender::isIdle)) {
      return Optional.of("a command to change members does not end");
    }
    return orders.values().stream().findFirst().map(order -> order + " is not carried out");
  }

  private void orderAny() {
    if (isOrdering) {
      ClusterMap.Shard shard = chance.pick(List.copyOf(cluster.map().shards().values()));
      send(order(shard, next(shard.members())));
      world.after(chance.between(0, (plan.isSwarm() ? 2 : 5) * SECONDS), this::orderAny);
    }
  }

  private MembershipOrder order(ClusterMap.Shard shard, List<NodeId> next) {
    MembershipOrder order = new MembershipOrder(shard.shard().id(), shard.configuration(), next);
    orders.put(order.shard(), order);
    return order;
  }

  private void send(MembershipOrder order) {
    senders
        .computeIfAbsent(order.shard(), any -> new AdminCommandSender(cluster, chance))
        .offer(server -> server.admin().order(order, false));
  }

  /// Resends pending membership changes periodically, because a newly elected leader does not know
  /// them.
  private void repeat() {
    ClusterMap map = cluster.map();
    orders
        .values()
        .removeIf(
            order -> map.shard(order.shard()).filter(shard -> isOpen(order, shard)).isEmpty());
    for (ClusterMap.Shard shard : map.shards().values()) {
      ShardId id = shard.shard().id();
      // Replace a lost member, or cancel leftover replica copies by requesting the unchanged
      // membership.
      if (!isOrdering && !orders.containsKey(id) && (hasLost(shard.members()) || hasCopies(id))) {
        order(shard, withoutLost(shard.members()));
      }
    }
    orders.values().forEach(this::send);
    world.after(REPEAT_MICROS, this::repeat);
  }

  /// Whether a membership change is still pending and does not add a lost server.
  private boolean isOpen(MembershipOrder order, ClusterMap.Shard shard) {
    List<NodeId> present = shard.members();
    return shard.configuration() <= order.present()
        && !order.members().equals(present)
        && order.members().stream().noneMatch(node -> isLost(node) && !present.contains(node));
  }

  private boolean hasCopies(ShardId shard) {
    return cluster.servers().stream()
        .flatMap(server -> cluster.process(server).stream())
        .flatMap(server -> server.replicas().stream())
        .anyMatch(replica -> replica.shard().equals(shard) && !replica.copies().isEmpty());
  }

  /// Draws the next members: either replaces one node, or picks a random set of a random size. With
  /// [PartialStateRestarts], it usually picks a single new member.
  private List<NodeId> next(List<NodeId> present) {
    List<NodeId> others = plan.servers().stream().filter(node -> !present.contains(node)).toList();
    if (plan.has(DisruptionKind.PARTIAL_RESTARTS) && !others.isEmpty() && chance.percent(75)) {
      return List.of(chance.pick(others));
    }
    List<NodeId> next = new ArrayList<>(present);
    int size = present.size();
    if (chance.percent(plan.has(DisruptionKind.SINGLE_REPLICAS) ? 60 : 25)) {
      next.clear();
      size = chance.pick(sizes());
    } else {
      next.remove((int) chance.between(0, size - 1));
    }
    while (next.size() < size) {
      NodeId node = chance.pick(plan.servers());
      if (!next.contains(node)) {
        next.add((int) chance.between(0, next.size()), node);
      }
    }
    return next;
  }

  private List<Integer> sizes() {
    List<Integer> sizes =
        plan.has(DisruptionKind.SINGLE_REPLICAS) ? List.of(1, 1, 1, 3) : List.of(3, 3, 5);
    return sizes.stream().filter(size -> size <= plan.servers().size()).toList();
  }

  /// Returns the members with the lost server replaced, or shrunk to three if there is no spare.
  /// With fewer than three live servers, returns them unchanged.
  private List<NodeId> withoutLost(List<NodeId> present) {
    List<NodeId> alive =
        Stream.concat(present.stream(), plan.servers().stream())
            .distinct()
            .filter(node -> !isLost(node))
            .toList();
    int size = alive.size() >= present.size() ? present.size() : 3;
    return size <= alive.size() ? alive.subList(0, size) : present;
  }

  private boolean hasLost(List<NodeId> nodes) {
    return nodes.stream().anyMatch(this::isLost);
  }

  private boolean isLost(NodeId node) {
    return world.machine(node).isDestroyed();
  }
}
