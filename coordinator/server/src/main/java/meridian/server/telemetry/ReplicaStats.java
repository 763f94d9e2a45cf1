package meridian.server.telemetry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import meridian.admin.NodeStats;
import meridian.commit.LeaderlessMessage;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.participant.leaderless.LeaderlessObstacle;
import meridian.shard.ShardReplica;

/// Counts the requests of local replicas, and samples their state on the event loop.
final class ReplicaStats {
  private static final class Counts {
    boolean leads;
    long reads;
    long writes;
  }

  private record Sample(
      ShardId shard,
      boolean leads,
      long lag,
      Timestamp closed,
      long reads,
      long writes,
      long tombstones,
      long expiredKeys,
      boolean isLeaderless,
      Optional<LeaderlessObstacle> obstacle) {}

  private final Supplier<Collection<ShardReplica>> replicas;
  private final AtomicLong elections = new AtomicLong();
  private final AtomicLong accepted = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private Map<ShardId, Counts> counts = Map.of();
  private volatile List<Sample> samples = List.of();

  ReplicaStats(Supplier<Collection<ShardReplica>> replicas) {
    this.replicas = replicas;
  }

  void requested(ShardId shard, TracedOperation subject) {
    Counts of = counts.get(shard);
    if (of == null) {
      return;
    }
    if (subject instanceof TracedOperation.Read) {
      of.reads++;
    } else if (of.leads) {
      of.writes++;
    }
  }

  void answered(LeaderlessMessage.ToCoordinator answer) {
    if (answer instanceof LeaderlessMessage.Proven) {
      accepted.incrementAndGet();
    } else if (answer instanceof LeaderlessMessage.ProposalRefused) {
      refused.incrementAndGet();
    }
  }

  void sample() {
    Map<ShardId, Counts> remaining = new HashMap<>();
    List<Sample> taken = new ArrayList<>();
    for (ShardReplica replica : replicas.get()) {
      ShardId shard = replica.shard().id();
      Counts of = counts.getOrDefault(shard, new Counts());
      boolean leads = replica.replica().leader().isPresent();
      if (leads && !of.leads) {
        elections.incrementAndGet();
      }
      of.leads = leads;
      remaining.put(shard, of);
      taken.add(
          new Sample(
              shard,
              leads,
              replica.lag(),
              replica.shardState().closedTimestamp(),
              of.reads,
              of.writes,
              replica.shardState().versions().tombstones().stream().count(),
              replica.participant().expiredKeys(),
              replica.shardState().leaderless().isPresent(),
              replica.participant().leaderless().obstacle()));
    }
    counts = remaining;
    samples = taken;
  }

  /// Adds the metrics that [#shards] does not cover. Thread-safe.
  void addTo(Scrape scrape) {
    for (Sample sample : samples) {
      String shard = Integer.toString(sample.shard.number());
      scrape.add(MetricCatalog.RANGE_TOMBSTONES, sample.tombstones, shard);
      scrape.add(MetricCatalog.EXPIRED_KEYS, sample.expiredKeys, shard);
      scrape.add(MetricCatalog.LEADERLESS, sample.isLeaderless ? 1 : 0, shard);
    }
    List<LeaderlessObstacle> obstacles =
        samples.stream().flatMap(sample -> sample.obstacle.stream()).toList();
    for (LeaderlessObstacle reason : LeaderlessObstacle.values()) {
      scrape.add(
          MetricCatalog.LEADERLESS_OFF, Collections.frequency(obstacles, reason), reason.label());
    }
    scrape.add(MetricCatalog.LEADERLESS_PROPOSALS, accepted.get(), "accepted");
    scrape.add(MetricCatalog.LEADERLESS_PROPOSALS, refused.get(), "refused");
  }

  /// Returns how often a local replica has become leader. Thread-safe.
  long elections() {
    return elections.get();
  }

  /// Returns the statistics of each local replica. Thread-safe, but may block briefly, so it must
  /// not be called on the event loop.
  List<NodeStats.Shard> shards(ShardSizes sizes, long nowMillis) {
    List<Sample> latest = samples;
    Map<ShardId, Long> bytes = sizes.of(latest.stream().map(Sample::shard).toList());
    return latest.stream()
        .map(
            sample ->
                new NodeStats.Shard(
                    sample.shard.number(),
                    sample.leads ? "leader" : "follower",
                    sample.lag,
                    Optional.of(sample.closed)
                        .filter(closed -> closed.isAfter(Timestamp.ZERO))
                        .map(closed -> Math.max(0, nowMillis - closed.millis())),
                    bytes.getOrDefault(sample.shard, 0L),
                    sample.reads,
                    sample.writes))
        .toList();
  }
}
