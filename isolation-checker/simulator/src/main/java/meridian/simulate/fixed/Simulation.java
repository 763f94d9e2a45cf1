package meridian.simulate.fixed;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.participant.group.Settings;
import meridian.paxos.FastPathSettings;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.cluster.AvailabilityProbe;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.LeaderlessSwitcher;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.FaultPlan;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.simulate.ledger.LedgerChecks;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.oracle.LeaseChecks;
import meridian.simulate.oracle.Oracles;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.simulate.report.HandoverCounter;
import meridian.simulate.report.LeaderlessCounts;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.BankWorkload;
import meridian.simulate.workload.BookingWorkload;
import meridian.simulate.workload.ChurnWorkload;
import meridian.simulate.workload.ContinuousBackup;
import meridian.simulate.workload.ExpiryWorkload;
import meridian.simulate.workload.LargeTransactionWorkload;
import meridian.simulate.workload.LockWorkload;
import meridian.simulate.workload.MixedLoad;
import meridian.simulate.workload.QueueWorkload;
import meridian.simulate.workload.RangeDeletionWorkload;
import meridian.simulate.workload.RegisterWorkload;
import meridian.simulate.workload.SimClient;
import meridian.simulate.workload.SimWatcher;
import meridian.simulate.workload.SingleKeyWorkload;
import meridian.simulate.workload.SqlWorkload;
import meridian.simulate.workload.StandardWorkloads;
import meridian.simulate.workload.Workload;
import meridian.simulate.workload.WorkloadPhases;
import meridian.simulate.workload.WorkloadPhases.Phase;
import meridian.simulate.workload.etcd.EtcdWorkload;
import meridian.validation.WorkLimits;

/// One deterministic run of the whole system: the production replicas, participants, coordinators
/// and clients, on one thread and in virtual time. It injects the faults of a [FaultPlan], and
/// applies this package's oracles. The options fully determine the run.
///
/// ```
///   set up    the workloads write their initial data
///   work      under faults, splits, merges and member changes: 42 s, or 4 to 10 s in a swarm run
///   heal      faults end; the clients continue for a few seconds
///   stop      every change completes, and undecided transactions are recovered
///   read      every coordinator answers, one client reads everything, replicas are compared
///   check     the oracles check the whole run
/// ```
///
/// If a full run has too few commits to be meaningful, its work phase is extended.
public final class Simulation {
  /// The parameters that determine a run.
  ///
  /// @param workload the name of one workload, or `all`
  /// @param servers the number of servers; drawn from the seed if empty
  /// @param electors the sizes of groups and electorates; drawn from the seed if empty
  /// @param reshards whether to force splits and merges, regardless of the seed
  /// @param isSwarm whether it is a short run with tiny limits
  /// @param leaderless the number of replicas per shard, if shards use the leaderless policy
  public record Options(
      long seed,
      String workload,
      Optional<Integer> servers,
      Optional<Electors> electors,
      boolean reshards,
      boolean isSwarm,
      Optional<Integer> leaderless) {
    public static final String ALL = "all";

    /// The mixed workload, which has expiry and a backup, with watchers and the ledger added.
    public static final String COMBINED = "combined";

    /// A swarm run with many clients, whose requests arrive in bunches, so that most join a group.
    /// It has watchers and the ledger too.
    public static final String GROUPS = "groups";

    public Options {
      isSwarm |= workload.equals(GROUPS) || workload.equals(EtcdWorkload.NAME);
      // The mixed workload needs the short retention of a swarm run.
      isSwarm |= workload.equals(MixedLoad.NAME) || workload.equals(COMBINED);
    }

    /// Whether the run has one of the workloads that [#COMBINED] consists of.
    private boolean includes(String part) {
      return workload.equals(part)
          || workload.equals(COMBINED)
          || (workload.equals(GROUPS) && !part.equals(MixedLoad.NAME));
    }

    /// Whether a server misses deletions that its peers then collect. Independently drawn faults
    /// and limits rarely produce that case.
    private boolean missesDeletions() {
      return isSwarm && workload.equals(ChurnWorkload.NAME);
    }

    /// Whether the checks of a short run depend on transactions that overlap closely.
    private boolean needsCollisions() {
      return isSwarm
          && (workload.equals(SqlWorkload.NAME) || workload.equals(SingleKeyWorkload.NAME));
    }

    private boolean stallsLogs() {
      return needsCollisions() && leaderless.isPresent();
    }

    /// Whether the run has a part of the mixed workload that only one combined seed in `period`
    /// has.
    private boolean hasCostlyPart(long period) {
      return !workload.equals(COMBINED) || seed % period == 2;
    }

    /// A run with leader-based shards only.
    public Options(
        long seed,
        String workload,
        Optional<Integer> servers,
        Optional<Electors> electors,
        boolean reshards,
        boolean isSwarm) {
      this(seed, workload, servers, electors, reshards, isSwarm, Optional.empty());
    }

    /// Creates options for a full-length run, as opposed to a short swarm run.
    public Options(
        long seed, String workload, Optional<Integer> servers, Optional<Electors> electors) {
      this(seed, workload, servers, electors, false, false);
    }

    public static Options of(long seed) {
      return new Options(seed, ALL, Optional.empty(), Optional.empty());
    }

    public static Options swarm(long seed) {
      return new Options(seed, ALL, Optional.empty(), Optional.empty(), false, true);
    }

    public static Options swarm(long seed, String workload, Optional<Integer> leaderless) {
      return new Options(
          seed, workload, Optional.empty(), Optional.empty(), false, true, leaderless);
    }

    /// Returns the command that replays this run.
    String command() {
      return "meridian simulate --seed "
          + seed
          + (workload.equals(ALL) ? "" : " --workload " + workload)
          + servers.map(count -> " --nodes " + count).orElse("")
          + electors.map(sizes -> " --electorate " + sizes).orElse("")
          + leaderless.map(replicas -> " --leaderless " + replicas).orElse("")
          + (reshards ? " --reshard" : "")
          + (isSwarm ? " --swarm" : "");
    }
  }

