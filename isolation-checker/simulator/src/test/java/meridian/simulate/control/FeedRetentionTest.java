package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.control.FeedAdmin;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.participant.group.ProtectedTimestamps;
import meridian.participant.group.Settings;
import meridian.shard.Tuning;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.control.AdminEpisodes.Kind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.Trace;
import meridian.simulate.workload.ContinuousBackup;
import meridian.simulate.workload.MixedLoad;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Change feeds limit garbage collection, with the production control plane (rules W13, W14).
class FeedRetentionTest {
  private static final ShardId LEFT = new ShardId(1);
  private static final ShardId RIGHT = new ShardId(2);
  private static final KeyRange KEYS = KeyRange.of(Key.EMPTY, Key.utf8("m"));

  /// Settings under which garbage collection runs every second, and retains five seconds of
  /// history.
  private static final Tuning EAGER =
      Tuning.DEFAULT.with(
          Settings.builder()
              .orphanMicros(SECONDS)
              .outcomeMillis(20_000)
              .collectMicros(SECONDS)
              .snapshotMillis(5_000)
              .txnMillisMax(5_000)
              .build());

  private final ControlCluster cluster =
      new ControlCluster(
          Long.getLong("meridian.feeds.seed", 1),
          ControlPlan.of(3, 3, EAGER, 10_000),
          Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 120 * SECONDS);

