package meridian.federation.model;

/// The size of a federation, which has at most eight keys.
///
/// @param schedulesLocks whether votes also depend on time and member, as under rules Z8, Z9 and
///   J10. The model checks that such refusals are safe, not that they are fair
record ModelShape(int members, int shards, int keysPerShard, boolean schedulesLocks) {
  int faults() {
    return (members - 1) / 3;
  }

  int quorum() {
    return (members + faults()) / 2 + 1;
  }

  int keys() {
    return shards * keysPerShard;
  }

  int keysOf(int shard) {
    return BitMasks.below(keysPerShard) << (shard * keysPerShard);
  }

  int shardsOf(int keys) {
    int mask = 0;
    for (int key : BitMasks.of(keys)) {
      mask |= 1 << (key / keysPerShard);
    }
    return mask;
  }
}