  /// How many replicas each shard has, and how many of them vote on the fast path; 0 for none.
  public record Electors(int replicas, int members) {
    /// Parses `replicas,members`.
    ///
    /// @throws IllegalArgumentException if the text is malformed or the sizes are invalid
    public static Electors parse(String text) {
      String[] numbers = text.split(",", -1);
      try {
        Electors sizes = new Electors(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        boolean isOdd = sizes.replicas % 2 == 1 && sizes.replicas >= 3;
        boolean fits =
            sizes.members == 0
                || (sizes.members > sizes.replicas / 2 && sizes.members <= sizes.replicas);
        if (numbers.length == 2 && isOdd && fits) {
          return sizes;
        }
      } catch (NumberFormatException | ArrayIndexOutOfBoundsException notNumbers) {
        // The exception below covers this case.
      }
      throw new IllegalArgumentException(
          "--electorate requires REPLICAS,MEMBERS: an odd number of replicas from 3 on, and a majority"
              + " of them or 0 as members, such as 3,2 or 5,3: "
              + text);
    }

    @Override
    public String toString() {
      return replicas + "," + members;
    }
  }

  private static final int SERVERS_MIN = 3;
  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;
  private static final long SETUP_AT_MOST = 8 * SECONDS;
  private static final long FAULTS = 42 * SECONDS;
  private static final long HEAL_AT_MOST = 166 * SECONDS;

  /// The step by which the work phase is extended while there are too few commits.
  private static final long EXTENSION = 10 * SECONDS;

  private static final long BUNCH_MICROS = 200 * MILLIS;
  private static final long CALM = 6 * SECONDS;
  private static final long CHANGES_AT_MOST = 30 * SECONDS;
  private static final long RECOVERY = 12 * SECONDS;
  private static final long SETTLE = 5 * SECONDS;

  private static final long COLLECTION_AT_MOST = 90 * SECONDS;

  /// One combined seed in this many has leases, locks and request ids. The others have registers.
  private static final long APPLICATIONS_EVERY = 10;

  /// One combined seed in this many waits for collection under load. Replicas honor a watcher's
  /// claim for 35 s, so such a run is several times as long.
  private static final long COLLECTION_CHECK_EVERY = 10 * APPLICATIONS_EVERY;

  /// Of this many seeds of the groups workload, one may have a fast path, and another an unfinished
  /// upgrade. Their votes join no group (rules E6 and G9), so such runs have few groups.
  private static final long FEW_GROUPS_EVERY = 12;

  /// The time limit for scrubbing all keys.
  private static final long SCRUB_AT_MOST = 600 * SECONDS;

  private static final long COMMITS_MIN = 200;
  private static final long COMMITS_PERCENT_MIN = 30;

  /// The minimum share of commits when all clients use the same keys, so that most attempts
  /// conflict.
  private static final long CONTENDED_PERCENT_MIN = 15;

  private static final long PERCENT = 100;