  @BeforeEach
  void start() {
    operator.awaitSetup();
    operator.change("no automation", map -> map.with(Automation.NONE));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private ChangeFeed create(KeyRange keys) {
    return operator.retryUntilDone(
        "a feed",
        server -> {
          var feeds = new FeedAdmin(server);
          feeds.create(new ChangeFeed("f", keys, Timestamp.ZERO, ChangeFeed.KEEP_MILLIS_MAX));
          return feeds.find("f").orElseThrow();
        });
  }

  private boolean hasLost(KeyRange keys, ChangeFeed feed) {
    return cluster
        .replicas()
        .filter(one -> !one.shard().id().equals(ShardId.DIRECTORY))
        .anyMatch(
            one ->
                one.shard().range().overlaps(keys)
                    && one.shardState().horizon().isAfter(feed.position()));
  }

  private static SimOperator.Command<ClusterMap> merge() {
    return server ->
        server.changeMap("a merge", map -> server.admin().splitPlanner(map).merge(LEFT, RIGHT));
  }

  @Test
  void aFeedKeepsOnlyItsShardsThroughFaultsAndASplitUntilItIsConfirmed() {
    ChangeFeed feed = create(KEYS);
    var faults = new ControlFaults(cluster, operator);
    faults.start();
    operator.repeat(
        "a split",
        server ->
            server.changeMap(
                "a split", map -> server.admin().splitPlanner(map).split(LEFT, Key.utf8("c"))),
        map -> map.shardMap().shards().size() == 3);
    operator.pause(10 * SECONDS);
    faults.stop();
    operator.restart(cluster.servers());
    operator.await("collection elsewhere", () -> hasLost(KeyRange.ALL, feed));
    operator.pause(10 * SECONDS);
    assertFalse(hasLost(KEYS, feed));

    ChangeFeed advanced = feed.at(feed.position().plusMillis(18_000));
    operator.retryUntilDone(
        "a confirmation",
        server -> {
          new FeedAdmin(server).confirm(advanced);
          return true;
        });
    operator.await("collection behind the feed", () -> hasLost(KEYS, feed));
    assertFalse(hasLost(KEYS, advanced));
  }

  /// `-Dmeridian.feeds.seed` selects other faults and changes.
  @Test
  @Tag("slow")
  void aFeedOutlastsRandomChangesOfTheCluster() {
    var faults = new ControlFaults(cluster, operator);
    var episodes = new AdminEpisodes(cluster, operator, faults);
    faults.start();
    ChangeFeed feed = create(KeyRange.ALL);
    List<Kind> kinds =
        List.of(
            Kind.JOIN,
            Kind.MOVE,
            Kind.REPLACE,
            Kind.SPLIT,
            Kind.CANCEL_SPLIT,
            Kind.MERGE,
            Kind.RESTART);
    SeededRandom chance = cluster.world().chance("feeds");
    for (int i = 0; i < 4; i++) {
      episodes.play(chance.pick(kinds));
      operator.pause(8 * SECONDS);
      assertFalse(hasLost(KeyRange.ALL, feed));
    }
  }

  @Test
  void aServerWithAFastClockKeepsReadingTheFeeds() {
    NodeId fast = cluster.servers().getFirst();
    cluster.world().machine(fast).clock().step(10 * SECONDS);
    operator.pause(SECONDS);
    ChangeFeed feed = create(KEYS);
    operator.pause(10 * SECONDS);
    assertEquals(
        Optional.of(List.of(feed)), operator.ask(fast, server -> server.local().feeds().all()));
  }

  @Test
  @Tag("slow")
  void collectionResumesOnceTheFeedIsDropped() {
    ChangeFeed feed = create(KeyRange.ALL);
    operator.pause(10 * SECONDS);
    assertFalse(hasLost(KeyRange.ALL, feed));
    var stuck = cluster.oracles().replicas().stuckHorizon();

    new ContinuousBackup().dropFeed(cluster, new AdminCommandSender(cluster, new SeededRandom(1)));
    operator.awaitResolved(stuck);
    operator.await("collection past the feed", () -> hasLost(KEYS, feed));
  }

  /// An idle shard's horizon stops at its last transaction. The mixed workload's garbage check must
  /// accept that.
  @Test
  @Tag("slow")
  void aShardWithoutWritesHasNoBacklog() {
    operator.awaitService();
    operator.stopClients();
    Timestamp later = cluster.oracles().versions().newest().plusMillis(3_600_000);
    KeyRange unused = KeyRange.prefix(Key.utf8("unused/"));
    Supplier<Optional<String>> backlog =
        () ->
            cluster
                .replicas()
                .filter(one -> !one.shard().id().equals(ShardId.DIRECTORY))
                .flatMap(one -> MixedLoad.garbage(cluster, one, later, unused).stream())
                .findFirst();
    assertTrue(backlog.get().isPresent());
    operator.awaitResolved(backlog);
  }

  @Test
  void scarceDiskSpaceEndsTheProtection() {
    ChangeFeed feed = create(KEYS);
    operator.awaitService();
    operator.pause(3 * SECONDS);
    cluster
        .servers()
        .forEach(
            id -> cluster.world().machine(id).arrive(new Input.RoomLeft(DiskSpaceLevel.SCARCE)));
    operator.pause(12 * SECONDS);
    assertTrue(hasLost(KEYS, feed));
  }

  @Test
  void aMergeWithAnUncoveredShardIsRefused() {
    ChangeFeed feed = create(KEYS);
    assertEquals(Optional.empty(), operator.ask(merge()));
    operator.retryUntilDone(
        "a drop",
        server -> {
          new FeedAdmin(server).drop(feed);
          return true;
        });
    assertTrue(operator.ask(merge()).isPresent());
  }

  @Test
  void aFeedThatBeginsDuringAMergeCoversBothShards() {
    // The source cannot replicate, so the merge stalls.
    cluster.servers().forEach(id -> cluster.machine(id).setWithheld(Optional.of(LEFT)));
    NodeId server = cluster.servers().getFirst();
    assertTrue(operator.ask(server, merge()).isPresent());
    cluster.machine(server).setWithheld(Optional.empty());
    ChangeFeed feed = create(KEYS);
    operator.pause(6 * SECONDS);
    ProtectedTimestamps known = cluster.process(server).orElseThrow().local().feeds().current();
    assertEquals(feed.position(), known.oldest(KeyRange.from(Key.utf8("m")), known.asOf()));
  }
}
