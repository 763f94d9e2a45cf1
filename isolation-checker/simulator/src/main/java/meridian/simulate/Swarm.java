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
import meridian.simulate.workload.LargeTransactionWorkload;
import meridian.simulate.workload.LockWorkload;
import meridian.simulate.workload.MixedLoad;
import meridian.simulate.workload.RangeDeletionWorkload;
import meridian.simulate.workload.SimWatcher;
import meridian.simulate.workload.SingleKeyWorkload;
import meridian.simulate.workload.SqlWorkload;
import meridian.simulate.workload.etcd.EtcdWorkload;

/// Chooses the kind of run and the workload for each seed of `simulate --swarm`, which makes many
/// short runs with random subsets of the faults.
public final class Swarm {

  /// Seeds that are multiples of this number run a [ControlSimulation], which takes several times
  /// as long as other runs.
  private static final long CONTROL_EVERY = 20;

  /// Among this many seeds, one [ControlSimulation] has a ledger, and one has etcd's clients.
  private static final long SPECIAL_CONTROL_EVERY = 100;

  /// The special workloads, keyed by the seed modulo `CONTROL_EVERY`.
  private static final Map<Long, String> WORKLOADS =
      Map.ofEntries(
          Map.entry(8L, SqlWorkload.NAME),
          Map.entry(14L, SingleKeyWorkload.NAME),
          Map.entry(5L, MixedLoad.NAME),
          Map.entry(15L, MixedLoad.NAME),
          Map.entry(3L, ExpiryWorkload.NAME),
          Map.entry(18L, EtcdWorkload.NAME),
          Map.entry(9L, LockWorkload.NAME),
          Map.entry(7L, SimWatcher.WORKLOAD),
          Map.entry(13L, RangeDeletionWorkload.NAME),
          Map.entry(16L, LargeTransactionWorkload.NAME),
          Map.entry(17L, BookingWorkload.NAME),
          Map.entry(19L, ChurnWorkload.NAME),
          Map.entry(11L, LedgerChecks.WORKLOAD));

  /// The seeds that always have leaderless shards, modulo `2 * CONTROL_EVERY`, with their numbers
  /// of replicas.
  private static final Map<Long, Integer> LEADERLESS =
      Map.of(10L, 3, 14L, 3, 28L, 3, 30L, 5, 34L, 3);

  private Swarm() {}

  /// Runs and checks one seed of `simulate --swarm`. Seed `20 * n` is the same run as seed `n` of
  /// `simulate --control`.
  ///
  /// @throws SimulationFailed if a check fails
  public static Summary run(long seed, Optional<Consumer<String>> printer) {
    return run(seed, Optional.empty(), printer);
  }

  private static String controlWorkload(long seed) {
    long rest = seed % SPECIAL_CONTROL_EVERY;
    return rest == 0
        ? LedgerChecks.WORKLOAD
        : rest == 3 * CONTROL_EVERY ? EtcdWorkload.NAME : Simulation.Options.ALL;
  }

  /// Runs and checks one seed, optionally with leaderless shards of the given number of replicas.
  public static Summary run(
      long seed, Optional<Integer> replicas, Optional<Consumer<String>> printer) {
    Optional<Integer> leaderless =
        replicas.or(() -> Optional.ofNullable(LEADERLESS.get(seed % (2 * CONTROL_EVERY))));
    String workload = WORKLOADS.get(seed % CONTROL_EVERY);
    if (workload != null) {
      return Simulation.run(Simulation.Options.swarm(seed, workload, leaderless), printer);
    }
    return seed % CONTROL_EVERY == 0
        ? ControlSimulation.run(seed / CONTROL_EVERY, controlWorkload(seed), leaderless, printer)
        : Simulation.run(
            Simulation.Options.swarm(seed, Simulation.Options.ALL, leaderless), printer);
  }
}
