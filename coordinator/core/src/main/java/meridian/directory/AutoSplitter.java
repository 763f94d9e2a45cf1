package meridian.directory;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.participant.group.ProtectedTimestamps;

/// Chooses the next automatic split or merge. Like [Rebalancer], it keeps only timers as state, so
/// any node can take over.
public final class AutoSplitter {
  /// The replica count per node at which splits by load stop, since each replica costs heartbeats.
  private static final int REPLICAS_PER_NODE_MAX = 200;

  /// How long a shard must stay busy before it is split, so that short bursts are ignored.
  private static final long BUSY_MILLIS = 10_000;

  /// Two shards merge only if this multiple of their combined size and load would not trigger a
  /// split.
  private static final int MERGE_MARGIN = 4;

  /// A shard of this many times the size limit splits without a pause for garbage collection.
  private static final int URGENT_FACTOR = 4;

  /// The pause in automatic splits and merges after a migration is withdrawn. It leaves time to
  /// collect the deleted keys, and for an operator to act.
  static final long COOLDOWN_MILLIS = 300_000;

  /// A planned split or merge.
  ///
  /// @param why the reason, for the event log
  public record Step(ClusterMap map, String why) {}

  private interface Attempt {
    ClusterMap make() throws ChangeRefusedException;
  }

  private final SortedMap<Key, Long> busySince = new TreeMap<>();
  private final SortedMap<Key, Long> idleSince = new TreeMap<>();

  /// The number of the last migration seen withdrawn. `cooldownUntilMillis` is the end of the pause
  /// that follows it.
  private int withdrawn;

  private long cooldownUntilMillis = Long.MIN_VALUE;
  private ProtectedTimestamps feeds = ProtectedTimestamps.NONE;

  /// Sets the current feeds, so that no proposed merge loses history that one of them needs (rule
  /// W14).
  public void setFeeds(ProtectedTimestamps current) {
    feeds = current;
  }

  /// Returns the map with the next split or merge, if one is due.
  ///
  /// @param nowMillis a monotonic clock reading
  public Optional<Step> next(
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      MigrationThrottle pace,
      long nowMillis) {
    SplitPlanner splitPlanner = new SplitPlanner(map, new ReplicaPlanner(map, isUp, reports));
    List<ShardMap.Shard> shards = splitPlanner.shards().shards();
    var sizes = new SplitSizes(map, reports);
    observe(map, shards, reports, sizes, nowMillis);
    Migrations migrations = map.cuts().migrations();
    if (migrations.last().filter(Migrations.Made::isWithdrawal).isPresent()
        && withdrawn != migrations.count()) {
      withdrawn = migrations.count();
      cooldownUntilMillis = nowMillis + COOLDOWN_MILLIS;
    }
    if (migrations.plan().isPresent()) {
      return Optional.empty();
    }

    if (map.cuts().merging().isPresent()) {
      return tried(() -> splitPlanner.mergeAt(map.cuts().merging().get()), "resuming a merge");
    }
    if (nowMillis < cooldownUntilMillis) {
      return Optional.empty();
    }
    return forPolicies(map, splitPlanner)
        .or(() -> split(map, shards, splitPlanner, reports, sizes, pace, nowMillis))
        .or(() -> merged(map, shards, splitPlanner, pace, nowMillis));
  }

  private void observe(
      ClusterMap map,
      List<ShardMap.Shard> shards,
      ClusterMeasurements reports,
      SplitSizes sizes,
      long nowMillis) {
    Automation limits = map.automation();
    SortedSet<Key> busy = new TreeSet<>();
    SortedSet<Key> idle = new TreeSet<>();
    Optional<ClusterMeasurements.Shard> left = Optional.empty();
    for (ShardMap.Shard shard : shards) {
      Optional<ClusterMeasurements.Shard> report = reports.of(shard);
      Key cut = shard.range().start();
      if (report.filter(one -> limits.isTooBusy(one.load().total())).isPresent()) {
        busy.add(cut);
      }
      if (left.isPresent()
          && report.isPresent()
          && map.cuts().automatic().contains(cut)
          && areIdle(List.of(left.get(), report.get()), limits, sizes.limitBytes(shard))) {
        idle.add(cut);
      }
      left = report;
    }
    note(busySince, busy, nowMillis);
    note(idleSince, idle, nowMillis);
  }

  private static void note(SortedMap<Key, Long> since, SortedSet<Key> now, long nowMillis) {
    since.keySet().retainAll(now);
    now.forEach(cut -> since.putIfAbsent(cut, nowMillis));
  }

