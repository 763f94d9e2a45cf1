package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.control.LocalReplica;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMap.State;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;

/// The episodes of a control-plane run: administrative procedures such as joins, drains and splits,
/// and failures that an operator must handle.
public final class AdminEpisodes {
  public enum Kind {
    JOIN,
    MOVE,
    RESIZE,
    DRAIN,
    UNDRAIN,
    RETIRE_COPYING,
    LOSE,
    REPLACE,
    SPLIT,
    CANCEL_SPLIT,
    FILL_DISKS,
    MERGE,
    AUTOMATE,
    CLOCKS,
    RESTART,
    DAMAGE_DISK,
    EMPTY_DISK,
    UNMOUNT,
    LOST_CLUSTER,
    FINISH_UPGRADE,
    TURNOVER,
    DISASTER
  }

  private static final List<Key> SPLIT_KEYS =
      IntStream.rangeClosed('b', 'z').mapToObj(c -> Key.utf8(Character.toString(c))).toList();

  private final ControlCluster cluster;
  private final SimOperator operator;
  private final ControlFaults faults;
  private final SeededRandom chance;

  /// The storage keys of the records corrupted so far. No record is corrupted twice. With two
  /// flipped bits in a pointer or index entry, the store would deliberately stop to avoid returning
  /// wrong data (rule M3), whereas the run expects the damage to be repaired.
  private final SequencedSet<SimStores> rotten = new LinkedHashSet<>();

  private final IdentityEpisodes disks;

  public AdminEpisodes(ControlCluster cluster, SimOperator operator, ControlFaults faults) {
    this.cluster = cluster;
    this.operator = operator;
    this.faults = faults;
    this.chance = cluster.world().chance("episodes");
    this.disks = new IdentityEpisodes(cluster, operator, faults, this);
  }

  public void play(Kind kind) {
    cluster.trace("episode", NodeId.NONE, kind.name());
    switch (kind) {
      case JOIN -> operator.join(anyRegion());
      case MOVE -> move(anyShard());
      case RESIZE -> resize(anyShard(), chance.pick(List.of(3, 5)));
      case DRAIN -> drain(chance.pick(cluster.servers()));
      case UNDRAIN -> undrain(chance.pick(cluster.servers()));
      case RETIRE_COPYING -> retireWhileCopying();
      case LOSE -> lose(chance.pick(cluster.servers()));
      case REPLACE -> {
        ensureRedundancy();
        replaceInOneStep(chance.pick(cluster.servers()));
      }
      case SPLIT -> split();
      case CANCEL_SPLIT -> cancelSplit();
      case FILL_DISKS -> splitWithFullDisks();
      case MERGE -> merge();
      case AUTOMATE -> automate();
      case CLOCKS -> changeClocks();
      case RESTART -> operator.restart(cluster.nodes());
      case DAMAGE_DISK -> damageDisk();
      case EMPTY_DISK -> disks.loseDisk();
      case UNMOUNT -> disks.startUnmounted();
      case LOST_CLUSTER -> disks.greetFromLostCluster();
      case FINISH_UPGRADE -> operator.finishUpgrade();
      case TURNOVER -> replaceAllServers();
      case DISASTER -> new MajorityLossEpisode(cluster, operator, faults, this).play();
    }
  }

  private RegionId anyRegion() {
    return cluster.machine(chance.pick(cluster.servers())).region();
  }

  private ClusterMap.Shard anyShard() {
    return chance.pick(List.copyOf(operator.map().shards().values()));
  }

  /// Starts moving a replica without waiting, so that the next episode overlaps the move.
  private void move(ClusterMap.Shard shard) {
    NodeId from = chance.pick(shard.members());
    List<NodeId> others =
        cluster.servers().stream().filter(id -> !shard.members().contains(id)).toList();
    NodeId to =
        others.isEmpty() ? operator.join(cluster.machine(from).region()) : chance.pick(others);
    operator
        .ask(SimOperator.ordering(planner -> planner.move(shard.shard().id(), from, to)))
        .ifPresent(orders -> cluster.count("move"));
  }

  private void resize(ClusterMap.Shard shard, int replicas) {
    operator
        .ask(SimOperator.ordering(planner -> planner.replicas(shard.shard().id(), replicas)))
        .ifPresent(orders -> cluster.count("change of size"));
  }

  /// Drains and retires a server. A new one joins first, in case no other can take the replicas.
  private void drain(NodeId server) {
    operator.join(cluster.machine(server).region());
    operator.set(server, State.DRAINING);
    retire(server);
    cluster.count("drain");
  }