  private final Options options;
  private final World world;
  private final SimulationPlan plan;
  private final List<Workload> workloads;
  private final WorkloadPhases phases;
  private final FixedCluster cluster;
  private final Oracles oracles;
  private final FaultScheduler faults;
  private final ReconfigurationDriver changes;
  private final Optional<LedgerChecks> ledger;
  private final Optional<LeaderlessSwitcher> leaderless;
  private final Optional<MixedLoad> mixed;
  private final HandoverCounter handovers = new HandoverCounter();

  private Simulation(Options options, Trace trace) {
    this.options = options;
    SeededRandom chance = new SeededRandom(options.seed()).split("plan");
    SimulationPlan drawn = draw(options, chance);
    this.plan =
        switch (options.workload()) {
          case SqlWorkload.NAME -> drawn.forTables(SqlWorkload.cuts());
          case QueueWorkload.NAME -> drawn.cutFor(new QueueWorkload());
          case EtcdWorkload.NAME -> drawn.cutFor(new EtcdWorkload(drawn.thinkMicrosMax(), false));
          default -> drawn;
        };
    this.mixed = options.includes(MixedLoad.NAME) ? Optional.of(new MixedLoad()) : Optional.empty();
    this.workloads =
        mixed
            .map(
                load ->
                    options.hasCostlyPart(APPLICATIONS_EVERY)
                        ? load.workloads()
                        : load.workloadsWithRegisters())
            .orElseGet(() -> drawWorkloads(chance));
    this.cluster =
        new FixedCluster(
            options.seed(), plan, profile(options, chance.split("profile")), workloads, trace);
    this.phases = cluster.clients().phases();
    options.leaderless().ifPresent(_ -> cluster.clients().demandCeilings());
    if (options.includes(SimWatcher.WORKLOAD)) {
      cluster.addWatchers(options.workload().equals(SimWatcher.WORKLOAD) ? 2 : 1);
    }
    // Writes that are encoded as a block join no group.
    int tinyBlocksPercent = options.workload().equals(Options.GROUPS) ? 5 : 50;
    if (plan.isSwarm() && chance.split("tiny blocks").percent(tinyBlocksPercent)) {
      cluster.codec().useTinyBlocks();
    }
    this.world = cluster.world();
    bunchRequests(options.workload().equals(Options.GROUPS) ? BUNCH_MICROS : 0);
    this.oracles = cluster.oracles();
    world.observe(handovers);

    this.faults = new FaultScheduler(world, plan, cluster);
    this.changes = new ReconfigurationDriver(cluster);
    options.leaderless().ifPresent(_ -> world.observe(new LeaderlessCounts(cluster)));
    this.leaderless = options.leaderless().map(_ -> new LeaderlessSwitcher(cluster));
    this.ledger =
        options.includes(LedgerChecks.WORKLOAD)
            ? Optional.of(new LedgerChecks(cluster))
            : Optional.empty();
  }

  /// The plan of a run, without running it.
  public static SimulationPlan draw(Options options) {
    return draw(options, new SeededRandom(options.seed()).split("plan"));
  }

  private static SimulationPlan draw(Options options, SeededRandom chance) {
    Optional<Integer> servers =
        options
            .servers()
            .or(() -> options.electors().map(sizes -> Math.max(SERVERS_MIN, sizes.replicas())));
    SimulationPlan.Scale scale =
        options.isSwarm() ? SimulationPlan.Scale.SWARM : SimulationPlan.Scale.FULL;
    Set<DisruptionKind> mix = mix(options, chance);
    SimulationPlan full =
        options
            .leaderless()
            .map(replicas -> SimulationPlan.drawLeaderless(chance, scale, servers, replicas, mix))
            .orElseGet(() -> SimulationPlan.draw(chance, scale, servers, options.electors(), mix));
    SimulationPlan drawn =
        options.includes(MixedLoad.NAME)
            ? SwarmPlans.mixed(full, chance.split("swarm"))
            : options.isSwarm() ? SwarmPlans.of(full, chance.split("swarm")) : full;
    if (options.needsCollisions()) {
      drawn = SwarmPlans.withBusyClients(drawn, full);
    }
    if (options.isSwarm() && options.workload().equals(SqlWorkload.NAME)) {
      drawn = SwarmPlans.withLongTransactions(drawn);
    }
    if (options.workload().equals(Options.GROUPS)) {
      drawn = SwarmPlans.withCrowd(drawn);
      if (options.electors().isEmpty() && options.seed() % FEW_GROUPS_EVERY != 0) {
        drawn = drawn.with(drawn.tuning().withFastPath(FastPathSettings.OFF));
      }
    }
    if (options.missesDeletions()) {
      drawn = SwarmPlans.forMissedDeletions(drawn);
    }
    return options.leaderless().isPresent()
        ? drawn.with(LeaderlessSwitcher.tuning(drawn.tuning(), chance))
        : drawn;
  }

