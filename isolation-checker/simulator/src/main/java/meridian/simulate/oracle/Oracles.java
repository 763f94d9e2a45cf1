package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Write;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.kernel.ChosenLogOracle;
import meridian.simulate.kernel.World;

/// The checks of every run, on logs, outcomes, versions, replicas, clocks and the clients' history.
public final class Oracles {
  /// The counters of chosen YES votes that have a slot of their own, and that share one.
  public static final String LONE_VOTES = "votes alone in a slot";

  public static final String GROUPED_VOTES = "votes in groups";

  private record Chosen(ShardId shard, LogEntry entry) {}

  private final World world;

  /// The entries of all shards, in the order in which they were chosen.
  private final List<Chosen> entries = new ArrayList<>();

  private final RebuildLosses losses = new RebuildLosses();
  private final ClientHistory history = new ClientHistory(losses);
  private final VersionOracle versions = new VersionOracle(losses);
  private final TimestampOrderOracle timestampOrder = new TimestampOrderOracle();
  private final IsolationOracle isolationOracle = new IsolationOracle(versions, losses);
  private final WatchOracle watches = new WatchOracle(versions);
  private final OutcomeOracle outcomes;
  private final EtcdOracle etcd;
  private final StageExpander stages = new StageExpander();
  private final LeaderlessVoteOracle leaderlessVotes;
  private final ChosenLogOracle chosenLog;
  private final ReplicaStateOracle replicas;
  private final ClockOracle clocks;

  /// The target shards of splits that a rebuild has lost. A later split may reuse their ids.
  private final Set<ShardId> lostTargets = new TreeSet<>();

  private final List<Consumer<ShardId>> foundingListeners = new ArrayList<>();

  public Oracles(World world, ShardLayout layout, Tuning tuning) {
    SortedMap<ShardId, List<NodeId>> members = new TreeMap<>();
    layout.shards().forEach(shard -> members.put(shard.id(), shard.replicas()));
    this.chosenLog = new ChosenLogOracle(members, this::chosen);
    chosenLog.onRebuilt(this::cutAfter);
    this.world = world;
    this.etcd = new EtcdOracle(versions, losses, world::nowMicros);
    this.outcomes = new OutcomeOracle(chosenLog::members, losses);
    this.leaderlessVotes = new LeaderlessVoteOracle(chosenLog, outcomes, losses);
    this.replicas = new ReplicaStateOracle(world, versions);
    this.clocks = new ClockOracle(world);
    List.of(chosenLog, outcomes, clocks, replicas, new DurabilityOracle(chosenLog))
        .forEach(world::observe);
    world.observe(leaderlessVotes);
    world.observe(watches);
    world.observe(new StateTransferOracle());
    world.observe(new PageSizeOracle(tuning.settings().budgets().scanKeysMax()));
  }

  private void chosen(ShardId shard, LogEntry entry) {
    for (LogEntry member : entry.unbatched()) {
      if (member.command() instanceof Command.Yes && !shard.equals(ShardId.DIRECTORY)) {
        world.tally().count(entry.command() instanceof Command.Yes ? LONE_VOTES : GROUPED_VOTES);
      }
      record(shard, member);
    }
  }

  private void record(ShardId shard, LogEntry entry) {
    Chosen chosen = new Chosen(shard, stages.expanded(entry));
    if (entry.command() instanceof Command.Yes vote
        && Write.staged(vote.part().writes()).isPresent()) {
      world.tally().count("vote on a stage");
    }
    entries.add(chosen);
    outcomes.chosen(shard, entry);
    etcd.chosen(chosen.entry().command());
    leaderlessVotes.chosen(shard, entry);
    apply(chosen);
  }

  private void apply(Chosen chosen) {
    timestampOrder.chosen(chosen.shard(), chosen.entry());
    // Skip the directory shard: it has its own key space, whose keys may equal client keys.
    if (!chosen.shard().equals(ShardId.DIRECTORY)) {
      versions.chosen(chosen.shard(), chosen.entry());
      watches.chosen(chosen.entry().command());
    }
  }

  /// Discards the entries after `slot`, which a rebuild has lost, and replays the rest into the
  /// oracles.
  private void cutAfter(ShardId shard, long slot) {
    List<Command> kept = new ArrayList<>();
    List<Command> lost = new ArrayList<>();
    entries.stream()
        .filter(one -> one.shard().equals(shard))
        .forEach(one -> (one.entry().slot() > slot ? lost : kept).add(one.entry().command()));
    entries.removeIf(one -> one.shard().equals(shard) && one.entry().slot() > slot);
    List<KeyRange> keys = outcomes.rebuilt(shard, kept, lost);
    leaderlessVotes.rebuilt(
        shard, entries.stream().filter(one -> one.shard().equals(shard)).map(Chosen::entry));
    if (wasMigrating(kept, lost)) {
      keys.forEach(losses::forget);
    }
    for (Command command : lost) {
      if (command instanceof Command.Import piece) {
        piece.rows().forEach(row -> losses.forget(KeyRange.point(row.key())));
      } else if (command instanceof Command.Attach attach) {
        losses.forget(attach.parcel().keys());
      }
    }
    versions.rebuilt();
    timestampOrder.rebuilt(shard);
    if (!lost.isEmpty()) {
      world.tally().count("fault: lost end of a log");
      timestampOrder.clear();
      versions.clear();
      entries.forEach(this::apply);
    }
    losses.rebuiltAt(world.nowMicros());
  }

