package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Delays, reorders and drops messages, also by their type.
final class ModelNetwork {
  private record Delivery(int from, ModelReplica to, ModelMessage message) {}

  /// @param receivers for each sender, the replicas that it hardly reaches
  private record Cut(ModelShard shard, Class<?> type, List<Integer> receivers) {}

  /// Repetitions favor the phases of agreement.
  private static final List<Class<?>> CUT_TYPES =
      List.of(
          ModelMessage.Submit.class,
          ModelMessage.Propose.class,
          ModelMessage.Propose.class,
          ModelMessage.Prepare.class,
          ModelMessage.Prepare.class,
          ModelMessage.Prepare.class,
          ModelMessage.Prepare.class,
          ModelMessage.Commit.class,
          ModelMessage.Commit.class,
          ModelMessage.Commit.class,
          ModelMessage.Status.class,
          ModelViewChange.class,
          ModelMessage.Tentative.class,
          ModelMessage.Relay.class);

  private final ModelWorld world;
  private final ModelRandom random;
  private final Map<Integer, List<Delivery>> byArrival = new HashMap<>();
  private final List<Cut> cuts = new ArrayList<>();

  ModelNetwork(ModelWorld world) {
    this.world = world;
    random = world.random;
  }

  void send(ModelReplica from, ModelReplica to, ModelMessage message) {
    boolean isReliable = world.isHealed || to == from;
    if (!from.isHonest
        && (world.areFaultySilent || !(isReliable || BitMasks.has(from.audience, to.index)))) {
      return;
    }
    int delay = isReliable ? 1 : 1 + random.below(world.scenario.delayMax);
    if (!isReliable && isCut(from, to, message)) {
      if (random.percent(70)) {
        return;
      }
      delay = 5 + random.below(50);
    }
    deliverAfter(delay, from.signer, to, message);
  }

  private boolean isCut(ModelReplica from, ModelReplica to, ModelMessage message) {
    for (Cut cut : cuts) {
      if (cut.shard == from.shard
          && cut.type.isInstance(message)
          && BitMasks.has(cut.receivers.get(from.index), to.index)) {
        return true;
      }
    }
    return false;
  }

  void deliverAfter(int delay, int from, ModelReplica to, ModelMessage message) {
    byArrival
        .computeIfAbsent(world.now + delay, _ -> new ArrayList<>())
        .add(new Delivery(from, to, message));
  }

  void deliverDue() {
    List<Delivery> due = byArrival.getOrDefault(world.now, List.of());
    while (!due.isEmpty()) {
      Delivery next = due.set(random.below(due.size()), due.getLast());
      due.removeLast();
      if (next.to.isUp()) {
        next.to.receive(next.from, next.message);
      }
    }
  }

  void repartition(ModelShard shard) {
    int size = shard.replicas.size();
    cuts.removeIf(cut -> cut.shard == shard);
    for (ModelReplica replica : shard.replicas) {
      if (!replica.isHonest) {
        replica.audience = random.percent(30) ? -1 : random.below(1 << size);
      }
    }
    if (!random.percent(world.scenario.partitionPercent)) {
      return;
    }
    if (random.percent(30)) {
      int side = random.below(1 << size);
      cuts.add(
          new Cut(
              shard,
              ModelMessage.class,
              shard.replicas.stream()
                  .map(from -> BitMasks.has(side, from.index) ? ~side : side)
                  .toList()));
    }
    for (int left = random.below(4); left > 0; left--) {
      Class<?> type = random.pick(CUT_TYPES);
      int deaf = random.percent(50) ? ~(1 << random.below(size)) : random.below(1 << size);
      cuts.add(
          new Cut(
              shard,
              type,
              shard.replicas.stream()
                  .map(_ -> random.percent(85) ? deaf : random.below(1 << size))
                  .toList()));
    }
  }
}
