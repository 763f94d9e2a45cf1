package meridian.simulate.federation;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementRecord;
import meridian.federation.agreement.BlockStore;
import meridian.federation.testbed.FederatedDisk;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.simulate.federation.byzantine.AttackKind;
import meridian.simulate.kernel.CrashPoint;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.FaultPlan;
import meridian.simulate.kernel.Nemesis;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordStore;

/// Injects ordinary faults on all machines until the run heals, and Byzantine faults until it ends.
final class FederatedFaults {
  private static final long SECONDS = 1_000_000;
  private static final long CLOCK_STEP_MICROS_MAX = 3 * SECONDS;

  private final FederatedCluster cluster;
  private final FederatedPlan plan;
  private final World world;
  private final SeededRandom chance;
  private final Nemesis nemesis;
  private final SlowSender slowSender;
  private final AgreementMessageLoss losses;
  private final FaultPlan faults;
  private final SimNetwork.Rule backgroundNetworkFaults;
  private final List<NodeId> servers;

  /// The only server whose stored data is damaged, or whose clock is far off.
  private final FederatedMachine victim;

  FederatedFaults(FederatedCluster cluster, List<NodeId> clients) {
    this.cluster = cluster;
    this.plan = cluster.plan();
    this.world = cluster.world();
    this.chance = world.chance("federated faults");
    this.servers = cluster.servers();
    this.victim = chance.pick(cluster.honest());
    this.slowSender = new SlowSender(world, new LimitedBandwidth(cluster));
    this.losses = new AgreementMessageLoss(world, slowSender);
    this.nemesis = new Nemesis(world, _ -> corruptState());
    List<NodeId> everyone = Stream.concat(servers.stream(), clients.stream()).toList();
    List<List<NodeId>> sites =
        plan.first().members().stream()
            .map(
                member ->
                    everyone.stream()
                        .filter(id -> FederatedPlan.memberOf(id) == member.number())
                        .toList())
            .toList();
    this.faults =
        new FaultPlan(
            world.chance("faults"),
            new FaultPlan.Targets(servers, clients, sites, plan.first().shards()),
            false);
    this.backgroundNetworkFaults = faults.backgroundNetworkFaults(everyone);
  }

  FederatedMachine victim() {
    return victim;
  }

  void injectUntil(long endMicros) {
    world.network().add(backgroundNetworkFaults);
    cluster.attacks().addAll(plan.attacks());
    plan.faulty()
        .forEach(server -> cloneDisks(cluster.site(server), cluster.site(server).copyDisk()));
    // In many runs, inject only some of the planned faults. If the Byzantine servers are silent,
    // they may already use up the fault tolerance, and most further faults then stop all progress.
    int percent = chance.pick(List.of(0, 30, 60, 100));
    for (Nemesis.ScheduledFault scheduled : faults.between(world.nowMicros(), endMicros)) {
      if (chance.percent(percent)) {
        world.at(scheduled.atMicros(), () -> inject(scheduled.fault()));
      }
    }
    schedule(
        15, 1, endMicros, () -> inject(new Fault.Standstill(servers, chance.skewed(3 * SECONDS))));
    schedule(
        15,
        2,
        endMicros,
        () ->
            inject(
                new Fault.FullDisk(
                    chance.pick(servers), DiskSpaceLevel.NONE, chance.between(0, 3 * SECONDS))));
    schedule(
        35,
        8,
        endMicros,
        () ->
            inject(
                new Fault.Crash(
                    chance.pick(servers),
                    chance.pick(List.of(CrashPoint.values())),
                    chance.between(0, SECONDS / 2))));
    schedule(50, 12, endMicros, () -> depose(chance.pick(plan.first().shards())));
    schedule(60, 5, endMicros, this::interruptAgreement);
    schedule(25, 2, endMicros, this::flushAndCorrupt);
    schedule(plan.toleratesLoss() ? 50 : 0, 2, endMicros, this::transferState);
    schedule(
        15,
        4,
        endMicros,
        () -> cluster.skipTime(chance.pick(List.of(100, 599, 700, 3_700)) * SECONDS));
  }

  /// Delays the messages of the first leader of a data shard for long enough that rule V11 applies,
  /// and returns when that ends.
  long slowDownLeader() {
    long micros = 8 * SECONDS;
    slowSender.begin(new NodeId(2), micros);
    return world.nowMicros() + micros;
  }