  private static boolean wasMigrating(List<Command> kept, List<Command> lost) {
    return maps(lost).findAny().isPresent()
        || maps(kept.reversed()).findFirst().flatMap(map -> map.migrations().plan()).isPresent();
  }

  private static Stream<ShardMap> maps(List<Command> commands) {
    return commands.stream()
        .flatMap(
            one -> one instanceof Command.Remap(ShardMap map) ? Stream.of(map) : Stream.empty());
  }

  /// Records that a rebuild has lost the split that created the shard `target`. A later split may
  /// reuse the shard id, unless the shard has logged a transaction or any surviving server, running
  /// or not, has ever stored its log.
  public void loseTarget(ShardId target, List<NodeId> survivors) {
    boolean isUnused =
        entries.stream()
            .filter(one -> one.shard().equals(target))
            .allMatch(one -> one.entry().command() instanceof Command.OfGroup);
    if (isUnused && survivors.stream().noneMatch(server -> chosenLog.hadLog(target, server))) {
      lostTargets.add(target);
    }
  }

  /// Adds a listener that is called for each new shard. The shard may reuse the id of one that a
  /// rebuild has lost.
  public void onFounded(Consumer<ShardId> listener) {
    foundingListeners.add(listener);
  }

  /// Registers a new shard, discarding all state about any lost shard with the same id.
  private void found(ShardId shard, List<NodeId> founders) {
    entries.removeIf(one -> one.shard().equals(shard));
    outcomes.forget(shard);
    timestampOrder.forget(shard);
    replicas.forget(shard);
    leaderlessVotes.rebuilt(shard, Stream.empty());
    chosenLog.founded(shard, Configuration.firstOfNewShard(founders));
    foundingListeners.forEach(listener -> listener.accept(shard));
  }

  /// Called before a node adopts a map. Registers the map's new and rebuilt shards.
  public void mapped(ClusterMap map) {
    map.cuts()
        .migrations()
        .plan()
        .filter(plan -> !plan.founders().isEmpty())
        .filter(plan -> !chosenLog.has(plan.target()) || lostTargets.remove(plan.target()))
        .ifPresent(plan -> found(plan.target(), plan.founders()));
    map.shards()
        .forEach(
            (id, shard) ->
                rebuilt(id, new Configuration(shard.configuration(), shard.members(), List.of())));
  }

  /// Called when a node announces a configuration. The first of a new generation is a rebuild, the
  /// only case in which chosen entries may be lost (rule N9).
  public void rebuilt(ShardId shard, Configuration next) {
    int newest = chosenLog.configurations(shard).lastKey();
    if (MapRecovery.generation(next.number()) > MapRecovery.generation(newest)) {
      chosenLog.rebuilt(shard, next);
      replicas.forget(shard);
    }
  }

  public VersionOracle versions() {
    return versions;
  }

  public LifetimeOracle lifetimes() {
    return versions.lifetimes();
  }

  public ClientHistory history() {
    return history;
  }

  public OutcomeOracle outcomes() {
    return outcomes;
  }

  public EtcdOracle etcd() {
    return etcd;
  }

  public WatchOracle watches() {
    return watches;
  }

  public IsolationOracle promises() {
    return isolationOracle;
  }

  public ChosenLogOracle chosenLog() {
    return chosenLog;
  }

  public ClockOracle clocks() {
    return clocks;
  }

  public ReplicaStateOracle replicas() {
    return replicas;
  }

  /// Describes a transaction that a shard has prepared but not decided, if there is one.
  public Optional<String> undecided() {
    return outcomes.unresolved().stream().findFirst().map(txn -> "left undecided: " + txn);
  }

  /// Returns the first violation found in a finished run, if any.
  public Optional<String> violation(List<? extends WorkloadInvariants> workloads) {
    // Skip the workloads' invariants if a rebuild may have left a transaction half applied, which
    // breaks their sums and counts.
    return workloads.stream()
        .filter(any -> !losses.hasTornKeys())
        .flatMap(one -> one.violation().map(what -> one.name() + ": " + what).stream())
        .findFirst()
        .or(outcomes::repeated)
        .or(history::violation)
        .or(isolationOracle::violation)
        .or(watches::violation)
        .or(etcd::violation)
        .or(new LeaseChecks(versions)::lostKey)
        .or(clocks::violation);
  }
}
