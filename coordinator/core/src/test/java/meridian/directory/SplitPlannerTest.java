package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.State;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.net.HostPort;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Tests the planning of splits, merges and policies, both manual and automatic.
class SplitPlannerTest {
  private static final ShardId S1 = new ShardId(1);
  private static final ShardId S2 = new ShardId(2);
  private static final ShardId S3 = new ShardId(3);
  private static final long MINUTE = 60_000;
  private static final long LIMIT = Automation.DEFAULT.splitBytes();

  private final AutoSplitter rebalancer = new AutoSplitter();
  private final Set<NodeId> down = new TreeSet<>();
  private final SortedMap<NodeId, Long> spare = new TreeMap<>();
  private ClusterMap map = first();
  private ClusterMeasurements reports = ClusterMeasurements.NONE;

  /// One shard on the first three of six nodes.
  private static ClusterMap first() {
    SortedMap<NodeId, Node> nodes = new TreeMap<>();
    for (String region : List.of("oregon", "belgium", "taiwan", "london", "paris", "oregon")) {
      NodeId id = new NodeId(nodes.size() + 1L);
      nodes.put(id, new Node(id, new RegionId(region), new HostPort("h" + id, 1), 0, State.IN));
    }
    SortedMap<ShardId, ClusterMap.Shard> shards = new TreeMap<>();
    for (ShardId id : List.of(ShardId.DIRECTORY, S1)) {
      shards.put(
          id, new ClusterMap.Shard(new ShardMap.Shard(id, KeyRange.ALL, 1, nodes(1, 2, 3)), 0));
    }
    return new ClusterMap(0, nodes, shards);
  }

  private static List<NodeId> nodes(long... numbers) {
    return LongStream.of(numbers).mapToObj(NodeId::new).toList();
  }

  private static Policy policy(String prefix, int replicas, String... regions) {
    return new Policy(
        Key.utf8(prefix), Stream.of(regions).map(RegionId::new).toList(), replicas, true);
  }

  private Optional<AutoSplitter.Step> nextStep(long nowMillis) {
    var pace = new MigrationThrottle(Duration.ofSeconds(90), Timestamp.ofMillis(nowMillis));
    return rebalancer.next(map, this::isUp, reports, pace, nowMillis);
  }

  private ReplicaPlanner planner() {
    return new ReplicaPlanner(map, this::isUp, reports);
  }

  private SplitPlanner splitPlanner() {
    return new SplitPlanner(map, planner());
  }

  /// Completes the planned migration, and all automatic steps that follow it.
  private void settle(ClusterMap planned, long nowMillis) {
    map = planned;
    for (int steps = 0; steps < 30; steps++) {
      map.cuts()
          .migrations()
          .plan()
          .ifPresent(
              plan ->
                  map =
                      map.withAppliedMigrations(
                          plan.target(),
                          map.shardMap().ceded(Timestamp.ofMillis(nowMillis)).migrations()));
      ClusterMap before = map;
      nextStep(nowMillis).ifPresent(step -> map = step.map());
      new Rebalancer()
          .next(map, this::isUp, reports, nowMillis)
          .map(Rebalancer.Step::order)
          .ifPresent(
              order ->
                  map =
                      map.with(
                          order.shard(),
                          new Configuration(order.present() + 1, order.members(), List.of())));
      if (map.equals(before)) {
        return;
      }
    }
    throw new AssertionError("it never comes to rest: " + map);
  }

  private void split(ShardId shard, String at) throws ChangeRefusedException {
    settle(splitPlanner().split(shard, Key.utf8(at)), 0);
  }

  private List<String> shards() {
    return map.shardMap().shards().stream()
        .map(shard -> shard.id() + ":" + shard.range().start().toUtf8())
        .toList();
  }

  private void report(long bytes, long load, String middle) {
    SortedMap<ShardId, ClusterMeasurements.Shard> all = new TreeMap<>();
    Optional<Key> key = Optional.of(Key.utf8(middle));
    map.shardMap()
        .shards()
        .forEach(
            shard ->
                all.put(
                    shard.id(),
                    new ClusterMeasurements.Shard(
                        Ballot.ZERO,
                        shard.range(),
                        new ClusterMeasurements.Amount(bytes, key),
                        0,
                        new ClusterMeasurements.Amount(load, key),
                        new TreeMap<>())));
    reports = new ClusterMeasurements(all, RoundTripMatrix.UNKNOWN, spare);
  }

