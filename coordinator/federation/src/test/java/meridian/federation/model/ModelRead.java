package meridian.federation.model;

import java.util.Map;
import java.util.TreeMap;

/// A strict read of one key (rule U1).
final class ModelRead {
  final int key;
  final ModelReplica replica;
  final long began;
  private final ModelWorld world;
  private final Map<Integer, Integer> heights = new TreeMap<>();

  /// The event at which the client got the result, or 0.
  long ended;

  int writer;

  private ModelRead(ModelWorld world, int member, int key) {
    this.world = world;
    this.key = key;
    replica = world.shardOf(key).replicas.get(member);
    began = ++world.events;
  }

  static void begin(ModelWorld world, int member, int key) {
    world.reads.add(new ModelRead(world, member, key));
    world.reads.getLast().ask();
  }

  private void ask() {
    if (replica.isUp()) {
      replica.broadcast(new ModelMessage.AskHeight(this));
    }
    if (world.scenario.forges) {
      world.adversary.send(replica, new ModelMessage.Height(this, world.random.oneOf(0, 0, 9_999)));
    }
  }

  void onHeight(int from, int height) {
    heights.merge(from, height, Math::min);
  }

  void tick() {
    ModelState state = replica.state();
    int reached = 0;
    for (var reply : heights.entrySet()) {
      reached |= reply.getValue() <= replica.applied.block().height ? 1 << reply.getKey() : 0;
    }
    if (replica.isUp()
        && world.count(reached, state.configuration * ModelWorld.VIEWS_PER_CONFIGURATION)
            >= world.quorumUnless(Flaw.U1_FEW_HEIGHTS)
        && (!state.isLocked(1 << key, 0) || world.has(Flaw.U1_IGNORES_PREPARED))) {
      writer = state.latest[key].writer();
      ended = ++world.events;
      world.reached.add("strict read");
    }
    if (world.now % 10 == 0) {
      ask();
    }
  }
}
