package meridian.simulate.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.directory.ReplicaPlanner;
import meridian.directory.SplitPlanner;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.kernel.Trace;
import meridian.storage.Feature;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Converts the map of an upgraded cluster to pages, under client load (rule N30).
@Tag("extended")
class PagedMapTest {
  private static final NodeId N1 = new NodeId(1);

  @Test
  void aMapOfManyShardsIsConverted() {
    var cluster = new ControlCluster(1, planOfPreviousRelease(), Trace.silent());
    try {
      var operator = new SimOperator(cluster, 60 * SimOperator.SECONDS);
      operator.awaitSetup();
      assertFalse(isPaged(operator));
      split(operator, "f");
      operator.await(
          "the feature",
          () ->
              cluster.nodes().stream()
                  .allMatch(id -> cluster.process(id).orElseThrow().isInUse(Feature.MAP_PAGES)));
      split(operator, "c");
      assertTrue(isPaged(operator));
      operator.awaitService();
      assertEquals(402, operator.map().shardMap().shards().size());
      operator.await(
          "equal maps",
          () ->
              cluster.nodes().stream()
                  .allMatch(
                      id ->
                          cluster.process(id).orElseThrow().local().map().equals(operator.map())));
    } finally {
      cluster.close();
    }
  }

  private static void split(SimOperator operator, String key) {
    Key at = Key.utf8(key);
    operator.change(
        "a split",
        map -> new SplitPlanner(map, new ReplicaPlanner(map, _ -> true)).split(new ShardId(1), at));
    operator.await("the split", () -> !operator.map().cuts().isChanging());
  }

  private static boolean isPaged(SimOperator operator) {
    return operator
        .ask(N1, server -> server.directory().get(Key.tuple("map-page", 1L)).isPresent())
        .orElseThrow();
  }

  /// Returns a plan with 400 shards. All but the first have one replica, which makes the run cheap.
  private static ControlPlan planOfPreviousRelease() {
    ControlPlan usual = ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000);
    List<ShardMap.Shard> shards = new ArrayList<>();
    Key start = Key.EMPTY;
    for (int i = 1; i <= 400; i++) {
      Key end = Key.utf8("~" + (1_000 + i));
      shards.add(
          new ShardMap.Shard(
              new ShardId(i),
              i == 400 ? KeyRange.from(start) : KeyRange.of(start, end),
              1,
              i == 1 ? usual.layout().directory() : List.of(new NodeId(1 + i % 3))));
      start = end;
    }
    var layout = new ShardLayout(new ShardMap(1, shards), usual.layout().directory());
    return new ControlPlan(
        InitialClusterConfig.mapOf(3, layout),
        layout,
        usual.tuning(),
        usual.farMicros(),
        ClusterProfile.PREVIOUS,
        usual.mix(),
        usual.workload(),
        usual.thinkMicrosMax(),
        false);
  }
}
