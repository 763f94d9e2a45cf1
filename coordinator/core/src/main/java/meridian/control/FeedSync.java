package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.client.ReadOptions;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.FeedRows;
import meridian.directory.PolledDirectoryValue;
import meridian.model.ChangeFeed;
import meridian.model.Timestamp;
import meridian.participant.group.ProtectedTimestamps;
import meridian.storage.Feature;

/// A server's cached copy of the change feeds. It keeps garbage collection and merges from
/// discarding history that a feed needs (rules W13, W14).
public final class FeedSync {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// The age of the snapshot from which feeds are read. The nearest replica can usually serve it
  /// without waiting.
  private static final long AGE_MILLIS = 2_000;

  private final ControlPlaneHost host;
  private final LocalClusterMap local;
  private volatile ProtectedTimestamps last = ProtectedTimestamps.UNKNOWN;
  private volatile List<ChangeFeed> all = List.of();
  private volatile long machineAheadMillis;

  FeedSync(ControlPlaneHost host, LocalClusterMap local) {
    this.host = host;
    this.local = local;
  }

  public PeriodicTask periodicTask() {
    return new PeriodicTask("feed-sync", INTERVAL, this::sync);
  }

  /// Returns the timestamps that feeds protect from garbage collection. Never blocks.
  public ProtectedTimestamps current() {
    return host.isInUse(Feature.FEEDS) ? last : ProtectedTimestamps.NONE;
  }

  /// Returns all cached feeds, including expired ones. The list is at least as recent as
  /// [#current]. Never blocks.
  public List<ChangeFeed> all() {
    return all;
  }

  private void sync() throws ChangeRefusedException {
    if (host.self().isEmpty() || !host.isInUse(Feature.FEEDS)) {
      return;
    }
    Timestamp at = now().minusMillis(AGE_MILLIS);
    List<ChangeFeed> feeds = host.directory().read(ReadOptions.at(at), FeedRows::all);
    // Read the map after the feeds, so that it shows any merge that was planned before one of these
    // feeds was created. During a merge, each feed must protect the history of all shards (rule
    // W14).
    if (local.isInDirectory()) {
      local.refresh();
    }
    all = feeds;
    last = new ProtectedTimestamps(at, feeds, local.map().cuts().merging().isPresent());
  }

  /// Reads the feeds, and returns a change that refuses to begin a merge which would lose history
  /// that one of them needs.
  public PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> guard(
      PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change) {
    if (!host.isInUse(Feature.FEEDS)) {
      return change;
    }
    var present = new ProtectedTimestamps(now(), new FeedAdmin(host).list(), false);
    return before -> {
      ClusterMap after = change.apply(before);
      Optional<ChangeFeed> obstacle =
          after
              .cuts()
              .merging()
              .filter(boundary -> !before.cuts().merging().equals(Optional.of(boundary)))
              .flatMap(boundary -> present.againstMergeAt(boundary, before.shardMap()));
      if (obstacle.isPresent()) {
        throw new ChangeRefusedException(
            "the feed %s covers only one of the two shards, and would lose its history: drop it first"
                .formatted(obstacle.get().name()));
      }
      return after;
    };
  }

  /// Estimates the cluster's time, for the ages of feeds. Never blocks.
  public Timestamp estimatedNow() {
    return Timestamp.ofMillis(host.wallTime().toEpochMilli() - machineAheadMillis);
  }

  /// Returns the cluster's time. The machine's clock may be ahead, and shards refuse reads in the
  /// future (rule K3).
  private Timestamp now() {
    Timestamp now = host.directory().now();
    machineAheadMillis = host.wallTime().toEpochMilli() - now.millis();
    return now;
  }
}
