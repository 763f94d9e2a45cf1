package meridian.simulate.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.LongStream;
import meridian.control.FeedAdmin;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.shard.Tuning;
import meridian.simulate.Seeds;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.control.ControlCluster;
import meridian.simulate.control.ControlPlan;
import meridian.simulate.control.SimOperator;
import meridian.simulate.fault.FeatureCoveragePoint;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.kernel.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the mixed workload in the simulator. For more seeds, run `meridian simulate --workload
/// mixed`.
class MixedLoadTest {
  @Test
  @Tag("slow")
  void backgroundWorkKeepsUp() {
    // Only the smallest change indexes overflow often enough to need the journal.
    var runs =
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(
                seed ->
                    new Simulation.Options(
                        seed, MixedLoad.NAME, Optional.empty(), Optional.empty(), true, true))
            .filter(options -> Simulation.draw(options).tuning().flushBytes() <= 512)
            .iterator();
    Seeds.runUntil(
        1,
        _ -> Simulation.run(runs.next(), Optional.empty()),
        Seeds.reached(
            FeatureCoveragePoint.FEED_RESTORED.label(),
            RepeatedRequests.ANSWERED,
            GatewayLocks.FENCED_WRITES,
            LeaseHolder.RENEWED,
            SimStores.JOURNAL_READS));
  }

  @Test
  @Tag("slow")
  void oneSeedIsOneRun() {
    var run = Seeds.resharding(MixedLoad.NAME);
    assertEquals(run.apply(2), run.apply(2));
  }

  /// While the map is unchanged, an idle standalone coordinator never reads the directory by
  /// itself.
  @Test
  void anIdleStandaloneCoordinatorConfirmsAFeed() {
    var cluster =
        new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 1_000), Trace.silent());
    try {
      var operator = new SimOperator(cluster, 10 * SimOperator.SECONDS);
      operator.awaitSetup();
      ChangeFeed feed =
          operator.retryUntilDone(
              "a feed",
              server -> {
                var feeds = new FeedAdmin(server);
                feeds.create(
                    new ChangeFeed("f", KeyRange.ALL, Timestamp.ZERO, ChangeFeed.KEEP_MILLIS_MAX));
                return feeds.find("f").orElseThrow();
              });
      ChangeFeed advanced = feed.at(feed.position().next());

      assertEquals(
          Optional.of(advanced),
          operator.ask(
              ControlCluster.COORDINATOR,
              node -> {
                var feeds = new FeedAdmin(node);
                feeds.confirm(advanced);
                return feeds.find("f").orElseThrow();
              }));
    } finally {
      cluster.close();
    }
  }
}