  private static boolean areIdle(
      List<ClusterMeasurements.Shard> both, Automation limits, long limitBytes) {
    long bytes = both.stream().mapToLong(one -> one.bytes().total() + one.uncountedBytes()).sum();
    long load = both.stream().mapToLong(one -> one.load().total()).sum();
    return MERGE_MARGIN * bytes <= limitBytes && !limits.isTooBusy(MERGE_MARGIN * load);
  }

  /// Plans a split at a policy boundary. Proceeds from the last boundary to the first, so that each
  /// key is copied once, directly to its policy's servers.
  private static Optional<Step> forPolicies(ClusterMap map, SplitPlanner splitPlanner) {
    ShardMap shards = splitPlanner.shards();
    return map.wishes().policies().values().stream()
        .flatMap(Policy::boundaries)
        .sorted(Comparator.reverseOrder())
        .filter(cut -> !shards.owner(cut).range().start().equals(cut))
        .flatMap(
            cut ->
                splitAt(
                    splitPlanner,
                    shards.owner(cut),
                    cut,
                    "a policy needs a shard to begin at " + cut)
                    .stream())
        .findFirst();
  }

  /// Plans a split of the largest shard that is too large or too busy.
  private Optional<Step> split(
      ClusterMap map,
      List<ShardMap.Shard> shards,
      SplitPlanner splitPlanner,
      ClusterMeasurements reports,
      SplitSizes sizes,
      MigrationThrottle pace,
      long nowMillis) {
    List<ShardMap.Shard> reported =
        shards.stream()
            .filter(
                shard ->
                    reports
                        .of(shard)
                        .filter(
                            one ->
                                one.bytes().total() > sizes.limitBytes(shard)
                                    || busySince.containsKey(shard.range().start()))
                        .isPresent())
            .sorted(
                Comparator.comparingLong(shard -> -reports.of(shard).orElseThrow().bytes().total()))
            .toList();
    for (ShardMap.Shard shard : reported) {
      ClusterMeasurements.Shard report = reports.of(shard).orElseThrow();
      long limitBytes =
          map.automation().splitBytes() > 0 ? sizes.limitBytes(shard) : Long.MAX_VALUE;
      boolean isLarge = report.bytes().total() > limitBytes;
      boolean isBusy =
          nowMillis - busySince.getOrDefault(shard.range().start(), nowMillis) >= BUSY_MILLIS
              && sizes.mostReplicas(shard) < REPLICAS_PER_NODE_MAX;
      boolean isUrgent = report.bytes().total() / URGENT_FACTOR > limitBytes;
      if ((isLarge || isBusy)
          && (isUrgent || pace.allowsSplit(map.cuts().migrations(), shard.range()))) {
        ClusterMeasurements.Amount amount = isLarge ? report.bytes() : report.load();
        String why =
            "%s has %d %s"
                .formatted(shard.id(), amount.total(), isLarge ? "bytes" : "requests per second");
        Optional<Step> step =
            amount
                .middle()
                .filter(shard.range()::contains)
                .flatMap(cut -> splitAt(splitPlanner, shard, cut, why));
        if (step.isPresent()) {
          return step;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<Step> splitAt(
      SplitPlanner splitPlanner, ShardMap.Shard shard, Key cut, String why) {
    return tried(
        () -> {
          ClusterMap planned = splitPlanner.split(shard.id(), cut);
          return planned.with(planned.cuts().with(cut, true));
        },
        why);
  }

  private Optional<Step> merged(
      ClusterMap map,
      List<ShardMap.Shard> shards,
      SplitPlanner splitPlanner,
      MigrationThrottle pace,
      long nowMillis) {
    long afterMillis = map.automation().mergeAfter().toMillis();
    return IntStream.range(1, shards.size())
        .filter(
            i ->
                afterMillis > 0
                    && nowMillis - idleSince.getOrDefault(shards.get(i).range().start(), nowMillis)
                        >= afterMillis)
        .filter(
            i ->
                feeds
                    .againstMergeAt(shards.get(i).range().start(), splitPlanner.shards())
                    .isEmpty())
        .filter(i -> pace.allowsMerge(map.cuts().migrations(), shards.get(i - 1).range()))
        .boxed()
        .flatMap(
            i -> {
              ShardId left = shards.get(i - 1).id();
              ShardId right = shards.get(i).id();
              return tried(
                  () -> splitPlanner.merge(left, right),
                  left + " and " + right + " are small and idle")
                  .stream();
            })
        .findFirst();
  }

  /// Returns empty if the planner refuses the step, as it would for an operator.
  private static Optional<Step> tried(Attempt attempt, String why) {
    try {
      return Optional.of(new Step(attempt.make(), why));
    } catch (ChangeRefusedException cannotBe) {
      return Optional.empty();
    }
  }
}
