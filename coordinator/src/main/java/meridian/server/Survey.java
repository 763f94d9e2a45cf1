package meridian.server;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.Automation;
import meridian.directory.Cutter;
import meridian.directory.Reports;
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

  private final HostedNode node;
  private final StoredBytes stored;
  private final Traffic traffic;
  private final Map<ShardId, Counted> counts = new HashMap<>();
  private long takenNanos = System.nanoTime();

  Survey(HostedNode node, StoredBytes stored, Traffic traffic) {
    this.node = node;
    this.stored = stored;
    this.traffic = traffic;
  }

  /// What there is to report now. It ends early if the thread is interrupted.
  Reports take() {
    long now = System.nanoTime();
    Map<ShardId, Reports.Amount> loads = traffic.take(Duration.ofNanos(now - takenNanos));
    takenNanos = now;
    SortedMap<ShardId, Reports.Shard> shards = new TreeMap<>();
    for (NodeView.Replica replica : node.led()) {
      shards.put(replica.shard(), report(replica, loads));
    }
    counts.keySet().removeIf(shard -> node.view().replica(shard).isEmpty());
    SortedMap<NodeId, Long> roundTrips = new TreeMap<>();
    node.server().peers().values().stream()
        .filter(peer -> peer.node().isServer())
        .forEach(
            peer ->
                peer.rttMicros()
                    .ifPresent(
                        micros -> roundTrips.put(peer.node(), micros - micros % STEP_MICROS)));
    return new Reports(shards, Distances.UNKNOWN.with(node.server().self(), roundTrips));
  }

  private Reports.Shard report(NodeView.Replica replica, Map<ShardId, Reports.Amount> loads) {
    Reports.Amount none = new Reports.Amount(0, Optional.empty());
    if (replica.shard().equals(ShardId.DIRECTORY)) {
      // Reports are written there, and each would be the reason for the next.
      return new Reports.Shard(
          replica.ballot(), replica.range(), none, 0, none, replica.changes().copies());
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
        replica.changes().writtenBytes() - counted.flushedBytes(),
        new Reports.Amount(load.total(), load.middle().map(Survey::cut)),
        replica.changes().copies());
  }

  private boolean isDue(Counted last, NodeView.Replica replica) {
    long flushed = replica.changes().flushedBytes() - last.flushedBytes();
    Automation automation = node.map().map().automation();
    long limit = (automation.splitBytes() > 0 ? automation : Automation.USUAL).splitBytes();
    // Less than before: a copy has replaced the replica's state.
    return !last.keys().equals(replica.range())
        || flushed < 0
        || flushed > Math.max(last.bytes().total(), limit) / PARTS
        || (flushed > 0 && System.nanoTime() - last.restUntilNanos() > 0);
  }

  private Counted count(NodeView.Replica replica) {
    long begun = System.nanoTime();
    LiveBytes live =
        stored.live(
            replica.shard(), replica.range(), () -> !Thread.currentThread().isInterrupted());
    return new Counted(
        replica.range(),
        new Reports.Amount(live.bytes(), live.middle().map(Survey::cut)),
        replica.changes().flushedBytes(),
        begun + REST_TIMES * (System.nanoTime() - begun));
  }

  private static Key cut(Key key) {
    return Key.wrap(Arrays.copyOf(key.unsafeBytes(), Math.min(key.size(), Cutter.CUT_BYTES_MAX)));
  }
}
