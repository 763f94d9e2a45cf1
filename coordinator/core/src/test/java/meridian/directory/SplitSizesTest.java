package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;

class SplitSizesTest {
  private static final long GIB = 1L << 30;

  @Test
  void theSplitSizeGrowsWithANodesData() {
    assertTrue(splitsFirstShard(10, GIB));
    assertFalse(splitsFirstShard(300, 3 * GIB));
    assertTrue(splitsFirstShard(300, 4 * GIB));
  }

  @Test
  void missingReportsDoNotLowerTheSplitSize() {
    assertFalse(splitsFirstShard(300, 150, 3 * GIB));
    assertTrue(splitsFirstShard(300, 150, 4 * GIB));
  }

  private static boolean splitsFirstShard(int count, long firstBytes) {
    return splitsFirstShard(count, count, firstBytes);
  }

  /// All other shards have one GiB.
  private static boolean splitsFirstShard(int count, int reported, long firstBytes) {
    ClusterMap map = Maps.ofShards(3, count, 8).with(Automation.DEFAULT);
    var shards = new TreeMap<ShardId, ClusterMeasurements.Shard>();
    for (ShardMap.Shard shard : map.shardMap().shards().subList(0, reported)) {
      var bytes =
          new ClusterMeasurements.Amount(
              shard.id().equals(Maps.S1) ? firstBytes : GIB, Optional.of(Key.utf8("a")));
      shards.put(
          shard.id(),
          new ClusterMeasurements.Shard(
              Ballot.ZERO,
              shard.range(),
              bytes,
              0,
              new ClusterMeasurements.Amount(0, Optional.empty()),
              new TreeMap<>()));
    }
    var reports = new ClusterMeasurements(shards, RoundTripMatrix.UNKNOWN, new TreeMap<>());
    return new AutoSplitter()
        .next(map, _ -> true, reports, new MigrationThrottle(Duration.ZERO, Timestamp.ZERO), 0)
        .isPresent();
  }
}
