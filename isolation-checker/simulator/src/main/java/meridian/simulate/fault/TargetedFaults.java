package meridian.simulate.fault;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import meridian.model.NodeId;
import meridian.simulate.kernel.CrashPoint;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Nemesis;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;

/// Injects faults at specific protocol steps, like FoundationDB's `BUGGIFY`. Each run assigns a
/// kind of fault to some [CoveragePoint] values, and injects it on a machine that reaches one. A
/// race that lasts one disk sync is thus hit as easily as one that lasts a second.
public final class TargetedFaults {
  private static final long MILLIS = 1_000;
  private static final long SECONDS = 1_000_000;

  private enum Kind {
    CRASH,
    RESTART_ALL_SERVERS,
    ISOLATE,
    PAUSE,
    HOLD_OUTBOUND,
    HOLD_INBOUND,
    /// Destroys the server permanently if the run may still lose one; otherwise crashes it.
    DESTROY
  }

  /// The fault that is armed for a coverage point.
  private static final class Trap {
    final Kind kind;

    /// The maximum delay between the step and the fault.
    final long delayMicrosMax;

    /// The end of the cooldown, which lets the cluster make progress even if the coverage point is
    /// reached often.
    long restsUntilMicros;

    Trap(Kind kind, long delayMicrosMax) {
      this.kind = kind;
      this.delayMicrosMax = delayMicrosMax;
    }
  }

  private final World world;
  private final FaultTargets plan;
  private final Nemesis nemesis;
  private final MessageFaults messageFaults;
  private final SeededRandom chance;
  private final InDoubtVoteFaults inDoubtVotes;
  private final Map<CoveragePoint, Trap> traps = new EnumMap<>(CoveragePoint.class);
  private boolean isActive;
  private long absentUntilMicros;

  public TargetedFaults(
      World world, FaultTargets plan, Nemesis nemesis, MessageFaults messageFaults) {
    this.world = world;
    this.plan = plan;
    this.nemesis = nemesis;
    this.messageFaults = messageFaults;
    this.inDoubtVotes = new InDoubtVoteFaults(world, plan, messageFaults);
    this.chance = world.chance("ambush");
    for (CoveragePoint mark : CoveragePoint.values()) {
      SeededRandom own = chance.split(mark.name());
      if (plan.has(DisruptionKind.AIMED_FAULTS) && own.percent(plan.isSwarm() ? 20 : 8)) {
        Kind kind = own.pick(List.of(Kind.values()));
        traps.put(mark, new Trap(kind, own.pick(List.of(0L, 0L, 20 * MILLIS, 500 * MILLIS))));
      }
    }
  }

  public void begin() {
    isActive = true;
  }

  public void end() {
    isActive = false;
  }

  /// Called when a machine reaches a coverage point. The machine is in the middle of a step, so any
  /// fault is scheduled as a later event.
  public void reached(CoveragePoint mark, NodeId machine) {
    if (isActive
        && mark == CoveragePoint.STATE_FLUSHED_IN_PIECES
        && plan.has(DisruptionKind.STALLED_FLUSHES)) {
      stallFlush(machine);
    }
    if (isActive
        && mark == CoveragePoint.REPLICA_LEFT
        && plan.has(DisruptionKind.STALLED_FLUSHES)) {
      crashStalledServers();
    }
    if (isActive
        && mark == CoveragePoint.VERSION_REPAIRED
        && plan.has(DisruptionKind.AIMED_FAULTS)) {
      forceTransfer(machine);
    }
    if (isActive && mark == CoveragePoint.VOTE_PROVEN) {
      inDoubtVotes.proven(machine);
    }
    Trap trap = traps.get(mark);
    if (isActive && trap != null && world.nowMicros() >= trap.restsUntilMicros && chance.flip()) {
      trap.restsUntilMicros =
          world.nowMicros() + chance.between(SECONDS, (plan.isSwarm() ? 6 : 20) * SECONDS);
      world.after(chance.between(0, trap.delayMicrosMax), () -> inject(trap.kind, machine));
    }
  }

  /// May stall a flush and then crash the server, so that it restarts from a partial state.
  private void stallFlush(NodeId machine) {
    if (chance.flip()) {
      world.tally().count("fault: stalled flush");
      world.machine(machine).disk().stallNextFlush();
      world.after(chance.between(0, 3 * SECONDS), () -> inject(Kind.CRASH, machine));
    }
  }

  /// Crashes the servers with a stalled flush. Called after a former member has erased its replica,
  /// when a partially flushed state may be the only copy left.
  private void crashStalledServers() {
    plan.servers().stream()
        .filter(server -> world.machine(server).disk().isFlushDelayed())
        .forEach(server -> world.after(0, () -> inject(Kind.CRASH, server)));
  }

  /// Crashes a server that has just sent repair data to a damaged replica. The server stays down
  /// long enough that it may need a state transfer, possibly from the repaired replica.
  private void forceTransfer(NodeId machine) {
    if (world.nowMicros() >= absentUntilMicros) {
      long micros = chance.between(2 * SECONDS, 4 * SECONDS);
      absentUntilMicros = world.nowMicros() + micros;
      world.after(0, () -> nemesis.begin(new Fault.Crash(machine, CrashPoint.NOW, micros)));
    }
  }

  private void inject(Kind kind, NodeId machine) {
    if (!isActive) {
      return;
    }
    world.tally().count("fault: aimed at a step");
    long micros = 10 * MILLIS + chance.skewed(5 * SECONDS);
    List<NodeId> one = List.of(machine);
    switch (kind) {
      case CRASH -> nemesis.begin(new Fault.Crash(machine, CrashPoint.NOW, micros));
      case RESTART_ALL_SERVERS -> nemesis.begin(new Fault.Standstill(plan.servers(), micros / 8));
      case ISOLATE ->
          nemesis.begin(
              new Fault.Links("partition", SimNetwork.Rule.apart(one, plan.everyone(), 0), micros));
      case PAUSE -> nemesis.begin(new Fault.Pause(machine, micros));
      case HOLD_OUTBOUND -> messageFaults.hold(one, plan.everyone(), micros);
      case HOLD_INBOUND -> messageFaults.hold(plan.everyone(), one, micros);
      case DESTROY -> {
        if (!destroy(machine)) {
          inject(Kind.CRASH, machine);
        }
      }
    }
  }

  /// Destroys a server, if the run allows one permanent loss and has not had it yet.
  ///
  /// @return whether the server was destroyed
  public boolean destroy(NodeId machine) {
    boolean may =
        plan.has(DisruptionKind.LOST_SERVER)
            && plan.servers().contains(machine)
            && world.machines().stream().noneMatch(Machine::isDestroyed);
    if (may) {
      world.tally().count("fault: lost server");
      world.machine(machine).destroy();
    }
    return may;
  }
}
