package meridian.simulate.fixed;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.node.DiskSpaceLevel;
import meridian.participant.group.Settings;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.fault.CoveragePointDetector;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.fault.TargetedFaults;
import meridian.simulate.kernel.CrashPoint;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.FaultPlan;
import meridian.simulate.kernel.Nemesis;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;

/// Schedules and injects all faults of a run, until the cluster is healed.
final class FaultScheduler {
  private static final long SECONDS = 1_000_000;
  private static final long SMALL_ARCHIVE_BYTES = 512;

  /// Enough for an election, and for the failed repairs that precede a gap.
  private static final long GAP_MICROS = 10 * SECONDS;

  private final World world;
  private final SimulationPlan plan;
  private final FixedCluster cluster;
  private final SeededRandom chance;
  private final FaultPlan faults;
  private final SimNetwork.Rule backgroundNetworkFaults;
  private final Nemesis nemesis;
  private final MessageFaults messageFaults;
  private final TargetedFaults targetedFaults;
  private long standstillMicros;

  FaultScheduler(World world, SimulationPlan plan, FixedCluster cluster) {
    this.world = world;
    this.plan = plan;
    this.cluster = cluster;
    this.chance = world.chance("troubles");
    this.faults =
        new FaultPlan(
            world.chance("faults"),
            cluster.targets(),
            plan.has(DisruptionKind.DISK_DAMAGE),
            cluster.clockFaultMicrosMax());
    if (plan.changesMap()) {
      faults.keepDisks();
    }
    if (hasGaps()) {
      faults.keepLogs();
    }
    this.backgroundNetworkFaults = faults.backgroundNetworkFaults(plan.everyone());
    this.nemesis = new Nemesis(world, cluster::rot);
    nemesis.restrictTo(new LastCopyGuard(cluster));
    this.messageFaults = cluster.messageFaults();
    this.targetedFaults = new TargetedFaults(world, plan, nemesis, messageFaults);
    world.observe(new CoveragePointDetector(world, targetedFaults::reached));
    if (plan.has(DisruptionKind.FAILOVERS)) {
      world.observe(new StaleMapFailovers(cluster));
    }
    if (plan.has(DisruptionKind.HEIR_RESTARTS)) {
      world.observe(new MigrationTargetRestarts(world, plan, nemesis, messageFaults));
    }
    if (plan.has(DisruptionKind.LOST_PROPOSERS)) {
      world.observe(new LostProposers(world, messageFaults, targetedFaults));
    }
    if (plan.has(DisruptionKind.PARTIAL_RESTARTS)) {
      world.observe(new PartialStateRestarts(world, plan, nemesis, messageFaults));
    }
    if (!plan.isSwarm()) {
      List<Nemesis.ScheduledFault> ofAll =
          faults.clusterTimeFaults(world.chance("time of all servers"));
      nemesis.schedule(ofAll);
      standstillMicros =
          ofAll.stream()
              .map(Nemesis.ScheduledFault::fault)
              .filter(Fault.Standstill.class::isInstance)
              .mapToLong(Fault::micros)
              .sum();
      nemesis.schedule(faults.fullDiskFaults(world.chance("room on disks")));
    }
  }

  /// The planned duration of outages of all servers.
  long standstillMicros() {
    return standstillMicros;
  }

  void begin() {
    world.network().add(backgroundNetworkFaults);
    messageFaults.begin();
    targetedFaults.begin();
  }

  /// Stops a server for so long that its peers can collect deletions that it has missed (rule M5).
  ///
  /// @return the length of its absence
  long beginLongAbsence() {
    Settings settings = plan.tuning().settings();
    long micros =
        1_000 * Math.max(settings.txnMillisMax(), settings.snapshotMillis()) + 5 * SECONDS;
    nemesis.begin(new Fault.Crash(chance.pick(plan.servers()), CrashPoint.NOW, micros));
    // The server would otherwise catch up from its leader's log archive (rule M13).
    limitArchives(SMALL_ARCHIVE_BYTES);
    world.after(micros, () -> limitArchives(Long.MAX_VALUE));
    return micros;
  }

  boolean hasGaps() {
    return plan.isSwarm()
        && plan.has(DisruptionKind.GAPS)
        && cluster.profile() == ClusterProfile.CURRENT;
  }

