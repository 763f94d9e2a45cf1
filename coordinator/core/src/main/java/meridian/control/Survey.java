package meridian.control;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.Automation;
import meridian.directory.Refused;
import meridian.directory.Reports;
import meridian.directory.SplitPlanner;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.Distances;
import meridian.storage.cells.LiveBytes;
import meridian.storage.cells.StoredBytes;

/// Measures the shards that a server leads. Bytes are counted again once enough was written, so
/// that the counting costs a fraction of the writing.
final class Survey {
  /// A count is due when a shard may have grown by one part in so many, of itself and of the limit.
  private static final int PARTS = 8;

  /// After smaller changes it is due so many times later than it took.
  private static final int REST_TIMES = 1_000;

  /// Round trips are reported in such steps, so that an idle cluster has nothing new to say.
  private static final long STEP_MICROS = 10_000;

  private record Counted(
      KeyRange keys, Reports.Amount bytes, long flushedBytes, long restUntilNanos) {}

  private final Host host;
  private final LocalMap local;
  private final StoredBytes stored;
  private final Traffic traffic;
  private final Map<ShardId, Counted> counts = new TreeMap<>();
  private long takenNanos;

  Survey(Host host, LocalMap local, StoredBytes stored, Traffic traffic) {
    this.host = host;
    this.local = local;
    this.stored = stored;
    this.traffic = traffic;
    this.takenNanos = host.monotonicNanos();
  }

  /// What there is to report now.
  ///
  /// @throws Refused if the process is stopping, and a count may be incomplete
  Reports take() throws Refused {
    long now = host.monotonicNanos();
    Map<ShardId, Reports.Amount> loads = traffic.take(Duration.ofNanos(now - takenNanos));
    takenNanos = now;
    List<LocalReplica> replicas = host.replicas();
    SortedMap<ShardId, Reports.Shard> shards = new TreeMap<>();
    replicas.stream()
        .filter(LocalReplica::serves)
        .forEach(replica -> shards.put(replica.shard(), report(replica, loads)));
    if (host.isStopping()) {
      throw Refused.temporary("this node is stopping");
    }
    counts.keySet().retainAll(replicas.stream().map(LocalReplica::shard).toList());
    SortedMap<NodeId, Long> roundTrips = new TreeMap<>();
    host.roundTripMicros()
        .forEach((server, micros) -> roundTrips.put(server, micros - micros % STEP_MICROS));
    NodeId self = host.self().orElseThrow();
    SortedMap<NodeId, Long> spare = new TreeMap<>();
    host.spareBytes().ifPresent(bytes -> spare.put(self, roundedDown(bytes)));
    return new Reports(shards, Distances.UNKNOWN.with(self, roundTrips), spare);
  }

  /// By less than an eighth, so that a report is not the reason for the next one.
  private static long roundedDown(long bytes) {
    return bytes - bytes % Math.max(1, Long.highestOneBit(bytes) / PARTS);
  }

  private Reports.Shard report(LocalReplica replica, Map<ShardId, Reports.Amount> loads) {
    Reports.Amount none = new Reports.Amount(0, Optional.empty());
    if (replica.shard().equals(ShardId.DIRECTORY)) {
      // Reports are written there, and each would be the reason for the next.
      return new Reports.Shard(replica.ballot(), replica.range(), none, 0, none, replica.copies());
    }
    Counted counted =
        Optional.ofNullable(counts.get(replica.shard()))
            .filter(last -> !isDue(last, replica))
            .orElseGet(() -> count(replica));
    counts.put(replica.shard(), counted);
    Reports.Amount load = loads.getOrDefault(replica.shard(), none);
    return new Reports.Shard(
        replica.ballot(),
        replica.range(),
        counted.bytes(),
        replica.writtenBytes() - counted.flushedBytes(),
        new Reports.Amount(load.total(), load.middle().map(Survey::cut)),
        replica.copies());
  }

  private boolean isDue(Counted last, LocalReplica replica) {
    long flushed = replica.flushedBytes() - last.flushedBytes();
    Automation automation = local.map().automation();
    long limit = (automation.splitBytes() > 0 ? automation : Automation.USUAL).splitBytes();
    // Less than before: a copy has replaced the replica's state.
    return !last.keys().equals(replica.range())
        || flushed < 0
        || flushed > Math.max(last.bytes().total(), limit) / PARTS
        || (flushed > 0 && host.monotonicNanos() - last.restUntilNanos() > 0);
  }

  private Counted count(LocalReplica replica) {
    long begun = host.monotonicNanos();
    LiveBytes live = stored.live(replica.shard(), replica.range(), () -> !host.isStopping());
    return new Counted(
        replica.range(),
        new Reports.Amount(live.bytes(), live.middle().map(Survey::cut)),
        replica.flushedBytes(),
        begun + REST_TIMES * (host.monotonicNanos() - begun));
  }

  private static Key cut(Key key) {
    return Key.wrap(
        Arrays.copyOf(key.unsafeBytes(), Math.min(key.size(), SplitPlanner.CUT_BYTES_MAX)));
  }
}
