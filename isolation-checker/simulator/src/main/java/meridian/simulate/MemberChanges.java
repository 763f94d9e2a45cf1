package meridian.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.sim.Chance;
import meridian.sim.ChosenLog;
import meridian.sim.World;

/// An operator who has groups change their members while clients work, and repeats each order until
/// it is carried out. After the faults, the operator replaces a lost server in all its groups.
final class MemberChanges {
  private static final long SECONDS = 1_000_000;
  private static final long REPEAT_MICROS = 300_000;

  private final World world;
  private final Plan plan;
  private final ChosenLog chosen;
  private final Chance chance;
  private final Directory directory;
  private final SortedMap<ShardId, PaxosMessage.ChangeMembers> orders = new TreeMap<>();
  private boolean isOrdering;

  MemberChanges(World world, Plan plan, ChosenLog chosen, Directory directory, Chance chance) {
    this.directory = directory;
    this.world = world;
    this.plan = plan;
    this.chosen = chosen;
    this.chance = chance;
  }

  void begin() {
    isOrdering = true;
    orderAny();
    repeat();
  }

  /// Orders nothing further, except to replace a lost server.
  void end() {
    isOrdering = false;
  }

  /// How often the members of some group have changed.
  long count() {
    return plan.layout().shards().stream()
        .mapToLong(shard -> chosen.configurations(shard.id()).lastKey())
        .sum();
  }

  /// A change that has not ended, if there is one.
  Optional<String> unfinished() {
    for (ShardMap.Shard shard : directory.shards()) {
      ShardId id = shard.id();
      long last = chosen.chosenThrough(id);
      if (orders.containsKey(id)) {
        return Optional.of(orders.get(id) + " is not carried out from " + members(id));
      }
      if (last == 0 || chosen.entry(id, last).origin().configuration() < number(id)) {
        return Optional.of(id + " does not begin its configuration " + members(id));
      }
      if (hasLost(members(id))) {
        return Optional.of(id + " still has a lost member among " + members(id));
      }
    }
    return Optional.empty();
  }

  private void orderAny() {
    if (isOrdering) {
      ShardId shard = chance.pick(directory.shards()).id();
      order(shard, next(members(shard)));
      world.after(chance.between(0, (plan.isSwarm() ? 2 : 5) * SECONDS), this::orderAny);
    }
  }

  private void order(ShardId shard, List<NodeId> next) {
    orders.put(shard, new PaxosMessage.ChangeMembers(shard, number(shard), next));
  }

  /// A leader that has just been elected knows of no order.
  private void repeat() {
    List<ShardId> shards = directory.shards().stream().map(ShardMap.Shard::id).toList();
    orders.keySet().retainAll(shards);
    orders.values().removeIf(order -> isDone(order) || isHopeless(order));
    for (ShardId shard : shards) {
      if (!isOrdering && !orders.containsKey(shard) && hasLost(members(shard))) {
        order(shard, withoutLost(members(shard)));
      }
    }
    for (PaxosMessage.ChangeMembers order : orders.values()) {
      for (NodeId server : plan.servers()) {
        world.machine(server).arrive(new Input.Deliver(server, Timestamp.ZERO, order));
      }
    }
    world.after(REPEAT_MICROS, this::repeat);
  }

  private boolean isDone(PaxosMessage.ChangeMembers order) {
    return number(order.shard()) > order.present()
        || order.members().equals(members(order.shard()));
  }

  /// Whether a lost server would have to become a member.
  private boolean isHopeless(PaxosMessage.ChangeMembers order) {
    List<NodeId> present = members(order.shard());
    return order.members().stream().anyMatch(node -> isLost(node) && !present.contains(node));
  }

  /// Mostly one node for another; now and then any servers at all, more of them or fewer.
  private List<NodeId> next(List<NodeId> present) {
    List<NodeId> next = new ArrayList<>(present);
    int size = present.size();
    if (chance.percent(plan.has(Ingredient.SINGLE_REPLICAS) ? 60 : 25)) {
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
        plan.has(Ingredient.SINGLE_REPLICAS) ? List.of(1, 1, 1, 3) : List.of(3, 3, 5);
    return sizes.stream().filter(size -> size <= plan.servers().size()).toList();
  }

  /// Another server in the place of the lost one; three members where there is no other.
  private List<NodeId> withoutLost(List<NodeId> present) {
    List<NodeId> alive =
        Stream.concat(present.stream(), plan.servers().stream())
            .distinct()
            .filter(node -> !isLost(node))
            .toList();
    return alive.subList(0, alive.size() >= present.size() ? present.size() : 3);
  }

  private boolean hasLost(List<NodeId> nodes) {
    return nodes.stream().anyMatch(this::isLost);
  }

  private boolean isLost(NodeId node) {
    return world.machine(node).isDestroyed();
  }

  private int number(ShardId shard) {
    return chosen.configurations(shard).lastKey();
  }

  private List<NodeId> members(ShardId shard) {
    return chosen.configurations(shard).lastEntry().getValue();
  }
}