  private List<Workload> drawWorkloads(SeededRandom chance) {
    List<Workload> all = workloads(options.workload(), plan);
    return plan.isSwarm() ? List.of(oneOf(all, chance.split("workload"))) : all;
  }

  /// Picks one workload. Two faults need patterns that random workloads rarely produce, and get a
  /// dedicated one. `FAILOVERS` needs programs whose keys a split separates. `HEIR_RESTARTS` needs
  /// programs that directly follow an increment of their keys.
  private Workload oneOf(List<Workload> all, SeededRandom chance) {
    boolean isFree = options.workload().equals(Options.ALL);
    if (isFree && options.leaderless().isPresent() && chance.percent(30)) {
      return RegisterWorkload.sparse();
    }
    if (isFree && plan.has(DisruptionKind.FAILOVERS)) {
      return BankWorkload.ofPrograms();
    }
    return isFree && plan.has(DisruptionKind.HEIR_RESTARTS)
        ? BankWorkload.ofCounters()
        : chance.pick(all);
  }

  private static Set<DisruptionKind> mix(Options options, SeededRandom chance) {
    Set<DisruptionKind> mix = DisruptionKind.draw(chance.split("mix"));
    if (!options.isSwarm()) {
      mix.add(DisruptionKind.RANDOM_FAULTS);
      // These faults need dedicated workloads, which only swarm runs select.
      mix.removeAll(List.of(DisruptionKind.FAILOVERS, DisruptionKind.HEIR_RESTARTS));
      // These are timed for the short runs and frequent changes of a swarm.
      mix.removeAll(List.of(DisruptionKind.LOST_PROPOSERS, DisruptionKind.PARTIAL_RESTARTS));
    }
    if (mix.contains(DisruptionKind.PARTIAL_RESTARTS)) {
      // With a crash after every second chunk, few transfers would finish during the faults.
      mix.remove(DisruptionKind.STALLED_FLUSHES);
    }
    if (options.stallsLogs() && chance.split("only stalls").percent(70)) {
      // Most other faults make a commit wait for the leader, and so for the end of a stall.
      mix.clear();
    }
    if (options.workload().equals(SqlWorkload.NAME)) {
      mix.add(DisruptionKind.WRONG_TURNS);
    }
    if (options.reshards()) {
      mix.addAll(List.of(DisruptionKind.SPLITS, DisruptionKind.MERGES));
    }
    return mix;
  }

  private boolean isSql() {
    return options.workload().equals(SqlWorkload.NAME);
  }

  /// The names of all workloads.
  public static List<String> workloadNames() {
    return Stream.concat(
            StandardWorkloads.all().stream().map(Workload::name),
            Stream.of(
                BookingWorkload.NAME,
                Options.COMBINED,
                EtcdWorkload.NAME,
                ExpiryWorkload.NAME,
                Options.GROUPS,
                LedgerChecks.WORKLOAD,
                LockWorkload.NAME,
                MixedLoad.NAME,
                QueueWorkload.NAME,
                SimWatcher.WORKLOAD,
                RangeDeletionWorkload.NAME,
                LargeTransactionWorkload.NAME,
                SingleKeyWorkload.NAME,
                SqlWorkload.NAME))
        .toList();
  }

