package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.KEYS;

import java.util.OptionalInt;

/// A strict read of a random key, which must show every commit from before it began (rule O12).
final class ModelStrictRead {
  private final ModelShard shard;
  private final int key;
  private final int requiredTs;
  private int newestTs;
  private int answered;
  private int period;

  ModelStrictRead(ModelShard shard) {
    this.shard = shard;
    this.key = shard.random.nextInt(KEYS);
    this.requiredTs = shard.oracle.committed.versionTs[key];
  }

  /// Asks one replica, and returns whether the read has ended or is given up.
  boolean ask(ModelReplica replica) {
    if (replica.isDown || !replica.voter.isActive()) {
      return false;
    }
    if (answered != 0 && period != replica.log.period) {
      return true;
    }
    OptionalInt version = replica.voter.readStrictly(key);
    if (version.isEmpty()) {
      return shard.chance(20);
    }
    period = replica.log.period;
    answered |= 1 << replica.id;
    newestTs = Math.max(newestTs, version.getAsInt());
    if (Integer.bitCount(answered)
        < shard.majority - (shard.breaks(ModelFlaw.O12_READ_MINORITY) ? 1 : 0)) {
      return false;
    }
    ModelOracle.require(newestTs >= requiredTs, "a strict read misses a commit");
    ModelOracle.require(newestTs <= shard.oracle.committed.versionTs[key], "a dirty read");
    if (requiredTs > 0) {
      shard.reached.add("strict read of a commit");
    }
    return true;
  }
}
