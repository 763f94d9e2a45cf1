package meridian.simulate;

import static meridian.simulate.Operator.SECONDS;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.directory.Automation;
import meridian.model.Invariant;
import meridian.sim.Chance;
import meridian.sim.Trace;
import meridian.sim.World;
import meridian.simulate.Episodes.Kind;

/// One run of a cluster with the production control plane: the directory, the stewards and the
/// operator's commands. Servers join, drain, retire, are lost and rebuilt, while clients work and
/// faults strike. Afterwards every plan must finish, every node must serve, and the clients'
/// history must be strictly serializable.
public final class ControlSimulation {
  private static final int EPISODES = 5;
  private static final long DEADLINE_MICROS = 120 * SECONDS;

  private ControlSimulation() {}

  /// Runs and judges one seed.
  ///
  /// @param printer told of every event, if there is one
  /// @throws SimulationFailed if anything was wrong
  public static Summary run(long seed, Optional<Consumer<String>> printer) {
    Chance chance = new Chance(seed).split("plan");
    ControlCluster cluster =
        new ControlCluster(
            seed, ControlPlan.draw(chance), printer.map(Trace::to).orElseGet(Trace::silent));
    try {
      play(cluster, chance);
      return summary(seed, cluster);
    } catch (World.Failure | Invariant.Broken failure) {
      throw new SimulationFailed(
          seed,
          String.valueOf(failure.getMessage()),
          "meridian simulate --control --seed " + seed,
          failure);
    } finally {
      cluster.close();
    }
  }

  private static void play(ControlCluster cluster, Chance chance) {
    Operator operator = new Operator(cluster, DEADLINE_MICROS);
    ControlFaults faults = new ControlFaults(cluster, operator);
    Episodes episodes = new Episodes(cluster, operator, faults);
    operator.awaitService();
    operator.change("no automation", map -> map.with(Automation.NONE));
    faults.start();
    if (chance.flip()) {
      episodes.play(Kind.AUTOMATE);
    }
    // Few kinds in one run, so that each meets itself and the others often.
    List<Kind> all = List.of(Kind.values());
    List<Kind> kinds =
        List.of(chance.pick(all), chance.pick(all), chance.pick(all), chance.pick(all));
    for (int i = 0; i < EPISODES; i++) {
      episodes.play(chance.pick(kinds));
      operator.pause(chance.skewed(10 * SECONDS));
    }
    if (chance.percent(30)) {
      episodes.play(Kind.DISASTER);
    }
    faults.stop();
    judge(cluster, operator);
  }

  /// Fails unless the cluster settles, serves on every node, and has kept its promises.
  static void judge(ControlCluster cluster, Operator operator) {
    operator.awaitService();
    operator.stopClients();
    operator.awaitNo(() -> Convergence.complaint(cluster, operator.map()));
    ControlClient reader = cluster.client(cluster.servers().getLast());
    for (Workload.Script script : cluster.workload().finish()) {
      long commits = reader.commits();
      operator.await(
          "the last reads",
          () -> {
            if (reader.commits() == commits && !reader.isBusy()) {
              reader.run(script);
            }
            return reader.commits() > commits;
          });
    }
    Optional<String> complaint = cluster.history().complaint();
    Invariant.check(complaint.isEmpty(), "%s", complaint.orElse(""));
  }

  private static Summary summary(long seed, ControlCluster cluster) {
    History history = cluster.history();
    World world = cluster.world();
    return new Summary(
        seed,
        "control",
        world.nowMicros(),
        history.count(History.End.COMMITTED),
        history.count(History.End.ABORTED),
        history.count(History.End.UNKNOWN),
        0,
        0,
        world.tally().all(),
        world.trace().hex());
  }
}
