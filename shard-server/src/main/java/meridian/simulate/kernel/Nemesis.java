package meridian.simulate.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;

/// Injects faults into a simulation, and heals them.
public final class Nemesis {
  /// A fault and when it begins.
  public record ScheduledFault(long atMicros, Fault fault) {}

  /// An active fault, and the action that heals it.
  private record Active(Fault fault, Runnable cure) {}

  /// How long a crash may wait for its crash point.
  private static final long CRASH_WAIT_MICROS_MAX = 500_000;

  private final World world;
  private final Consumer<Fault.Rot> rot;
  private Predicate<Fault> isTolerable = _ -> true;
  private final List<Active> active = new ArrayList<>();

  /// Creates a fault injector for a simulation.
  ///
  /// @param rot corrupts data on a machine's disk
  public Nemesis(World world, Consumer<Fault.Rot> rot) {
    this.world = world;
    this.rot = rot;
  }

  /// Schedules the faults of a plan; each heals after its duration.
  public void schedule(List<ScheduledFault> plan) {
    plan.forEach(strike -> world.at(strike.atMicros(), () -> begin(strike.fault())));
  }

  /// From now on, omits the faults that fail a test at their start.
  public void restrictTo(Predicate<Fault> tolerable) {
    isTolerable = tolerable;
  }

  /// Begins a fault now.
  public void begin(Fault fault) {
    if (!isTolerable.test(fault)) {
      return;
    }
    world.tally().count("fault: " + fault.kind());
    world
        .trace()
        .event(world.nowMicros(), "fault", NodeId.NONE, fault.kind().hashCode(), fault::toString);
    Active on = new Active(fault, inject(fault));
    active.add(on);
    world.after(fault.micros(), () -> end(on));
  }

  /// Heals all active faults at once.
  public void heal() {
    List.copyOf(active).forEach(this::end);
  }

  private void end(Active on) {
    if (active.remove(on)) {
      on.cure().run();
    }
  }

  private Runnable inject(Fault fault) {
    return switch (fault) {
      case Fault.Crash crash -> {
        Machine machine = world.machine(crash.node());
        machine.crashAt(crash.point(), Math.min(CRASH_WAIT_MICROS_MAX, crash.micros() / 2));
        yield () -> reboot(machine);
      }
      case Fault.Pause pause -> {
        Machine machine = world.machine(pause.node());
        machine.pause();
        yield machine::resume;
      }
      case Fault.Standstill all -> {
        all.nodes().forEach(node -> world.machine(node).crash());
        yield () -> all.nodes().forEach(node -> world.machine(node).boot());
      }
      case Fault.Links links -> {
        world.network().add(links.rule());
        yield () -> world.network().remove(links.rule());
      }
      case Fault.SlowMachine slow -> {
        world.machine(slow.node()).slow(slow.factor());
        yield () -> world.machine(slow.node()).slow(1);
      }
      case Fault.SlowDisk slow -> {
        world.machine(slow.node()).disk().slow(slow.factor());
        yield () -> world.machine(slow.node()).disk().slow(1);
      }
      case Fault.FullDisk full -> {
        world.machine(full.node()).disk().room(full.left());
        yield () -> world.machine(full.node()).disk().room(DiskSpaceLevel.ENOUGH);
      }
      case Fault.ClockStep step -> {
        clock(step.node()).step(step.byMicros());
        yield () -> clock(step.node()).step(-step.byMicros());
      }
      case Fault.ClockFreeze freeze -> {
        clock(freeze.node()).freeze(world.nowMicros());
        yield () -> clock(freeze.node()).thaw();
      }
      case Fault.ClockSlew slew -> {
        clock(slew.node()).slew(world.nowMicros(), slew.ppm());
        yield () -> clock(slew.node()).unslew();
      }
      case Fault.Rot damage -> {
        rot.accept(damage);
        yield () -> {};
      }
      case Fault.LostDisk lost -> {
        world.machine(lost.node()).loseDisk();
        yield () -> world.machine(lost.node()).boot();
      }
      case Fault.DamagedLog damaged -> {
        world.machine(damaged.node()).damageLog();
        yield () -> world.machine(damaged.node()).boot();
      }
      case Fault.MoveLeader move -> {
        moveLeader(move);
        yield () -> {};
      }
    };
  }

  /// Restarts a machine at the end of a crash fault, crashing it first if it is still up.
  private static void reboot(Machine machine) {
    machine.crash();
    machine.boot();
  }

  private SimClock clock(NodeId node) {
    return world.machine(node).clock();
  }

  private void moveLeader(Fault.MoveLeader move) {
    var order = new PaxosMessage.TransferLeader(move.shard(), move.to());
    for (Machine machine : world.machines()) {
      if (machine.id().isServer()) {
        machine.arrive(new Input.Deliver(NodeId.NONE, Timestamp.ZERO, order));
      }
    }
  }
}