  private static void refuses(Executable what, String says) {
    String why = assertThrows(ChangeRefusedException.class, what).getMessage();
    assertTrue(why.contains(says), why);
  }

  @Test
  void noMigrationIsPlannedWithoutDiskSpaceForTheCopy() throws ChangeRefusedException {
    report(2 * LIMIT, 0, "m");
    spare.put(new NodeId(2), LIMIT + 1);
    refuses(() -> splitPlanner().split(S1, Key.utf8("c")), "1024 MiB on n2, which has 512 MiB");
    split(S1, "m");
    report(2 * LIMIT, 0, "m");
    refuses(() -> splitPlanner().merge(S1, S2), "free some space");
    map = map.with(Automation.DEFAULT);
    report(4 * LIMIT, 0, "t");
    assertEquals(Optional.empty(), nextStep(0));
    spare.clear();
    assertTrue(nextStep(0).isPresent());
  }

  @Test
  void keysThatKeepMovingGetAPauseForGarbageCollection() {
    map = map.with(Automation.DEFAULT);
    for (int split = 1; split <= 8; split++) {
      report(2 * LIMIT, 0, "q" + split);
      settle(nextStep(split * MINUTE).orElseThrow().map(), split * MINUTE);
    }
    report(2 * LIMIT, 0, "q9");
    assertEquals(Optional.empty(), nextStep(10 * MINUTE - 1));
    assertTrue(nextStep(10 * MINUTE).isPresent());
    assertTrue(nextStep(0).isPresent(), "a clock that is far behind");
    report(5 * LIMIT, 0, "q9");
    assertTrue(nextStep(9 * MINUTE).isPresent(), "a shard far above the limit");

    map = map.with(new Automation(Duration.ZERO, false, LIMIT, 0, Duration.ofSeconds(1)));
    long lastMerge = 20 * MINUTE;
    long longestPause = 0;
    for (long now = 20 * MINUTE; shards().size() > 1; now += 10_000) {
      report(0, 0, "q9");
      int before = shards().size();
      settle(map, now);
      if (shards().size() < before) {
        longestPause = Math.max(longestPause, now - lastMerge);
        lastMerge = now;
      }
      assertTrue(now < 30 * MINUTE, "merges resume after the pause");
    }
    assertEquals(2 * MINUTE, longestPause, "the retention period and the margin");
  }

  @Test
  void theStewardWaitsAfterAWithdrawal() throws ChangeRefusedException {
    map =
        SplitPlanner.withdrawable(splitPlanner().split(S1, Key.utf8("m"))).with(Automation.DEFAULT);
    map = SplitPlanner.cancelled(map);
    map = map.withAppliedMigrations(S1, map.shardMap().withdrawn().migrations());
    assertEquals(List.of(1), map.cuts().withdrawals());
    report(2 * LIMIT, 0, "m");
    assertEquals(Optional.empty(), nextStep(0));
    long rested = AutoSplitter.COOLDOWN_MILLIS;
    assertEquals(Optional.empty(), nextStep(rested - 1));
    settle(nextStep(rested).orElseThrow().map(), rested);
    assertEquals(List.of("s1:", "s3:m"), shards());
  }

  @Test
  void onlyASplitThatAllServersCanWithdrawIsCancelled() throws ChangeRefusedException {
    refuses(() -> SplitPlanner.cancelled(map), "no split or merge is in progress");
    refuses(
        () -> SplitPlanner.cancelled(splitPlanner().split(S1, Key.utf8("m"))), "upgrade finish");
    split(S1, "m");
    refuses(
        () -> SplitPlanner.cancelled(SplitPlanner.withdrawable(splitPlanner().merge(S1, S2))),
        "disk space");
  }

