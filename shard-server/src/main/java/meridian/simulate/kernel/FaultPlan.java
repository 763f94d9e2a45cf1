package meridian.simulate.kernel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;
import meridian.simulate.kernel.Nemesis.ScheduledFault;
import meridian.simulate.kernel.SimNetwork.Rule;

/// Generates a run's fault schedule. Each run favours a random subset of the fault kinds, because
/// in a mix of all kinds one fault masks the bugs that another exposes ("Swarm Testing", Groce et
/// al., ISSTA 2012). Every run has at least a crash, a partition, a leader change and a clock
/// fault.
public final class FaultPlan {
  /// The possible targets of faults.
  ///
  /// @param coordinators processes that keep nothing on disk
  /// @param sites all machines, grouped by region
  public record Targets(
      List<NodeId> servers,
      List<NodeId> coordinators,
      List<List<NodeId>> sites,
      List<ShardId> shards) {
    public Targets {
      servers = List.copyOf(servers);
      coordinators = List.copyOf(coordinators);
      sites = List.copyOf(sites);
      shards = List.copyOf(shards);
    }
  }

  private enum Kind {
    CRASH,
    CRASH_COORDINATOR,
    PAUSE,
    PARTITION,
    LOSSY,
    SLOW_LINK,
    SLOW_MACHINE,
    SLOW_DISK,
    CLOCK,
    ROT,
    MOVE_LEADER
  }

  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;
  private static final int DISK_LOST_PERCENT = 30;
  private static final int LOG_DAMAGED_PERCENT = 30;
  private static final int STANDSTILL_PERCENT = 10;
  private static final int AHEAD_PERCENT = 10;
  private static final int DISKS_FULL_PERCENT = 50;
  private static final int ALL_DISKS_PERCENT = 40;

  private final SeededRandom chance;
  private final Targets targets;
  private final boolean rotting;
  private final OptionalLong clockMicrosMax;

  /// Whether the plan loses a disk or damages a log. It does so at most once, since a chosen entry
  /// may be on only a bare majority of disks.
  private boolean diskLost;

  /// The servers whose stored state is damaged or lost in this plan.
  private final SortedSet<NodeId> corrupted = new TreeSet<>();

  private int corruptedMax = 2;
  private boolean losesDisks = true;

  /// Creates a plan with unrestricted clock faults.
  ///
  /// @param rotting whether stored data may be corrupted or lost
  public FaultPlan(SeededRandom chance, Targets targets, boolean rotting) {
    this(chance, targets, rotting, OptionalLong.empty());
  }

  /// Creates a plan whose clock faults may be limited.
  ///
  /// @param clockMicrosMax limits clock faults to steps of at most this size; empty allows any
  ///   clock fault
  public FaultPlan(
      SeededRandom chance, Targets targets, boolean rotting, OptionalLong clockMicrosMax) {
    this.chance = chance;
    this.targets = targets;
    this.rotting = rotting;
    this.clockMicrosMax = clockMicrosMax;
  }

  /// Disables disk loss. After a membership change, a server cannot return with an empty disk: it
  /// would ask the wrong members for its promises (rule N8).
  public void keepDisks() {
    losesDisks = false;
  }

  /// Disables the loss of disks and of logs, for a run in which one log has the last copy of rows.
  public void keepLogs() {
    diskLost = true;
  }

  /// Returns faults that begin between two times.
  public List<ScheduledFault> between(long fromMicros, long toMicros) {
    List<ScheduledFault> plan = new ArrayList<>();
    for (Kind kind : List.of(Kind.CRASH, Kind.PARTITION, Kind.CLOCK)) {
      plan.add(new ScheduledFault(chance.between(fromMicros, toMicros), draw(kind)));
    }
    // Transfer leadership to every server, since a single target might already lead.
    ShardId shard = chance.pick(targets.shards());
    for (NodeId server : targets.servers()) {
      Fault move = new Fault.MoveLeader(shard, server, MILLIS);
      plan.add(new ScheduledFault(chance.between(fromMicros, toMicros), move));
    }
    if (rotting && losesDisks && !diskLost && chance.percent(DISK_LOST_PERCENT)) {
      diskLost = true;
      corruptedMax =
          1; // corrupt no second replica: the third may lag, and lack the data to repair it
      Fault lost =
          new Fault.LostDisk(
              corruptionTarget(chance.pick(targets.servers())), chance.between(0, SECONDS));
      plan.add(new ScheduledFault(chance.between(fromMicros, toMicros), lost));
    }
    SeededRandom log = chance.split("damaged log");
    if (rotting && !diskLost && log.percent(LOG_DAMAGED_PERCENT)) {
      diskLost = true;
      Fault damaged = new Fault.DamagedLog(log.pick(targets.servers()), log.between(0, SECONDS));
      plan.add(new ScheduledFault(log.between(fromMicros, toMicros), damaged));
    }
    List<Kind> favourites = favourites();
    long pauseMicrosMax = chance.pick(List.of(2 * SECONDS, 4 * SECONDS, 10 * SECONDS));
    long at = fromMicros + chance.between(0, pauseMicrosMax);
    while (at < toMicros) {
      plan.add(new ScheduledFault(at, draw(chance.pick(favourites))));
      at += chance.between(50 * MILLIS, pauseMicrosMax);
    }
    plan.sort(Comparator.comparingLong(ScheduledFault::atMicros));
    return plan;
  }