  /// Lets a minority of a group fall behind. It returns just as another minority stops and the
  /// remaining server is damaged, so its transfers must pass over the damage (rule M32).
  ///
  /// @return the time that the transfers need. Other faults would keep restarting them
  long beginGaps() {
    SeededRandom own = world.chance("gaps");
    List<NodeId> members = new ArrayList<>(own.pick(cluster.map().shardMap().shards()).replicas());
    Collections.rotate(members, (int) own.between(0, members.size() - 1));
    int minority = (members.size() - 1) / 2;
    long lagMicros = own.between(2 * SECONDS, 4 * SECONDS);
    long absenceMicros = own.between(GAP_MICROS, 2 * GAP_MICROS);
    long swapMicros = world.nowMicros() + lagMicros;
    List<Nemesis.ScheduledFault> later = new ArrayList<>();
    for (int i = 1; i <= minority; i++) {
      nemesis.begin(new Fault.Crash(members.get(i), CrashPoint.NOW, lagMicros));
      var stop = new Fault.Crash(members.get(minority + i), CrashPoint.NOW, absenceMicros);
      later.add(new Nemesis.ScheduledFault(swapMicros, stop));
    }
    for (long left = minority == 0 ? 0 : own.between(2, 8); left > 0; left--) {
      later.add(
          new Nemesis.ScheduledFault(swapMicros + left, new Fault.Rot(members.getFirst(), 0)));
    }
    nemesis.schedule(later);
    limitArchives(SMALL_ARCHIVE_BYTES);
    world.after(lagMicros + GAP_MICROS, () -> limitArchives(Long.MAX_VALUE));
    return lagMicros + GAP_MICROS;
  }

  /// Stalls the shards' logs for a second at a time, until the faults end. Leaderless commits go on
  /// meanwhile, and so run ahead of the logs.
  void stallLogsRepeatedly() {
    world.after(
        chance.between(SECONDS / 2, 2 * SECONDS), () -> messageFaults.atNextWrite(this::stallLogs));
  }

  private void stallLogs() {
    List<ShardMap.Shard> shards = cluster.map().shardMap().shards();
    shards.forEach(shard -> messageFaults.stall(shard.id()));
    world.after(
        SECONDS,
        () -> {
          shards.forEach(shard -> messageFaults.resume(shard.id()));
          stallLogsRepeatedly();
        });
  }

  private void limitArchives(long bytes) {
    plan.servers()
        .forEach(server -> cluster.machine(server).volume().stores().disk().limitArchive(bytes));
  }

  /// Schedules faults that begin between now and `toMicros`.
  void scheduleUntil(long toMicros) {
    long fromMicros = world.nowMicros();
    if (plan.has(DisruptionKind.RANDOM_FAULTS)) {
      nemesis.schedule(faults.between(fromMicros, toMicros));
    }
    nemesis.schedule(faults.corruptionFaults(fromMicros, toMicros));
    NodeId server = chance.pick(plan.servers());
    long micros = chance.between(2 * SECONDS, 6 * SECONDS);
    if (plan.has(DisruptionKind.ABSENCES)) {
      schedule(new Fault.Crash(server, CrashPoint.NOW, micros), (fromMicros + toMicros) / 2);
    }
    if (plan.has(DisruptionKind.FULL_DISKS)) {
      DiskSpaceLevel left =
          chance.pick(List.of(DiskSpaceLevel.SCARCE, DiskSpaceLevel.LAST, DiskSpaceLevel.NONE));
      for (NodeId full : chance.flip() ? plan.servers() : List.of(chance.pick(plan.servers()))) {
        schedule(new Fault.FullDisk(full, left, micros), toMicros);
      }
    }
    // Half of the runs try to destroy a server at a random time. In the others, only a fault at a
    // protocol step can do so.
    if (chance.flip()) {
      NodeId lost = chance.pick(plan.servers());
      world.at(chance.between(fromMicros, toMicros), () -> targetedFaults.destroy(lost));
    }
  }

  private void schedule(Fault fault, long beforeMicros) {
    nemesis.schedule(
        List.of(
            new Nemesis.ScheduledFault(chance.between(world.nowMicros(), beforeMicros), fault)));
  }

  /// Keeps all disks nearly full until the pending split ends. This models a cluster that runs
  /// short of space during a split. A splitting shard collects no old versions, so deleting data
  /// would free no space until the split is cancelled.
  void starveSplit(BooleanSupplier isSplitOpen) {
    boolean isWithdrawnInTime = plan.tuning().settings().snapshotMillis() <= 10_000;
    if (!plan.has(DisruptionKind.FULL_DISKS) || !isWithdrawnInTime) {
      return;
    }
    boolean isSplitting = isSplitOpen.getAsBoolean();
    for (NodeId server : plan.servers()) {
      world
          .machine(server)
          .disk()
          .room(isSplitting ? DiskSpaceLevel.SCARCE : DiskSpaceLevel.ENOUGH);
    }
    if (isSplitting) {
      world.after(SECONDS / 10, () -> starveSplit(isSplitOpen));
    }
  }

  /// Ends all faults. A destroyed server stays lost.
  void heal() {
    targetedFaults.end();
    messageFaults.end();
    nemesis.heal();
    world.network().remove(backgroundNetworkFaults);
  }

  /// A fault that still has an effect after [#heal], if there is one.
  Optional<String> remaining() {
    return plan.servers().stream()
        .filter(server -> world.machine(server).disk().isFlushDelayed())
        .findFirst()
        .map(server -> "a flush of " + server + " does not end");
  }
}