  /// Replaces all servers. The new ones read the map late, or fail to store it and then restart.
  /// They must still find each other to elect the directory's leader (rule N18).
  private void replaceAllServers() {
    List<NodeId> old = cluster.servers();
    boolean isMapLate = chance.flip();
    long micros = chance.between(5 * SECONDS, 25 * SECONDS);
    long due = cluster.world().nowMicros() + micros;
    List<NodeId> next = new ArrayList<>();
    for (NodeId server : old) {
      // Use only old servers, since running a command would make a new one read the map.
      NodeId added = operator.joinThrough(old, cluster.machine(server).region());
      next.add(added);
      if (isMapLate) {
        cluster.messageFaults().withholdMaps(added, micros);
      } else {
        faults.breakMapFile(added, micros);
      }
    }
    var drain = SimOperator.ordering(planner -> planner.drain(old));
    while (cluster.world().nowMicros() < due && !next.containsAll(operator.map().directory())) {
      var _ = operator.ask(chance.pick(old), drain);
      operator.pause(SECONDS / 2);
    }
    if (!isMapLate) {
      operator.restart(next);
    }
    old.forEach(server -> operator.set(server, State.DRAINING));
    old.forEach(this::retire);
    cluster.count("turnover");
  }

  /// Waits until a server has no replicas, retires it, and stops it.
  public void retire(NodeId server) {
    operator.awaitMovesFrom(
        server, server + " to lose its replicas", () -> operator.map().replicasOf(server) == 0);
    if (cluster.servers().contains(server)) {
      // A retired server may exit without answering, so confirm the result in the map.
      operator.repeat(
          "retiring " + server,
          any -> any.admin().set(server, State.RETIRED),
          map -> isRetired(map, server));
      operator.await(
          server + " to exit", () -> cluster.machine(server).volume().dismissal().isPresent());
      cluster.remove(server);
    } else {
      operator.set(server, State.RETIRED);
    }
  }

  /// Gives every shard three intact replicas, so that the loss of a server loses no data.
  void ensureRedundancy() {
    while (operator.map().shards().values().stream()
        .anyMatch(shard -> shard.members().size() < 3)) {
      operator.map().shards().keySet().forEach(this::growToThree);
    }
    operator.awaitIntactReplicas();
  }

  /// Damages one server's tables, and may damage its log. Repairs overlap the next episodes.
  private void damageDisk() {
    ensureRedundancy();
    operator.awaitRepairs();
    NodeId server = chance.pick(cluster.servers());
    for (long left = chance.between(1, 6); left > 0; left--) {
      cluster
          .machine(server)
          .volume()
          .stores()
          .rot(chance, rotten)
          .ifPresent(_ -> cluster.count("rot"));
    }
    if (chance.flip()) {
      cluster.world().machine(server).damageLog();
      cluster.world().machine(server).boot();
      cluster.count("damaged log");
    }
  }

  private void growToThree(ShardId shard) {
    operator.repeat(
        "three replicas of " + shard,
        SimOperator.ordering(planner -> planner.replicas(shard, 3)),
        map -> map.shard(shard).filter(left -> left.members().size() < 3).isEmpty());
  }

  private void undrain(NodeId server) {
    operator.set(server, State.DRAINING);
    operator.pause(chance.between(0, 2 * SECONDS));
    operator.set(server, State.IN);
    cluster.count("undrain");
  }

  /// Retires the target of a move, and checks that a retired server never becomes a member.
  private void retireWhileCopying() {
    ClusterMap.Shard shard = anyShard();
    NodeId from = chance.pick(shard.members());
    NodeId target = operator.join(cluster.machine(from).region());
    operator.awaitResolved(() -> ConvergenceChecks.unmetCondition(cluster, operator.map()));
    if (cluster.has(DisruptionKind.LOST_ORDERS)) {
      cluster.messageFaults().loseOrders();
    }
    var _ =
        operator.ask(
            SimOperator.ordering(planner -> planner.move(shard.shard().id(), from, target)));
    operator.pause(chance.skewed(SECONDS));
    var _ = operator.ask(any -> any.admin().set(target, State.RETIRED));
    faults.stop();
    // The retirement may have an unknown outcome. To resolve it, commit a no-op change of the map:
    // if the retirement has committed, the no-op is ordered after it, so the map read below shows
    // the retirement.
    operator.change("nothing", map -> map);
    operator.pause(3 * SECONDS);
    if (isRetired(operator.map(), target)) {
      Invariant.check(!isMember(target), "%s is retired, and a member of a shard", target);
      cluster.remove(target);
    } else {
      cluster.count("refused retirement");
    }
    faults.start();
  }

  /// Whether a map lists the server as retired. The server may be missing: while all servers
  /// restart, the operator's map can predate its join.
  static boolean isRetired(ClusterMap map, NodeId server) {
    return map.node(server).filter(node -> node.state() == State.RETIRED).isPresent();
  }

  private boolean isMember(NodeId server) {
    return replicas().anyMatch(replica -> replica.configuration().isMember(server));
  }

