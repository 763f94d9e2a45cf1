package meridian.server.telemetry;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.admin.NodeStats;
import meridian.config.NodeConfig;
import meridian.config.TelemetryConfig;
import meridian.coordinate.commit.CommitCounts;
import meridian.coordinate.read.TurnStats;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.runtime.CachedStateStore;
import meridian.runtime.Histogram;
import meridian.runtime.Meters;
import meridian.runtime.NodeDriver;
import meridian.runtime.grpc.NodeServer;
import meridian.shard.ShardReplica;
import meridian.storage.lmdb.DiskTableStore;

/// Observes one node, and reports its statistics and metrics. Reports may block briefly.
public final class Telemetry implements AutoCloseable {
  /// The parts of a server that are sampled.
  ///
  /// @param replicas called on the event loop only
  public record Sources(
      Supplier<Collection<ShardReplica>> replicas, Optional<CachedStateStore> cache) {
    public static final Sources DISKLESS = new Sources(List::of, Optional.empty());
  }

  private static final double MICROS_PER_SECOND = 1e6;

  private final long startedMillis = System.currentTimeMillis();
  private final NodeServer server;
  private final String region;
  private final Optional<CachedStateStore> cache;
  private final ClockOffsets offsets = new ClockOffsets();
  private final ReplicaStats replicas;
  private final ShardSizes sizes;
  private final RequestRecorder recorder;
  private final NodeMessageObserver probe;

  /// @param shardBytes measures a shard's size, scanning only while its second argument returns
  ///   true
  public Telemetry(
      NodeConfig config,
      NodeServer server,
      Sources sources,
      BiFunction<ShardId, BooleanSupplier, Long> shardBytes) {
    this.server = server;
    region = config.region().name();
    cache = sources.cache;
    replicas = new ReplicaStats(sources.replicas);
    sizes = new ShardSizes(shardBytes);
    TelemetryConfig settings = config.telemetry();
    String node = server.self().toString();
    recorder =
        new RequestRecorder(
            server.self(),
            this::regionOf,
            settings.slowMicros(),
            new RequestCounts(),
            new HotKeys(),
            new SlowLog(),
            settings
                .otlpEndpoint()
                .map(
                    url ->
                        new TraceExporter(
                            url, settings.collectorAccess(), config.cluster().name(), node)));
    probe =
        new NodeMessageObserver(
            server.clock(),
            new RequestTracker(settings.traceEvery()),
            recorder,
            new ReplicaTracer(node, region),
            replicas,
            offsets);
    server.driver().observe(probe);
  }

  private String regionOf(NodeId node) {
    return node.equals(server.self())
        ? region
        : Optional.ofNullable(server.peers().get(node))
            .map(peer -> peer.region().name())
            .orElse("");
  }

  /// @param mayRead the keys that the caller may see
  /// @param waits how often keys caused a wait or a retry at the coordinator
  public NodeStats stats(
      Predicate<Key> mayRead,
      CommitCounts committed,
      TurnStats turns,
      Map<Key, Long> waits,
      Function<Key, String> names) {
    RequestCounts counts = recorder.counts();
    Meters meters = server.driver().meters();
    return new NodeStats(
        server.self().toString(),
        region,
        startedMillis,
        server.clock().now().monotonicMicros() / 1_000,
        counts.commits(RequestOutcome.OK).count(),
        committed.data(),
        committed.fastData(),
        counts.reads(RequestOutcome.OK).count(),
        counts.aborts(),
        counts.commits(RequestOutcome.UNKNOWN).count(),
        replicas.elections(),
        view(counts.commits(RequestOutcome.OK, RequestOutcome.ABORTED, RequestOutcome.UNKNOWN)),
        view(counts.reads(RequestOutcome.OK)),
        view(meters.syncs()),
        view(meters.flushes()),
        peers(),
        shards(),
        recorder.hotKeys().hottest(mayRead, waits, names),
        turns.longest().stream()
            .filter(waiter -> mayRead.test(waiter.key()))
            .map(
                waiter ->
                    new NodeStats.LockWait(
                        names.apply(waiter.key()),
                        waiter.txn().toString(),
                        waiter.user(),
                        waiter.holder().map(TxnId::toString),
                        waiter.waitedMicros()))
            .toList(),
        recorder.slowLog().recent(mayRead, names));
  }

  private static NodeStats.Histogram view(Histogram histogram) {
    return new NodeStats.Histogram(
        Histogram.BOUNDS_MICROS, histogram.counts(), histogram.sumMicros());
  }