  private void schedule(int percentOfRuns, int timesMax, long endMicros, Runnable fault) {
    for (long left = chance.percent(percentOfRuns) ? chance.between(1, timesMax) : 0;
        left > 0;
        left--) {
      world.at(chance.between(world.nowMicros(), endMicros), fault);
    }
  }

  private void inject(Fault fault) {
    switch (fault) {
      case Fault.MoveLeader move -> depose(move.shard());
      // Cap clock steps on all servers but one: a quorum with clocks an hour ahead would advance
      // the chain's time irreversibly.
      case Fault.ClockStep step when step.node().isServer() && !step.node().equals(victim.id()) ->
          nemesis.begin(
              new Fault.ClockStep(
                  step.node(), Math.min(step.byMicros(), CLOCK_STEP_MICROS_MAX), step.micros()));
      default -> nemesis.begin(fault);
    }
  }

  private void depose(ShardId shard) {
    world.tally().count("fault: deposed leader");
    for (FederatedMachine site : cluster.honest()) {
      if (chance.percent(80)) {
        site.call(
            (node, now, out) -> node.replica(shard).ifPresent(replica -> replica.depose(now, out)));
      }
    }
  }

  /// Forces a view change while only some replicas have prepared or committed the last blocks.
  private void interruptAgreement() {
    ShardId shard = new ShardId((int) chance.between(1, plan.first().splits().size() + 1));
    long micros = chance.between(SECONDS / 10, SECONDS);
    losses.begin(shard, servers.stream().filter(_ -> chance.percent(75)).toList(), micros);
    if (chance.percent(80)) {
      world.after(micros - SECONDS / 20, () -> depose(shard));
    }
  }

  /// Restarts the victim and then corrupts its disk. The restart flushes the state, which a short
  /// run otherwise keeps in memory.
  private void flushAndCorrupt() {
    inject(new Fault.Crash(victim.id(), CrashPoint.NOW, 0));
    world.after(SECONDS / 5, () -> inject(new Fault.Rot(victim.id(), 0)));
  }

  private void corruptState() {
    MemoryDisk disk = victim.disk().state();
    disk.corruptOutcome(chance);
    for (long left = chance.between(1, 5); left > 0; left--) {
      disk.damage(chance.pick(List.of(MemoryDisk.Fault.values())), chance);
    }
  }

  private void transferState() {
    world.tally().count("fault: incomplete state");
    victim.machine().crash();
    // Recording the loss is a write, which a full disk would refuse.
    victim.disk().setFull(false);
    victim.disk().state().loseState(chance.pick(victim.identity().shards()));
    victim.machine().boot();
  }

  /// Every few seconds, restarts a Byzantine server from an older copy of its disk, and its twin
  /// from a current copy.
  private void cloneDisks(FederatedMachine site, FederatedDisk previous) {
    boolean hasTwin = plan.attacks().contains(AttackKind.TWINS);
    boolean forgets = plan.attacks().contains(AttackKind.AMNESIA);
    if (!hasTwin && !forgets) {
      return;
    }
    FederatedDisk current = site.copyDisk();
    if (hasTwin) {
      world.tally().count(AttackKind.TWINS.label());
      cluster.twinOf(site.id()).restartWith(site.identity(), voting(site.copyDisk()));
    }
    if (forgets && chance.flip()) {
      world.tally().count(AttackKind.AMNESIA.label());
      site.restartWith(site.identity(), voting(previous));
    } else if (site.replicas().stream().anyMatch(replica -> replica.agreement().hasLostLog())) {
      site.restartWith(site.identity(), voting(site.copyDisk()));
    }
    world.after(chance.between(SECONDS / 5, 4 * SECONDS), () -> cloneDisks(site, current));
  }

  /// Lets a Byzantine replica vote from a copied disk. A replica that detects that it has lost part
  /// of its log sets a flag and stops voting, so that it cannot contradict its earlier votes (rule
  /// D2). This method clears that flag.
  private FederatedDisk voting(FederatedDisk disk) {
    disk.setFull(false);
    RecordStore store = disk.openLog();
    var records = new BufferedRecords(store);
    for (ShardId shard : plan.first().shards()) {
      var blocks = new BlockStore(records, shard);
      for (AgreementRecord record : blocks.recover().toList()) {
        if (record instanceof AgreementRecord.VotingState state) {
          blocks.persist(
              new AgreementRecord.VotingState(
                  state.view(), state.lastPrepared(), state.highest(), false));
        }
      }
    }
    store.commit(records.drain());
    return disk;
  }

  void heal() {
    nemesis.heal();
    world.network().remove(backgroundNetworkFaults);
  }
}