  @Test
  void afterAWithdrawnMergeTheNextGoesThroughANewShard() throws ChangeRefusedException {
    split(S1, "m");
    map = SplitPlanner.cancelled(SplitPlanner.withdrawableMerge(splitPlanner().merge(S1, S2)));
    map = map.withAppliedMigrations(S1, map.shardMap().withdrawn().migrations());
    assertEquals(List.of("s1:", "s2:m"), shards());
    assertFalse(map.cuts().isChanging());

    map = splitPlanner().merge(S1, S2);
    Migrations.Plan first = map.cuts().migrations().plan().orElseThrow();
    assertEquals(S2, first.from());
    map =
        map.withAppliedMigrations(
            first.target(), map.shardMap().ceded(Timestamp.ZERO).migrations());
    Migrations.Plan second =
        splitPlanner().mergeAt(Key.utf8("m")).cuts().migrations().plan().orElseThrow();
    assertEquals(List.of(S1, first.target()), List.of(second.from(), second.target()));
  }

  @Test
  void newShardsAreLedByDifferentNodes() throws ChangeRefusedException {
    split(S1, "t");
    split(S1, "g");
    assertEquals(List.of("s1:", "s3:g", "s2:t"), shards());
    assertEquals(
        nodes(1, 3, 2),
        map.shardMap().shards().stream().map(shard -> shard.replicas().getFirst()).toList());
    assertEquals(map, splitPlanner().split(S1, Key.utf8("g")), "given again");
    assertEquals(map, MapJson.withCuts(first(), new JsonObject(MapJson.cuts(map).encode())));
  }

  /// H1: without this order, two maps could divide a transaction differently among the same
  /// participants.
  @Test
  void keysPassOnlyToHigherNumbersAndOneMigrationAtATime() throws ChangeRefusedException {
    split(S1, "t");
    split(S1, "g");
    map = splitPlanner().merge(S2, S3);
    refuses(() -> splitPlanner().split(S1, Key.utf8("b")), "try again");
    assertEquals(
        map,
        map.withAppliedMigrations(S2, map.shardMap().ceded(Timestamp.ZERO).migrations()),
        "the target has not said so");
    settle(map, 0);
    assertEquals(List.of("s1:", "s4:g"), shards());
    assertEquals(map, splitPlanner().merge(S2, S3), "given again");
    settle(splitPlanner().merge(S1, new ShardId(4)), 0);
    assertEquals(List.of("s4:"), shards());
    assertTrue(map.dissolved(S1).shardMap().isDissolved(S1));
  }

  @Test
  void ownersOfLongAgoAreForgottenAndNeverGuessed() throws ChangeRefusedException {
    for (int hours = 1; hours <= 7; hours += 2) {
      settle(splitPlanner().split(S1, Key.utf8("k" + (9 - hours))), 60 * MINUTE * hours);
    }
    ShardMap shards = map.shardMap();
    assertEquals(2, shards.migrations().recent().size());
    assertEquals(
        Optional.of(S1), shards.ownerAt(Key.utf8("k2"), Timestamp.ofMillis(6 * 60 * MINUTE)));
    assertEquals(Optional.empty(), shards.ownerAt(Key.utf8("k8"), Timestamp.ofMillis(MINUTE)));
  }

  @Test
  void mistakesAreRefusedWithWhatToDoInstead() throws ChangeRefusedException {
    split(S1, "t");
    split(S1, "g");
    refuses(() -> split(S1, "x"), "but of s2");
    refuses(() -> split(S2, "t"), "first key");
    refuses(() -> split(S2, "x".repeat(241)), "split key is 240");
    refuses(() -> split(ShardId.DIRECTORY, "x"), "directory");
    refuses(() -> splitPlanner().merge(S1, S2), "not neighbours");
    refuses(() -> splitPlanner().merge(S1, S1), "not neighbours");
    refuses(() -> planner().check(policy("eu/", 3, "londn")), "misspelt");
    refuses(
        () -> planner().check(policy("eu/", 3, "london", "paris")), "requires 3 replicas, not 2");
    refuses(() -> planner().check(policy("eu/", 3, "london", "oregon")), "loss of a region");
    refuses(() -> planner().check(policy("eu/", 4)), "odd");
    down.addAll(nodes(1, 2));
    refuses(() -> split(S2, "x"), "too few");
  }

  /// N9: rebuilding a shard that can still elect a leader would lose commits needlessly.
  @Test
  void onlyAShardWithoutAMajorityIsRebuilt() throws ChangeRefusedException {
    down.addAll(nodes(1));
    refuses(() -> planner().rebuild(S1), "loses nothing");
    refuses(() -> planner().rebuild(S1), "docs/operate/recovery.md");
    down.addAll(nodes(2));
    assertEquals(nodes(3), planner().rebuild(S1).members());
    down.addAll(nodes(3));
    refuses(() -> planner().rebuild(S1), "restore a backup");
  }

