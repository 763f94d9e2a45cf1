package meridian.simulate;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.simulate.control.ControlSimulation;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.ledger.LedgerChecks;
import meridian.simulate.report.Summary;
import meridian.simulate.workload.BookingWorkload;
import meridian.simulate.workload.ChurnWorkload;
import meridian.simulate.workload.ExpiryWorkload;
import meridian.simulate.workload.LockWorkload;
import meridian.simulate.workload.MixedLoad;
import meridian.simulate.workload.RangeDeletionWorkload;
import meridian.simulate.workload.SimWatcher;

/// Chooses the kind of run and the workload for each seed of `simulate --swarm`, which makes many
/// short runs with random subsets of the faults.
public final class Swarm {

  /// Seeds that are multiples of this number run a [ControlSimulation], which takes several times
  /// as long as other runs.
  private static final long CONTROL_EVERY = 20;

  /// Seeds that are multiples of this number run a [ControlSimulation] with a ledger.
  private static final long LEDGER_CONTROL_EVERY = 100;

  /// The special workloads, keyed by the seed modulo `CONTROL_EVERY`.
  private static final Map<Long, String> WORKLOADS =
      Map.of(
          5L,
          MixedLoad.NAME,
          15L,
          MixedLoad.NAME,
          3L,
          ExpiryWorkload.NAME,
          9L,
          LockWorkload.NAME,
          7L,
          SimWatcher.WORKLOAD,
          13L,
          RangeDeletionWorkload.NAME,
          17L,
          BookingWorkload.NAME,
          19L,
          ChurnWorkload.NAME,
          11L,
          LedgerChecks.WORKLOAD);

  private Swarm() {}

  /// Runs and checks one seed of `simulate --swarm`. Seed `20 * n` is the same run as seed `n` of
  /// `simulate --control`.
  ///
  /// @throws SimulationFailed if a check fails
  public static Summary run(long seed, Optional<Consumer<String>> printer) {
    return run(seed, Optional.empty(), printer);
  }

  /// Runs and checks one seed, optionally with leaderless shards of the given number of replicas.
  public static Summary run(
      long seed, Optional<Integer> leaderless, Optional<Consumer<String>> printer) {

    String workload = WORKLOADS.get(seed % CONTROL_EVERY);
    if (workload != null) {
      return Simulation.run(Simulation.Options.swarm(seed, workload, leaderless), printer);
    }
    return seed % CONTROL_EVERY == 0
        ? ControlSimulation.run(
            seed / CONTROL_EVERY, seed % LEDGER_CONTROL_EVERY == 0, leaderless, printer)
        : Simulation.run(
            Simulation.Options.swarm(seed, Simulation.Options.ALL, leaderless), printer);
  }
}
