package meridian.federation.model;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import meridian.federation.model.ModelBlockBuilder.Trick;

/// The kinds and rates of faults in one walk.
final class ModelScenario {
  /// How many processes run the protocol with each faulty key: none, one, or twins.
  final int faultyCopies;

  final boolean startsSilent;

  /// Whether a [ModelAdversary] also uses the faulty keys.
  final boolean forges;

  final boolean demandsViews;
  final boolean collects;

  /// Whether clients keep asking for fast votes, mostly for reads.
  final boolean stressesFastPath;

  final int crashPercent;
  final int delayMax;

  /// The keys that only programs may write.
  final int guardedKeys;

  final OptionalInt rekeyAt;
  final int rekeyedMember;
  final int rogueMember;

  /// The faulty signers of each shard.
  final int[] faulty;

  final int honestMembers;
  final Trick trick;
  int faultTicks;
  int partitionPercent;
  int partitionTicks;
  int deposePercent;
  int loadPercent;
  int echoPercent;
  boolean hasFastPath;

  ModelScenario(ModelShape shape, ModelRandom random) {
    int mode = random.below(10);
    faultyCopies = mode <= 3 ? Math.min(mode, 2) : 0;
    startsSilent = mode == 0;
    forges = mode >= 3;
    faultTicks = random.oneOf(60, 100, 160);
    partitionPercent = random.oneOf(20, 60, 90, 100);
    partitionTicks = random.oneOf(4, 8, 20);
    deposePercent = random.oneOf(0, 2, 5, 10);
    crashPercent = random.oneOf(0, 0, 3, 15, 40);
    loadPercent = random.oneOf(8, 15, 30);
    demandsViews = random.percent(8);
    collects = random.percent(40);
    hasFastPath = random.percent(75);
    echoPercent = random.oneOf(30, 60, 100);
    delayMax = random.oneOf(1, 2, 4);
    guardedKeys = random.percent(40) ? 1 : 0;
    stressesFastPath = random.percent(25);
    if (stressesFastPath) {
      hasFastPath = true;
      deposePercent = random.oneOf(5, 10);
      partitionPercent = 90;
      partitionTicks = 4;
      faultTicks = 160;
      loadPercent = 15;
      echoPercent = 100;
    }
    rekeyAt =
        random.percent(20)
            ? OptionalInt.of(ModelWorld.START + random.below(faultTicks))
            : OptionalInt.empty();
    faulty = drawFaulty(shape, random);
    honestMembers =
        BitMasks.below(shape.members()) & ~Arrays.stream(faulty).reduce(0, (a, b) -> a | b);
    rogueMember = random.bitOf(faulty[0]);
    rekeyedMember = random.percent(50) ? rogueMember : random.below(shape.members());
    trick = random.pick(List.of(Trick.values()));
  }

  /// Prefers each shard's first two leaders.
  private static int[] drawFaulty(ModelShape shape, ModelRandom random) {
    int[] faulty = new int[shape.shards()];
    for (int shard = 0; shard < faulty.length; shard++) {
      if (shard > 0 && random.percent(60)) {
        faulty[shard] = faulty[0];
      }
      while (Integer.bitCount(faulty[shard]) < shape.faults()) {
        int member =
            random.percent(40)
                ? (shard + random.below(2)) % shape.members()
                : random.below(shape.members());
        faulty[shard] |= 1 << member;
      }
    }
    return faulty;
  }
}