  @Test
  void aPolicyGetsAShardOfItsOwnWhichKeepsToIt() {
    Policy eu = policy("eu/", 3, "belgium", "london", "paris");
    settle(
        map.with(
            map.wishes()
                .with(eu.prefix(), Optional.of(eu))
                .with(Key.EMPTY, Optional.of(policy("", 5)))),
        0);
    assertEquals(List.of("s1:", "s3:eu/", "s2:eu0"), shards());
    assertEquals(Set.copyOf(nodes(2, 4, 5)), Set.copyOf(map.shards().get(S3).members()));
    assertEquals(5, map.directory().size());
    assertTrue(planner().isMet(eu));
    refuses(() -> planner().move(S3, new NodeId(4), new NodeId(3)), "allows no replica in taiwan");
    refuses(() -> splitPlanner().merge(S1, S3), "remove it first");
  }

  @Test
  void aLargeShardSplitsAndMergesWhenSmallButAnOperatorsCutStays() throws ChangeRefusedException {
    split(S1, "t");
    report(LIMIT + 1, 0, "g");
    settle(map, 0);
    assertEquals(2, shards().size(), "it is off");
    settle(map.with(Automation.DEFAULT), 0);
    assertEquals(List.of("s1:", "s3:g", "s2:t"), shards());
    report(LIMIT / 4, 0, "g");
    settle(map, 0);
    settle(map, 20 * MINUTE);
    report(1, 0, "g");
    settle(map, 20 * MINUTE);
    settle(map, 29 * MINUTE);
    assertEquals(3, shards().size());
    settle(map, 30 * MINUTE);
    report(1, 0, "g");
    settle(map, 30 * MINUTE);
    settle(map, 99 * MINUTE);
    assertEquals(List.of("s3:", "s2:t"), shards());
  }

  @Test
  void aBusyShardSplitsUnlessItIsABurst() {
    report(1, 3_000, "g");
    settle(map.with(new Automation(Duration.ZERO, false, 0, 2_500, Duration.ZERO)), 0);
    assertEquals(1, shards().size());
    settle(map, MINUTE);
    assertEquals(List.of("s1:", "s2:g"), shards());
  }

  @Test
  void aReplicaGoesToTheRegionThatIsNearestToTheOthers() throws ChangeRefusedException {
    reports =
        new ClusterMeasurements(
            new TreeMap<>(),
            RoundTripMatrix.between(
                map.nodes().keySet(), (from, to) -> to.number() == 5 ? 10_000 : 90_000),
            spare);
    assertEquals(nodes(1, 2, 5), planner().drain(nodes(3)).getFirst().members());
  }

  private boolean isUp(NodeId node) {
    return !down.contains(node);
  }

  @Test
  void aCutWhoseMergeIsWithdrawnMayBeMergedAgainByItself() throws ChangeRefusedException {
    split(S1, "t");
    split(S1, "g");
    map = map.with(map.cuts().with(Key.utf8("t"), true));
    map = SplitPlanner.withdrawable(splitPlanner().merge(S2, S3));
    map = map.withAppliedMigrations(S2, map.shardMap().withdrawn().migrations());
    assertFalse(map.cuts().isChanging());
    assertTrue(map.cuts().automatic().contains(Key.utf8("t")));
  }

  @Test
  void aSplitGivesADrainingServerAReplicaOnlyIfNoOtherCanTakeIt() throws ChangeRefusedException {
    map = map.with(map.node(new NodeId(3)).orElseThrow().in(State.DRAINING));
    down.addAll(nodes(3, 4));
    assertEquals(Set.copyOf(nodes(1, 2, 5)), foundersOfASplit());

    // The only other server would put a majority into one region.
    down.add(new NodeId(5));
    assertEquals(Set.copyOf(nodes(1, 2, 3)), foundersOfASplit());
  }

  private Set<NodeId> foundersOfASplit() throws ChangeRefusedException {
    return Set.copyOf(splitPlanner().split(S1, Key.utf8("m")).shard(S2).orElseThrow().members());
  }
}