  /// Returns occasional time faults that affect all servers at once: a long outage, or clocks that
  /// start ahead and are corrected later, while the servers are up or down.
  ///
  /// @param chance a separate generator, so that the other faults stay the same
  public List<ScheduledFault> clusterTimeFaults(SeededRandom chance) {
    List<ScheduledFault> plan = new ArrayList<>();
    List<NodeId> servers = targets.servers();
    long at = chance.between(6 * SECONDS, 30 * SECONDS);
    if (chance.percent(STANDSTILL_PERCENT)) {
      long micros = chance.between(3 * SECONDS, 60 * SECONDS);
      plan.add(new ScheduledFault(at, new Fault.Standstill(servers, micros)));
    }
    // A clock bound applies from the start, so bounded clocks never start ahead.
    if (clockMicrosMax.isEmpty() && chance.percent(AHEAD_PERCENT)) {
      long aheadMicros = chance.pick(List.of(3 * SECONDS, 60 * SECONDS, 3_600 * SECONDS));
      long rightAt = at + SECONDS;
      for (NodeId server : servers) {
        plan.add(new ScheduledFault(0, new Fault.ClockStep(server, aheadMicros, rightAt)));
      }
      if (chance.flip()) {
        plan.add(new ScheduledFault(at, new Fault.Standstill(servers, 2 * SECONDS)));
      }
    }
    return plan;
  }

  /// Returns full-disk faults for half of the runs: one disk fills up temporarily, or all do at
  /// about the same time.
  ///
  /// @param chance a separate generator, so that the other faults stay the same
  public List<ScheduledFault> fullDiskFaults(SeededRandom chance) {
    if (!chance.percent(DISKS_FULL_PERCENT)) {
      return List.of();
    }
    List<ScheduledFault> plan = new ArrayList<>();
    long at = chance.between(6 * SECONDS, 30 * SECONDS);
    List<NodeId> servers = targets.servers();
    for (NodeId server :
        chance.percent(ALL_DISKS_PERCENT) ? servers : List.of(chance.pick(servers))) {
      DiskSpaceLevel left =
          chance.pick(List.of(DiskSpaceLevel.SCARCE, DiskSpaceLevel.LAST, DiskSpaceLevel.NONE));
      Fault full = new Fault.FullDisk(server, left, chance.between(SECONDS, 12 * SECONDS));
      plan.add(new ScheduledFault(at + chance.between(0, 2 * SECONDS), full));
    }
    return plan;
  }

  /// Returns faults that corrupt stored state, more often than `between` does.
  public List<ScheduledFault> corruptionFaults(long fromMicros, long toMicros) {
    List<ScheduledFault> plan = new ArrayList<>();
    for (long left = rotting ? chance.between(1, 6) : 0; left > 0; left--) {
      plan.add(new ScheduledFault(chance.between(fromMicros, toMicros), draw(Kind.ROT)));
    }
    return plan;
  }

  /// Returns the background loss, duplication and delay for a whole run.
  public Rule backgroundNetworkFaults(List<NodeId> everyone) {
    long lossPpm = chance.pick(List.of(0L, 0L, 1_000L, 10_000L));
    long duplicatePpm = chance.pick(List.of(0L, 1_000L, 20_000L));
    long delayMicros = chance.pick(List.of(0L, 2 * MILLIS, 40 * MILLIS));
    return new Rule(everyone, everyone, lossPpm, duplicatePpm, delayMicros, 0, false);
  }