  /// Destroys a server permanently. It is replaced automatically, or else by the operator.
  private void lose(NodeId server) {
    ensureRedundancy();
    cluster.remove(server);
    if (chance.flip()) {
      operator.restart(cluster.nodes());
    }
    operator.join(cluster.machine(server).region());
    Duration replaceAfter = operator.map().automation().replaceAfter();
    if (replaceAfter.isZero() || replaceAfter.toMinutes() > 0) {
      operator.replace(server);
    }
    retire(server);
    cluster.count("lost server");
    if (chance.flip()) {
      disks.returnRetired(server);
    }
  }

  void replaceInOneStep(NodeId server) {
    cluster.remove(server);
    if (chance.flip()) {
      operator.restart(cluster.nodes());
    }
    operator.joinInPlaceOf(server);
    operator.awaitMovesFrom(
        server, "the steward to retire " + server, () -> isRetired(operator.map(), server));
    cluster.count("replaced server");
  }

  /// Starts a split or merge that involves a shard, if one is possible.
  void startMigration(ShardId id) {
    List<ShardMap.Shard> shards = operator.map().shardMap().shards();
    List<Runnable> splits =
        cluster.clients().splitKeys(SPLIT_KEYS).stream()
            .filter(at -> operator.map().shardMap().owner(at).id().equals(id))
            .<Runnable>map(at -> () -> split(at))
            .toList();
    List<Runnable> merges =
        IntStream.range(1, shards.size())
            .filter(i -> shards.get(i - 1).id().equals(id) || shards.get(i).id().equals(id))
            .<Runnable>mapToObj(i -> () -> merge(shards.get(i - 1).id(), shards.get(i).id()))
            .toList();
    List<Runnable> migrations =
        splits.isEmpty() || (!merges.isEmpty() && chance.flip()) ? merges : splits;
    if (!migrations.isEmpty()) {
      chance.pick(migrations).run();
    }
  }

  private void split() {
    split(chance.pick(cluster.clients().splitKeys(SPLIT_KEYS)));
  }

  private void split(Key at) {
    cut(
        "split",
        (map, server) -> server.admin().splitPlanner(map).split(map.shardMap().owner(at).id(), at));
  }

  private void cancelSplit() {
    split();
    operator.pause(chance.skewed(2 * SECONDS));
    cancelMigration();
  }

  void cancelMigration() {
    operator
        .ask(server -> server.admin().cancelSplit(false))
        .ifPresent(map -> cluster.count("cancelled split"));
  }

  /// Starts a split, and keeps all disks full until it is completed or withdrawn.
  private void splitWithFullDisks() {
    operator.await("the end of a migration", () -> !operator.map().cuts().isChanging());
    split();
    Migrations planned = operator.map().cuts().migrations();
    // A split planned before an upgrade is finished cannot be cancelled, and waits for disk space
    // instead.
    boolean isWithdrawable = !planned.equals(planned.with(Migrations.Withdrawal.NEVER));
    if (isWithdrawable && planned.plan().filter(plan -> !plan.founders().isEmpty()).isPresent()) {
      List<NodeId> full = cluster.servers();
      full.forEach(server -> cluster.setFull(server, true));
      operator.await("the end of a split without disk space", () -> hasLogged(planned.count() + 1));
      full.forEach(server -> cluster.setFull(server, false));
      cluster.count("full disks");
    }
  }

  private boolean hasLogged(int migrations) {
    return replicas()
        .flatMap(replica -> replica.logged().stream())
        .anyMatch(map -> map.migrations().count() >= migrations);
  }

  private Stream<LocalReplica> replicas() {
    return cluster.servers().stream()
        .flatMap(id -> cluster.process(id).stream())
        .flatMap(process -> process.replicas().stream());
  }

  private void merge() {
    List<ShardMap.Shard> shards = operator.map().shardMap().shards();
    if (shards.size() > 1) {
      int right = (int) chance.between(1, shards.size() - 1);
      merge(shards.get(right - 1).id(), shards.get(right).id());
    }
  }

  private void merge(ShardId left, ShardId right) {
    cut("merge", (map, server) -> server.admin().splitPlanner(map).merge(left, right));
  }

  private interface Cut {
    ClusterMap of(ClusterMap map, SimProcess server) throws ChangeRefusedException;
  }

  private void cut(String what, Cut cut) {
    operator
        .ask(server -> server.changeMap(what, map -> cut.of(map, server)))
        .ifPresent(map -> cluster.count(what));
  }

  private void automate() {
    boolean cuts = chance.flip();
    Automation automation =
        new Automation(
            Duration.ofSeconds(chance.pick(List.of(0L, 3L, 8L))),
            chance.flip(),
            cuts ? 1_000 : 0,
            0,
            Duration.ofSeconds(cuts ? 5 : 0));
    operator.change("to set " + automation, map -> map.with(automation));
  }

  private void changeClocks() {
    operator.setClockBound(chance.pick(List.of(0L, 10L, 20L, 40L)));
    cluster.count("change of the clock bound");
  }
}
