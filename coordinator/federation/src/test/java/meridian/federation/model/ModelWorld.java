package meridian.federation.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The state that all parts of a walk share. Times are in ticks.
final class ModelWorld {
  static final int START = 50;
  static final int IDS = 64;

  /// The second configuration starts with this view. It gives one member the signer `members`.
  static final int VIEWS_PER_CONFIGURATION = 1_000;

  /// How far a request may be ahead of its block (rule J5).
  static final int AHEAD = 10;

  /// How far a block may be ahead of a replica's clock (rule J5).
  static final int SKEW = 4;

  final ModelShape shape;
  final ModelRandom random;
  final ModelScenario scenario;
  final ModelNetwork network;
  final ModelAdversary adversary;
  final ModelOracle oracle;
  final List<ModelShard> shards = new ArrayList<>();
  final List<ModelTxn> txns = new ArrayList<>();
  final List<ModelRequest> requests = new ArrayList<>();
  final List<ModelRead> reads = new ArrayList<>();
  final Set<String> reached = new HashSet<>();
  final int[] idOwner = new int[IDS];
  final int[] idTime = new int[IDS];
  private final Flaw flaw;
  int ids;
  int now = START;

  /// Orders the clients' requests and replies.
  long events;

  boolean isHealed;
  boolean areFaultySilent;

  ModelWorld(ModelShape shape, Flaw flaw, long seed) {
    this.shape = shape;
    this.flaw = flaw;
    random = new ModelRandom(seed);
    scenario = new ModelScenario(shape, random);
    areFaultySilent = scenario.startsSilent;
    network = new ModelNetwork(this);
    adversary = new ModelAdversary(this);
    oracle = new ModelOracle(this);
    for (int number = 0; number < shape.shards(); number++) {
      shards.add(new ModelShard(this, number));
    }
  }

  boolean has(Flaw wanted) {
    return flaw == wanted;
  }

  int newId(int member) {
    idOwner[ids] = member;
    idTime[ids] = now;
    return ids++;
  }

  ModelShard shardOf(int key) {
    return shards.get(key / shape.keysPerShard());
  }

  int someShards() {
    return random.percent(50)
        ? 1 << random.below(shape.shards())
        : 1 + random.below(BitMasks.below(shape.shards()));
  }

  int someHonestMember() {
    return random.bitOf(scenario.honestMembers);
  }

  int voters(int view) {
    return view < VIEWS_PER_CONFIGURATION
        ? BitMasks.below(shape.members())
        : BitMasks.below(shape.members() + 1) & ~(1 << scenario.rekeyedMember);
  }

  int count(int signers, int view) {
    return Integer.bitCount(has(Flaw.D1_OLD_KEYS_COUNT) ? signers : signers & voters(view));
  }

  /// Returns the size of a quorum, or only f + 1 under the given flaw.
  int quorumUnless(Flaw lowering) {
    return has(lowering) ? shape.faults() + 1 : shape.quorum();
  }
}
