package meridian.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.sim.Chance;
import meridian.sim.ChosenLog;
import meridian.sim.World;

/// An operator who has groups change their members while clients work.
final class MemberChanges {
  private static final long SECONDS = 1_000_000;

  private final World world;
  private final Plan plan;
  private final ChosenLog chosen;
  private final Chance chance;
  private final Directory directory;

  MemberChanges(World world, Plan plan, ChosenLog chosen, Directory directory, Chance chance) {
    this.directory = directory;
    this.world = world;
    this.plan = plan;
    this.chosen = chosen;
    this.chance = chance;
  }

  /// Changes members between two times.
  void begin(long fromMicros, long toMicros) {
    world.at(fromMicros, () -> order(toMicros));
  }

  /// How often the members of some group have changed.
  long count() {
    return plan.layout().shards().stream()
        .mapToLong(shard -> chosen.configurations(shard.id()).lastKey())
        .sum();
  }

  /// Wants other members, and says so a few times: a leader that has just been elected forgets it.
  private void order(long toMicros) {
    ShardId shard = chance.pick(directory.shards()).id();
    SortedMap<Integer, List<NodeId>> configurations = chosen.configurations(shard);
    var order =
        new PaxosMessage.ChangeMembers(
            shard, configurations.lastKey(), next(configurations.lastEntry().getValue()));
    for (int times = 0; times < 4; times++) {
      world.after(
          times * SECONDS,
          () ->
              plan.servers()
                  .forEach(
                      server ->
                          world
                              .machine(server)
                              .arrive(new Input.Deliver(server, Timestamp.ZERO, order))));
    }
    if (world.nowMicros() < toMicros) {
      world.after(chance.between(SECONDS, 5 * SECONDS), () -> order(toMicros));
    }
  }

  /// Mostly one node for another; now and then more members, or fewer.
  private List<NodeId> next(List<NodeId> present) {
    List<NodeId> next = new ArrayList<>(present);
    next.remove((int) chance.between(0, next.size() - 1));
    int size = chance.percent(75) ? present.size() : present.size() == 3 ? 5 : 3;
    while (next.size() > size) {
      next.remove((int) chance.between(0, next.size() - 1));
    }
    while (next.size() < size) {
      NodeId node = chance.pick(plan.servers());
      if (!next.contains(node)) {
        next.add((int) chance.between(0, next.size()), node);
      }
    }
    return next;
  }
}