  /// Returns the requested workloads. Some runs use only one register per shard instead.
  private static List<Workload> workloads(String name, SimulationPlan plan) {
    if (name.equals(SqlWorkload.NAME)) {
      return List.of(new SqlWorkload());
    }
    if (name.equals(EtcdWorkload.NAME)) {
      return List.of(new EtcdWorkload(plan.thinkMicrosMax(), false));
    }
    if (name.equals(Options.GROUPS)) {
      // Those with few conflicts are listed more often, since a waiting vote stays out of its
      // group.
      return List.of(
          RegisterWorkload.blind(),
          RegisterWorkload.blind(),
          RegisterWorkload.blind(),
          RegisterWorkload.sparse(),
          BankWorkload.ofPrograms(),
          BankWorkload.ofPrograms(),
          new BankWorkload(),
          new ChurnWorkload(),
          new ExpiryWorkload());
    }
    if (name.equals(SingleKeyWorkload.NAME)) {
      return List.of(new SingleKeyWorkload());
    }
    if (name.equals(LargeTransactionWorkload.NAME)) {
      return List.of(new LargeTransactionWorkload());
    }
    if (name.equals(BookingWorkload.NAME)) {
      return List.of(new BookingWorkload());
    }
    if (name.equals(RangeDeletionWorkload.NAME)) {
      return List.of(new RangeDeletionWorkload());
    }
    if (name.equals(SimWatcher.WORKLOAD)) {
      // Only swarm runs, which have a single workload, may delete ranges: that would remove other
      // workloads' keys.
      return plan.isSwarm()
          ? Stream.concat(
                  StandardWorkloads.all().stream(),
                  Stream.of(
                      new RangeDeletionWorkload(), new ExpiryWorkload(), BankWorkload.ofPrograms()))
              .toList()
          : StandardWorkloads.all();
    }
    if (name.equals(LedgerChecks.WORKLOAD)) {
      return plan.isSwarm()
          ? List.of(
              new ChurnWorkload(),
              new BankWorkload(),
              BankWorkload.ofPrograms(),
              BankWorkload.ofCounters(),
              new RangeDeletionWorkload(),
              new ExpiryWorkload())
          : StandardWorkloads.all();
    }
    if (name.equals(ExpiryWorkload.NAME)) {
      return List.of(new ExpiryWorkload());
    }
    if (name.equals(LockWorkload.NAME)) {
      return List.of(new LockWorkload());
    }
    if (name.equals(QueueWorkload.NAME)) {
      return List.of(new QueueWorkload());
    }
    RegisterWorkload few = RegisterWorkload.onePerShard(plan.layout().map());
    if (plan.oneKeyShards() && (name.equals(Options.ALL) || name.equals(few.name()))) {
      return List.of(few);
    }
    List<Workload> chosen =
        StandardWorkloads.all().stream()
            .filter(workload -> name.equals(Options.ALL) || workload.name().equals(name))
            .toList();
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "no workload is called " + name + ": use one of " + workloadNames());
    }
    return chosen;
  }

  /// Runs and checks one simulation.
  ///
  /// @param printer receives a line for every event, if present
  /// @throws SimulationFailed if a check fails
  public static Summary run(Options options, Optional<Consumer<String>> printer) {
    try {
      Simulation simulation =
          new Simulation(options, printer.map(Trace::to).orElseGet(Trace::silent));
      try {
        return simulation.run();
      } finally {
        simulation.cluster.close();
        simulation.mixed.ifPresent(load -> load.backup().close());
      }
    } catch (World.Failure | Invariant.Broken failure) {
      throw new SimulationFailed(
          options.seed(), String.valueOf(failure.getMessage()), options.command(), failure);
    }
  }

  private Summary run() {
    cluster.boot();
    changes.prepare();
    mixed.ifPresent(
        load ->
            load.backup()
                .createFeed(cluster, new AdminCommandSender(cluster, world.chance("feed"))));
    // With distant regions and short client timeouts, the setup may need several attempts.
    // The limit applies to each of its steps, since SQL creates tablespaces before its tables.
    // A staged transaction takes round trips for every few keys.
    awaitInSteps(
        SimClient.stagesAll(world.seed()) ? 8 * SETUP_AT_MOST : SETUP_AT_MOST,
        () -> Optional.of("the store was not set up").filter(any -> !isSetUp()));
    phases.workingSince(world.nowMicros());
    mixed.ifPresent(load -> load.checkSweeps(cluster));
    if (options.missesDeletions()) {
      runFor(SECONDS); // The server must first store the initial values.
      runFor(faults.beginLongAbsence());
      // Other faults would delay most transfers until the horizon hides any wrong version.
      runFor(2 * SECONDS);
    }
    if (faults.hasGaps()) {
      runFor(faults.beginGaps());
    }
    workAmidFaults();
    mixed.ifPresent(this::awaitProgressUnderLoad);
    if (options.workload().equals(EtcdWorkload.NAME)) {
      awaitUnderLoad(EtcdWorkload.stalled(world.tally()));
    }
    if (plan.isSwarm() && SwarmPlans.hasLargeChunks(plan)) {
      awaitUnderLoad(changes::unfinished);
    }
    // Limit how long the clients continue: with tiny limits, busy clients can outrun a state
    // transfer.
    long calmUntil = world.nowMicros() + CALM;
    while (world.nowMicros() < calmUntil && (!plan.isSwarm() || changes.unfinished().isPresent())) {
      runFor(100 * MILLIS);
    }
    phases.stop();
    bunchRequests(0);
    await(CHANGES_AT_MOST, changes::unfinished);
    awaitClients();
    await(RECOVERY, new AvailabilityProbe(world, plan, cluster.map().shardMap())::unanswered);
    // Wait for stalled flushes. A full write buffer could delay the final read transactions beyond
    // the shards' retention.
    await(RECOVERY, faults::remaining);
    // Wait until every key whose deadline is within the next minute has expired. The only keys with
    // later deadlines store the results of requests that were sent with a request id.
    Timestamp lastDeadline = oracles.versions().newest().plusMillis(60_000);
    await(RECOVERY, () -> oracles.lifetimes().unexpired(lastDeadline));
    await(RECOVERY, () -> new LeaseChecks(oracles.versions()).unreapedSince(Timestamp.MAX));
    phases.finish(workloads);
    while (phases.phase() != Phase.OVER) {
      Optional<Workload.Script> read = phases.currentScript();
      await(
          RECOVERY,
          () ->
              Optional.of("the store cannot be read")
                  .filter(any -> phases.currentScript().equals(read)));
    }
    await(RECOVERY + 1_000 * StageRequest.LEASE_MILLIS, oracles.replicas()::openStage);
    awaitEqualReplicas();
    await(RECOVERY, this::pendingWork);
    awaitCollection();
    if (ledger.isPresent()) {
      await(LedgerChecks.SETTLE_MICROS, ledger.get()::unsettled);
      ledger.get().verifyChains();
    }
    boolean endsWithLoss =
        plan.isSwarm() ? world.chance("last loss").percent(15) : plan.changesMap();
    if (endsWithLoss && !plan.has(DisruptionKind.SINGLE_REPLICAS)) {
      loseServer();
    }
    if (oracles.clocks().violation().isPresent()) {
      runFor(Math.max(0, oracles.clocks().settledMicros() - world.nowMicros()));
    }
    return verifyRun();
  }

  private void bunchRequests(long periodMicros) {
    plan.nodes().forEach(node -> world.machine(node).bunchRequests(periodMicros));
  }

  /// Whether faults may begin. Every group must have started first, which it can do only while all
  /// its members are reachable: a replica with an empty disk might have forgotten its promises, so
  /// it first asks every other member for theirs (rule M4).
  private boolean isSetUp() {
    return phases.phase() == Phase.WORK
        && changes.isPrepared()
        && mixed.map(load -> load.backup().hasFeed()).orElse(true)
        && plan.servers().stream()
            .flatMap(
                server ->
                    ReplicaStateOracle.shards(world.machine(server).node().orElseThrow()).stream())
            .allMatch(replica -> replica.shardState().slot() > 0);
  }

  private void workAmidFaults() {
    if (options.stallsLogs()) {
      faults.stallLogsRepeatedly();
    }
    faults.begin();
    changes.begin();
    injectFaultsFor(plan.isSwarm() ? world.chance("length").between(4, 10) * SECONDS : FAULTS);
    // Clients cannot commit during an outage of all servers, which can last a minute.
    long healAtMost = HEAL_AT_MOST + faults.standstillMicros();
    while (!plan.isSwarm() && commits() < COMMITS_MIN && world.nowMicros() < healAtMost) {
      injectFaultsFor(EXTENSION);
    }
    if (plan.isSwarm() && isSql() && commits() < COMMITS_MIN) {
      injectFaultsFor(EXTENSION); // A SQL transaction takes many round trips.
    }
    changes.end();
    leaderless.ifPresent(LeaderlessSwitcher::stopSwitching);
    faults.heal();
    faults.starveSplit(changes::isSplitOpen);
  }

  /// Checks that background work keeps up under load. Waits for the backlog twice, to cover the
  /// work that arrives during the first wait.
  private void awaitProgressUnderLoad(MixedLoad load) {
    awaitUnderLoad(changes::unfinished);
    // A watcher that keeps resuming from old tokens holds back collection indefinitely (rule G5).
    oracles.watches().withholdTokens();
    if (!options.hasCostlyPart(COLLECTION_CHECK_EVERY)) {
      Timestamp time = oracles.versions().newest();
      awaitUnderLoad(
          () -> load.backup().behind(time).or(() -> oracles.lifetimes().unexpired(time)));
      return;
    }
    SeededRandom clocks = world.chance("fast clock");
    SimClock clock = world.machine(clocks.pick(cluster.servers())).clock();
    // If the run has no clock bound, sometimes set one server's clock ahead. Background work must
    // keep up anyway, since it may not depend on any single machine's clock (rule K3).
    long aheadMicros = !plan.clocks().isKnown() && clocks.flip() ? 10 * SECONDS : 0;
    load.beginEpisodes(cluster);
    Supplier<Optional<String>> backlog = load.backlog(cluster);
    // An episode stops the feed's reader until a repair ends, which rightly prevents collection.
    awaitUnderLoad(load::unfinishedEpisode);
    awaitUnderLoad(backlog);
    clock.step(aheadMicros);
    awaitUnderLoad(load.backlog(cluster));
    clock.step(-aheadMicros);
  }

  private void awaitUnderLoad(Supplier<Optional<String>> amiss) {
    await(COLLECTION_AT_MOST, () -> amiss.get().map(what -> "under load, " + what));
  }

  private void injectFaultsFor(long micros) {
    faults.scheduleUntil(world.nowMicros() + micros);
    runFor(micros);
  }

  /// Waits until clients are idle and no transaction is undecided. The timeout restarts whenever a
  /// watcher receives a change, because a watcher may have to reread the whole run in pages of only
  /// two changes. The loop still ends, because a run has finitely many changes and a watcher may
  /// not receive any of them twice. It also restarts with each step of a schema change.
  private void awaitClients() {
    awaitInSteps(RECOVERY, this::pendingWork);
  }

  private void awaitInSteps(long stepMicrosMax, Supplier<Optional<String>> amiss) {
    while (amiss.get().isPresent()) {
      long before = progress();
      await(stepMicrosMax, () -> amiss.get().filter(_ -> progress() == before));
    }
  }

  private long progress() {
    return workloads.getFirst() instanceof SqlWorkload sql
        ? sql.progress()
        : world.tally().of(SimWatcher.RECEIVED);
  }

  private void awaitEqualReplicas() {
    ReplicaStateOracle replicas = oracles.replicas();
    long settledAt = world.nowMicros() + SETTLE;
    long scrubbedAtMost = world.nowMicros() + SCRUB_AT_MOST;
    // Give a replica that was down as much time for its state transfers as a new member gets.
    long transferredAtMost = world.nowMicros() + CHANGES_AT_MOST;
    SeededRandom looks = world.chance("looks");
    boolean level = replicas.compareCurrent();
    while (world.nowMicros() < settledAt && !(level && replicas.undecided().isEmpty())) {
      // Near the deadline, poll at random intervals: a busy shard also logs every 20 ms, so regular
      // polls may find a follower behind every time.
      boolean isLate = settledAt - world.nowMicros() < SETTLE / 2;
      runFor(isLate ? looks.between(MILLIS, 10 * MILLIS) : 20 * MILLIS);
      level = replicas.compareCurrent();
      if ((world.nowMicros() < scrubbedAtMost && !level && replicas.areDamaged())
          || (world.nowMicros() < transferredAtMost && !replicas.areWhole())) {
        settledAt = world.nowMicros() + SETTLE;
      }
    }
    require(
        level,
        "a replica lags behind, or is damaged, in a store that is left in peace: "
            + replicas.describeUnconverged());
    replicas.undecided().ifPresent(what -> fail("a lock without an owner: " + what));
  }

  /// Checks that the horizon advances again after all readers have finished; until then it is held
  /// back to protect their versions (rule G5). The wait is long, so only runs with a reduced
  /// `horizonSamplesMax` make this check.
  private void awaitCollection() {
    Settings settings = plan.tuning().settings();
    if (settings.budgets().horizonSamplesMax() < WorkLimits.DEFAULT.horizonSamplesMax()) {
      mixed.ifPresent(load -> dropFeed(load.backup()));
      await(COLLECTION_AT_MOST, oracles.replicas().stuckHorizon());
    }
  }

  /// Drops the stopped backup's feed, which would keep every shard from collecting versions (rule
  /// W13).
  private void dropFeed(ContinuousBackup backup) {
    backup.dropFeed(cluster, new AdminCommandSender(cluster, world.chance("end of the feed")));
    await(
        RECOVERY, () -> Optional.of("the feed cannot be dropped").filter(_ -> !backup.isDropped()));
    await(RECOVERY, this::pendingWork);
  }

  /// Destroys a random server after all changes, and checks that every shard stays available.
  private void loseServer() {
    // Wait for log repairs first: a replica's state may equal the others' while its log is still
    // damaged. Such a replica gives no promises, since an election that relied on its log could
    // lose chosen entries (rule M2). Losing a server now could leave too few voters.
    await(
        RECOVERY,
        () ->
            cluster
                .replicas()
                .filter(one -> one.replica().isDamaged())
                .findFirst()
                .map(one -> "a log of " + one.shard().id() + " stays damaged"));
    NodeId lost = world.chance("server that is lost").pick(plan.servers());
    world.machine(lost).destroy();
    runFor(SECONDS);
    SortedMap<ShardId, Long> before = new TreeMap<>();
    for (ShardMap.Shard shard : cluster.map().shardMap().shards()) {
      before.put(shard.id(), oracles.chosenLog().chosenThrough(shard.id()));
    }
    await(
        RECOVERY,
        () ->
            before.entrySet().stream()
                .filter(at -> oracles.chosenLog().chosenThrough(at.getKey()) <= at.getValue())
                .map(at -> at.getKey() + " chooses nothing without " + lost)
                .findFirst());
    // With this short timeout, reads fail unless coordinators avoid the lost server (rule S17).
    long timeoutMicros = 100 * MILLIS + 3 * plan.roundTripMicrosMax();
    await(
        RECOVERY,
        new AvailabilityProbe(world, plan, cluster.map().shardMap(), timeoutMicros)::unanswered);
  }

  /// Runs until the supplier reports no problem, and fails the run after `microsMax`.
  private void await(long microsMax, Supplier<Optional<String>> amiss) {
    long untilMicros = world.nowMicros() + microsMax;
    for (Optional<String> what = amiss.get(); what.isPresent(); what = amiss.get()) {
      require(
          world.nowMicros() < untilMicros,
          "after " + microsMax / SECONDS + " s without faults: " + what.get());

      runFor(100 * MILLIS);
    }
  }

  private void runFor(long micros) {
    world.runUntil(world.nowMicros() + micros);
  }

  private long commits() {
    return oracles.history().count(ClientHistory.End.COMMITTED);
  }

  /// A client that waits, or a transaction that is not resolved, if there is one.
  private Optional<String> pendingWork() {
    return cluster.clients().waiting().or(oracles::undecided);
  }

  private Summary verifyRun() {
    oracles.violation(workloads).ifPresent(this::fail);
    mixed.flatMap(load -> load.violation(oracles.versions())).ifPresent(this::fail);
    mixed.ifPresent(load -> load.backup().checkRestores(cluster));
    world.tally().count("snapshots read", oracles.promises().snapshots());
    world.tally().count("reads of the present by the clock", oracles.promises().clockBasedReads());
    for (NodeId server : cluster.servers()) {
      SimStores stores = cluster.machine(server).volume().stores();
      world.tally().count(SimStores.JOURNAL_READS, stores.journalReads());
    }
    world
        .tally()
        .count(
            SimStores.REPAIRS,
            cluster.replicas().mapToLong(one -> one.damage().repairsStored()).sum());
    world.tally().count("leaders handed over", handovers.asked());
    world.tally().count("fault: change of members", changes.memberChanges());
    if (!plan.isSwarm()) {
      verifyNotIdle();
    }
    return Summary.of(options.seed(), options.workload(), cluster);
  }

  /// Requires a minimum of commits and faults, since an idle store passes all safety checks.
  private void verifyNotIdle() {
    long commits = commits();
    long attempts = oracles.history().attempts().size();
    require(commits >= COMMITS_MIN, "idle: only " + commits + " commits");
    require(
        commits * PERCENT
            >= attempts * (plan.oneKeyShards() ? CONTENDED_PERCENT_MIN : COMMITS_PERCENT_MIN),
        "idle: " + commits + " commits in " + attempts + " attempts");
    require(oracles.chosenLog().elections() >= 1, "idle: no election");
    require(
        !plan.mixesLevels() || oracles.promises().snapshots() > 0, "idle: no snapshot was read");
    require(
        !plan.clocks().isKnown() || isSql() || oracles.promises().clockBasedReads() > 0,
        "idle: no clock-based read was served");
    requireFault("crash");
    requireFault("partition");
    requireFault("clock");
  }

  private void requireFault(String kind) {
    boolean struck =
        world.tally().all().keySet().stream()
            .anyMatch(name -> name.startsWith("fault: ") && name.contains(kind));
    require(struck, "idle: no " + kind);
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      fail(otherwise);
    }
  }

  private void fail(String what) {
    throw new SimulationFailed(options.seed(), what, options.command(), new AssertionError(what));
  }

  /// Groups of votes, the schema of the SQL workload and the lanes of etcd's API need an upgraded
  /// cluster.
  private static ClusterProfile profile(Options options, SeededRandom chance) {
    boolean needsGroups =
        options.workload().equals(Options.GROUPS) && options.seed() % FEW_GROUPS_EVERY != 6;
    return needsGroups || List.of(SqlWorkload.NAME, EtcdWorkload.NAME).contains(options.workload())
        ? ClusterProfile.CURRENT
        : ClusterProfile.draw(chance);
  }
}
