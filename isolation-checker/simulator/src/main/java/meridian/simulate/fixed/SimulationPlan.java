package meridian.simulate.fixed;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.ClockBound;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.paxos.RoundTripMatrix;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.shard.placement.PlacementPolicy;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.fault.FaultTargets;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.workload.Workload;

/// The configuration of a run, drawn from its seed: machines, regions, delays and tuning.
///
/// @param coordinators the nodes that clients connect to: standalone processes, or the servers
/// @param delaysMicros the one-way delays between regions
/// @param mixesLevels whether transactions use different isolation levels
/// @param clocks the clock bound, if the run has clock-based reads
/// @param oneKeyShards whether all clients contend for a single key in each shard
/// @param mix the enabled kinds of operations and faults
/// @param isSwarm whether it is a short run with tiny limits
public record SimulationPlan(
    List<NodeId> servers,
    List<NodeId> coordinators,
    List<NodeId> clients,
    long[][] delaysMicros,
    ShardLayout layout,
    Tuning tuning,
    long thinkMicrosMax,
    boolean mixesLevels,
    ClockBound clocks,
    boolean oneKeyShards,
    Set<DisruptionKind> mix,
    boolean isSwarm)
    implements FaultTargets, InitialClusterConfig {
  private static final long COORDINATORS_FROM = 70_000;
  private static final long CLIENTS_FROM = 80_000;
  private static final int SERVERS_MAX = 5;
  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;
  private static final int LETTERS = 26;

  /// The bounds of the random choices that determine a run's cost.
  ///
  /// @param farMicros the choices for the longest one-way delay between regions
  /// @param boundPercent the share of runs with a clock bound, whose idle shards log many entries
  public record Scale(int shardsMax, List<Long> farMicros, int boundPercent) {
    static final Scale FULL =
        new Scale(5, List.of(MILLIS, 20 * MILLIS, 90 * MILLIS, 140 * MILLIS), 25);

    /// The bounds for short swarm runs. Most delays are small, so that several splits, of about
    /// twenty round trips each, fit into a few seconds.
    public static final Scale SWARM =
        new Scale(
            3,
            List.of(
                MILLIS, MILLIS, 5 * MILLIS, 20 * MILLIS, 20 * MILLIS, 40 * MILLIS, 140 * MILLIS),
            10);
  }

  /// Draws a run whose shards can be leaderless: they have three or five replicas, and no clock
  /// bound.
  static SimulationPlan drawLeaderless(
      SeededRandom chance,
      Scale scale,
      Optional<Integer> servers,
      int replicas,
      Set<DisruptionKind> wanted) {
    int spare = wanted.contains(DisruptionKind.MEMBER_CHANGES) ? 1 : 0;
    int electors = chance.split("electors").pick(List.of(0, replicas / 2 + 1, replicas));
    return draw(
        chance,
        new Scale(scale.shardsMax(), scale.farMicros(), 0),
        Optional.of(servers.orElse(replicas + spare)),
        Optional.of(new Simulation.Electors(replicas, electors)),
        wanted);
  }

  /// Draws a run.
  ///
  /// @param servers the number of servers; drawn if empty
  /// @param electorate the sizes of groups and electorates, drawn if empty; an electorate of 0
  ///   disables the fast path
  public static SimulationPlan draw(
      SeededRandom chance,
      Scale scale,
      Optional<Integer> servers,
      Optional<Simulation.Electors> electorate,
      Set<DisruptionKind> wanted) {
    List<Integer> sizes =
        wanted.contains(DisruptionKind.MEMBER_CHANGES) ? List.of(4, 4, 5) : List.of(3, 3, 3, 3, 5);
    int regions = servers.orElseGet(() -> chance.pick(sizes));
    List<NodeId> serverIds = ids(1, regions);
    List<NodeId> clients = ids(CLIENTS_FROM, (int) chance.between(5, 9));
    long[][] delays = delays(chance, regions, chance.pick(scale.farMicros()));
    ShardLayout layout = layout(chance, scale, serverIds, electorate);
    RoundTripMatrix distances =
        RoundTripMatrix.between(
            serverIds, (from, to) -> 2 * delays[serverIds.indexOf(from)][serverIds.indexOf(to)]);
    FastPathSettings fastPath =
        fastPath(chance.split("fast path"), electorate)
            .withBareBytes(chance.split("bare").pick(List.of(0L, 64L, 512L)))
            .withDistances(chance.split("distances").flip() ? distances : RoundTripMatrix.UNKNOWN);
    ClockBound clocks =
        clocks(chance.split("clock bound"), scale, layout.knownEverywhereMicros(distances));
    Set<DisruptionKind> mix = EnumSet.noneOf(DisruptionKind.class);
    mix.addAll(wanted);
    if (regions <= layout.map().shards().getFirst().replicas().size()) {
      // No server could take the place of a lost one.
      mix.remove(DisruptionKind.LOST_SERVER);
    }
    return new SimulationPlan(
        serverIds,
        chance.split("coordinators").percent(30) ? serverIds : ids(COORDINATORS_FROM, regions),
        clients,
        delays,
        layout,
        tuning(chance)
            .withFastPath(fastPath)
            .withPlacement(placement(chance.split("placement"), distances, layout))
            .withClockBound(clocks),
        // A few runs are busy enough for logs to grow long. They are rare because they are slow.
        chance.percent(2)
            ? 20 * MILLIS
            : chance.pick(List.of(200 * MILLIS, 400 * MILLIS, 800 * MILLIS)),
        chance.percent(60),
        clocks,
        chance.split("keys").percent(15),
        mix,
        false);
  }

  @Override
  public boolean has(DisruptionKind kind) {
    return mix.contains(kind);
  }

  @Override
  public ClusterMap firstMap() {
    return InitialClusterConfig.mapOf(servers.size(), layout);
  }

  /// Whether shards split or merge.
  boolean reshards() {
    return has(DisruptionKind.SPLITS) || has(DisruptionKind.MERGES);
  }

  boolean changesMap() {
    return reshards() || has(DisruptionKind.MEMBER_CHANGES);
  }

  /// Returns a copy for SQL clients, with only strict transactions and shard boundaries inside
  /// tables.
  SimulationPlan forTables(List<Key> cuts) {
    return withCuts(cuts, false);
  }

  SimulationPlan with(Tuning other) {
    return new SimulationPlan(
        servers,
        coordinators,
        clients,
        delaysMicros,
        layout,
        other,
        thinkMicrosMax,
        mixesLevels,
        clocks,
        oneKeyShards,
        mix,
        isSwarm);
  }

  /// Returns a copy with shard boundaries among a workload's keys.
  SimulationPlan cutFor(Workload workload) {
    Stream<Key> starts = layout.map().shards().stream().map(shard -> shard.range().start());
    return withCuts(starts.skip(1).map(workload::splitKeyNear).toList(), mixesLevels);
  }

  private SimulationPlan withCuts(List<Key> cuts, boolean mixes) {
    List<ShardMap.Shard> before = layout.map().shards();
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      Key start = i == 0 ? Key.EMPTY : cuts.get(i - 1);
      KeyRange range =
          i == before.size() - 1 ? KeyRange.from(start) : KeyRange.of(start, cuts.get(i));
      shards.add(new ShardMap.Shard(before.get(i).id(), range, 1, before.get(i).replicas()));
    }
    return new SimulationPlan(
        servers,
        coordinators,
        clients,
        delaysMicros,
        new ShardLayout(new ShardMap(1, shards), layout.directory()),
        tuning,
        thinkMicrosMax,
        mixes,
        clocks,
        false,
        mix,
        isSwarm);
  }

  /// Draws a clock bound for some runs. In a quarter of those, leaders do not close timestamps far
  /// enough ahead, so clock-based reads must wait.
  private static ClockBound clocks(SeededRandom chance, Scale scale, long knownEverywhereMicros) {
    if (!chance.percent(scale.boundPercent())) {
      return ClockBound.NONE;
    }
    ClockBound usual =
        ClockBound.favoringReads(chance.pick(List.of(10L, 40L)), knownEverywhereMicros);
    return chance.percent(75) ? usual : new ClockBound(usual.millis(), usual.aheadMillis() / 4);
  }

  /// Picks a leader placement policy. In most runs leaders follow their load, far more eagerly than
  /// in production. Some leaders are pinned.
  private static PlacementPolicy placement(
      SeededRandom chance, RoundTripMatrix distances, ShardLayout layout) {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>();
    for (ShardMap.Shard shard : layout.shards()) {
      if (chance.percent(10)) {
        pins.put(shard.id(), chance.pick(shard.replicas()));
      }
    }
    return new PlacementPolicy(
        chance.percent(70),
        distances,
        pins,
        1,
        (int) chance.between(0, 10),
        chance.pick(List.of(2 * SECONDS, 8 * SECONDS)));
  }

  private static List<NodeId> ids(long first, int count) {
    List<NodeId> ids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ids.add(new NodeId(first + i));
    }
    return ids;
  }

  private static long[][] delays(SeededRandom chance, int regions, long far) {
    long[][] delays = new long[regions][regions];
    for (int a = 0; a < regions; a++) {
      delays[a][a] = 100;
      for (int b = 0; b < a; b++) {
        delays[a][b] = chance.between(far / 4, far);
        delays[b][a] = delays[a][b];
      }
    }
    return delays;
  }

  /// Usually enables the fast path, with the smallest electorate or with all replicas in it.
  private static FastPathSettings fastPath(
      SeededRandom chance, Optional<Simulation.Electors> electorate) {
    if (electorate.isPresent()) {
      int members = electorate.get().members();
      return members == 0 ? FastPathSettings.OFF : FastPathSettings.always(members);
    }
    return chance.pick(
        List.of(
            FastPathSettings.OFF,
            FastPathSettings.NEAREST,
            FastPathSettings.always(0),
            FastPathSettings.always(SERVERS_MAX)));
  }

  private static ShardLayout layout(
      SeededRandom chance,
      Scale scale,
      List<NodeId> servers,
      Optional<Simulation.Electors> electorate) {
    int drawn = servers.size() >= SERVERS_MAX && chance.percent(40) ? SERVERS_MAX : 3;
    int replicas = electorate.map(Simulation.Electors::replicas).orElse(drawn);
    int shards = (int) chance.between(2, scale.shardsMax());
    List<ShardMap.Shard> map = new ArrayList<>();
    for (int i = 0; i < shards; i++) {
      Key start = i == 0 ? Key.EMPTY : letter(i * LETTERS / shards);
      Optional<Key> end =
          i == shards - 1 ? Optional.empty() : Optional.of(letter((i + 1) * LETTERS / shards));
      map.add(
          new ShardMap.Shard(
              new ShardId(i + 1), new KeyRange(start, end), 1, group(servers, i, replicas)));
    }
    return new ShardLayout(new ShardMap(1, map), group(servers, 0, Math.min(3, servers.size())));
  }

  private static Key letter(int number) {
    return Key.utf8(String.valueOf((char) ('a' + number)));
  }

  /// Returns consecutive servers from index `first`, so that groups have different initial leaders.
  private static List<NodeId> group(List<NodeId> servers, int first, int count) {
    List<NodeId> group = new ArrayList<>();
    for (int i = 0; i < Math.min(count, servers.size()); i++) {
      group.add(servers.get((first + i) % servers.size()));
    }
    return group;
  }

  /// Draws production's settings with smaller buffers and retention, so that flushes, log
  /// truncation, state transfers and outcome collection occur within a minute.
  private static Tuning tuning(SeededRandom chance) {
    Settings usual = Settings.DEFAULT;
    Settings settings =
        Settings.builder()
            .outcomeMillis(chance.pick(List.of(usual.outcomeMillis(), 20_000L)))
            .collectMicros(chance.pick(List.of(usual.collectMicros(), SECONDS)))
            .snapshotMillis(
                // Version retention usually exceeds the run, but is sometimes short enough for
                // collection.
                chance.split("snapshots").percent(75)
                    ? usual.snapshotMillis()
                    : 5 * usual.closedLagMillis())
            .txnMillisMax(
                chance.split("validation").pick(List.of(2_000L, 10_000L, usual.txnMillisMax())))
            .build();
    return Tuning.builder()
        .settings(settings)
        .flushBytes(chance.pick(List.of(1L << 12, 1L << 20)))
        .flushEntries(chance.pick(List.of(20L, 200L, 20_000L)))
        .flushMicros(chance.pick(List.of(300 * MILLIS, 5 * SECONDS)))
        .retainedEntries(chance.pick(List.of(0L, 10L, 500L)))
        .build();
  }

  /// Returns a machine's region. Each has one server and coordinator, and clients are spread
  /// evenly.
  int region(NodeId id) {
    if (servers.contains(id)) {
      return servers.indexOf(id);
    }
    return coordinators.contains(id)
        ? coordinators.indexOf(id)
        : Math.floorMod(clients.indexOf(id), servers.size());
  }

  SimNetwork.Delays delays() {
    return (from, to) -> delaysMicros[region(from)][region(to)];
  }

  public long roundTripMicrosMax() {
    return 2 * Stream.of(delaysMicros).flatMapToLong(LongStream::of).max().orElseThrow();
  }

  /// The machines of each region.
  List<List<NodeId>> sites() {
    List<List<NodeId>> sites = new ArrayList<>();
    for (int region = 0; region < servers.size(); region++) {
      int here = region;
      sites.add(everyone().stream().filter(id -> region(id) == here).toList());
    }
    return sites;
  }

  /// The servers and the standalone coordinators.
  List<NodeId> nodes() {
    return Stream.concat(servers.stream(), coordinators.stream()).distinct().toList();
  }

  @Override
  public List<NodeId> everyone() {
    return Stream.concat(nodes().stream(), clients.stream()).toList();
  }

  /// The coordinators, the nearest to a client first.
  List<NodeId> nearestTo(NodeId client) {
    long[] delays = delaysMicros[region(client)];
    return coordinators.stream()
        .sorted(java.util.Comparator.comparingLong(id -> delays[region(id)]))
        .toList();
  }
}