  /// Returns the links to other servers. Coordinators are omitted, since their ids change at each
  /// start and would create unbounded label values.
  private List<NodeStats.Peer> peers() {
    return server.peers().values().stream()
        .filter(peer -> peer.node().isServer())
        .map(
            peer ->
                new NodeStats.Peer(
                    peer.node().toString(),
                    peer.region().name(),
                    peer.connected(),
                    peer.rttMicros(),
                    offsets.offsetMicros(peer)))
        .toList();
  }

  private List<NodeStats.Shard> shards() {
    return replicas.shards(sizes, server.clock().now().wallMicros() / 1_000);
  }

  public void addTo(Scrape scrape) {
    NodeDriver driver = server.driver();
    recorder.counts().addTo(scrape);
    scrape.add(MetricCatalog.SLOW, recorder.slowLog().count());
    scrape.add(MetricCatalog.SYNC_DURATION, driver.meters().syncs());
    scrape.add(MetricCatalog.FLUSH_DURATION, driver.meters().flushes());
    scrape.add(MetricCatalog.ELECTIONS, replicas.elections());
    scrape.add(MetricCatalog.QUEUE, probe.inboxPeak(), "inbox");
    scrape.add(MetricCatalog.QUEUE, driver.queuedWrites(), "log");
    scrape.add(MetricCatalog.QUEUE, driver.queuedFlushes(), "flush");
    cache.ifPresent(store -> add(scrape, store.usage()));
    tables().ifPresent(tables -> add(scrape, tables));
    peers().forEach(peer -> add(scrape, peer));
    shards().forEach(shard -> add(scrape, shard));
    replicas.addTo(scrape);
  }

  /// Returns the totals of the state store, if the node has one on disk.
  public Optional<DiskTableStore.Statistics> tables() {
    return tableStore().map(DiskTableStore::statistics);
  }

  public Optional<DiskTableStore> tableStore() {
    return cache.isPresent() && cache.get().store() instanceof DiskTableStore tables
        ? Optional.of(tables)
        : Optional.empty();
  }

  private static void add(Scrape scrape, CachedStateStore.Usage usage) {
    scrape.add(MetricCatalog.CACHE_LOOKUPS, usage.hits(), "hit");
    scrape.add(MetricCatalog.CACHE_LOOKUPS, usage.misses(), "miss");
    scrape.add(MetricCatalog.CACHE_SIZE, usage.bytes());
  }

  private static void add(Scrape scrape, DiskTableStore.Statistics tables) {
    scrape.add(MetricCatalog.TABLE_BYTES, tables.fileBytes());
    scrape.add(MetricCatalog.TABLE_WRITES, tables.writtenBytes());
    scrape.add(MetricCatalog.TABLE_RUNS, tables.usage().runsMax());
    scrape.add(MetricCatalog.DAMAGED_RANGES, tables.usage().damagedRanges());
    scrape.add(MetricCatalog.SCRUBBED_BYTES, tables.scrubbedBytes());
    scrape.add(MetricCatalog.SCRUB_PASSES, tables.scrubPasses());
  }

  private void add(Scrape scrape, NodeStats.Peer peer) {
    scrape.add(MetricCatalog.PEER_CONNECTED, peer.connected() ? 1 : 0, peer.node());
    peer.roundTripMicros()
        .ifPresent(
            micros ->
                scrape.add(
                    MetricCatalog.ROUND_TRIP,
                    micros / MICROS_PER_SECOND,
                    peer.node(),
                    region,
                    peer.region()));
    peer.clockOffsetMicros()
        .ifPresent(
            micros ->
                scrape.add(MetricCatalog.CLOCK_OFFSET, micros / MICROS_PER_SECOND, peer.node()));
  }

  private static void add(Scrape scrape, NodeStats.Shard shard) {
    String id = Integer.toString(shard.shard());
    scrape.add(MetricCatalog.LEADER, shard.role().equals("leader") ? 1 : 0, id);
    scrape.add(MetricCatalog.REPLICA_LAG, shard.lag(), id);
    shard
        .closedLagMillis()
        .ifPresent(millis -> scrape.add(MetricCatalog.CLOSED_LAG, millis / 1e3, id));
    scrape.add(MetricCatalog.SHARD_SIZE, shard.bytes(), id);
    scrape.add(MetricCatalog.SHARD_REQUESTS, shard.reads(), id, "read");
    scrape.add(MetricCatalog.SHARD_REQUESTS, shard.writes(), id, "write");
  }

  /// Stops size scans and trace export. Must be called before the stores are closed.
  @Override
  public void close() {
    sizes.close();
    if (recorder.exporter().isPresent()) {
      recorder.exporter().get().close();
    }
  }
}