  private List<Kind> favourites() {
    List<Kind> kinds = new ArrayList<>(Arrays.asList(Kind.values()));
    if (!rotting) {
      kinds.remove(Kind.ROT);
    }
    if (targets.coordinators().isEmpty()) {
      kinds.remove(Kind.CRASH_COORDINATOR);
    }
    long keep = chance.between(2, kinds.size());
    while (kinds.size() > keep) {
      kinds.remove((int) chance.between(0, kinds.size() - 1));
    }
    return kinds;
  }

  private Fault draw(Kind kind) {
    NodeId server = chance.pick(targets.servers());
    long micros = 100 * MILLIS + chance.skewed(8 * SECONDS);
    return switch (kind) {
      case CRASH ->
          new Fault.Crash(server, chance.pick(Arrays.asList(CrashPoint.values())), micros);
      case CRASH_COORDINATOR ->
          new Fault.Crash(
              chance.pick(targets.coordinators()),
              chance.pick(List.of(CrashPoint.NOW, CrashPoint.BETWEEN_SENDS)),
              micros);
      case PAUSE -> new Fault.Pause(chance.pick(everyone()), micros);
      case PARTITION -> partition(micros + 500 * MILLIS);
      case LOSSY ->
          links(
              "loss",
              new Rule(everyone(), everyone(), 200_000, 200_000, 100 * MILLIS, 0, false),
              micros);
      case SLOW_LINK ->
          links("slow link", new Rule(some(), some(), 0, 10_000, 2 * SECONDS, 0, true), micros);
      case SLOW_MACHINE -> new Fault.SlowMachine(server, chance.between(10, 500), micros);
      case SLOW_DISK -> new Fault.SlowDisk(server, chance.between(10, 500), micros);
      case CLOCK -> clock(chance.percent(75) ? server : chance.pick(everyone()), micros);
      case ROT -> new Fault.Rot(corruptionTarget(server), micros);
      case MOVE_LEADER -> new Fault.MoveLeader(chance.pick(targets.shards()), server, micros);
    };
  }

  /// Chooses the server whose stored state is corrupted: `wanted`, unless the limit on corrupted
  /// servers is reached. A version cannot survive the loss of all three copies.
  private NodeId corruptionTarget(NodeId wanted) {
    if (corrupted.size() < corruptedMax) {
      corrupted.add(wanted);
    }
    return corrupted.contains(wanted) ? wanted : corrupted.last();
  }

  private static Fault links(String name, Rule rule, long micros) {
    return new Fault.Links(name, rule, micros);
  }

  /// Returns a partition that isolates a region or a server, in one or both directions, steadily or
  /// intermittently.
  private Fault partition(long micros) {
    List<NodeId> side =
        chance.flip() ? chance.pick(targets.sites()) : List.of(chance.pick(targets.servers()));
    List<NodeId> others = new ArrayList<>(chance.flip() ? everyone() : targets.servers());
    others.removeAll(side);
    if (others.isEmpty()) {
      return partition(micros);
    }
    long flapMicros = chance.percent(25) ? chance.between(50 * MILLIS, SECONDS) : 0;
    return switch ((int) chance.between(0, 3)) {
      case 0 -> links("one-way partition", Rule.oneWay(side, others, flapMicros), micros);
      case 1 -> links("one-way partition", Rule.oneWay(others, side, flapMicros), micros);
      default -> links("partition", Rule.apart(side, others, flapMicros), micros);
    };
  }

  private Fault clock(NodeId server, long micros) {
    if (clockMicrosMax.isPresent()) {
      long most = clockMicrosMax.getAsLong();
      return new Fault.ClockStep(server, chance.between(-most, most), micros);
    }
    return wrongClock(chance, server, micros);
  }

  /// Returns a fault that freezes or slews a wall clock, or steps it by up to an hour.
  public static Fault wrongClock(SeededRandom chance, NodeId server, long micros) {
    return switch ((int) chance.between(0, 3)) {
      case 0 -> new Fault.ClockFreeze(server, micros);
      case 1 -> new Fault.ClockSlew(server, chance.between(-500_000, 500_000), micros);
      case 2 -> new Fault.ClockStep(server, chance.between(-SECONDS, SECONDS), micros);
      default -> new Fault.ClockStep(server, chance.between(-3_600, 3_600) * SECONDS, micros);
    };
  }

  private List<NodeId> everyone() {
    return targets.sites().stream().flatMap(List::stream).toList();
  }

  /// Returns a random non-empty subset of the machines.
  private List<NodeId> some() {
    List<NodeId> chosen = new ArrayList<>(List.of(chance.pick(everyone())));
    for (NodeId node : everyone()) {
      if (chance.flip() && !chosen.contains(node)) {
        chosen.add(node);
      }
    }
    return chosen;
  }
}
