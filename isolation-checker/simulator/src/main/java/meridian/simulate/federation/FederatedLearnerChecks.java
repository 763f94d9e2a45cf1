package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.archive.ChainPage;
import meridian.federation.testbed.SimulatedLearner;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.VersionOracle;
import meridian.txn.Reading;

/// Runs a learner that restarts, and to which Byzantine servers lie. Its snapshots are compared
/// with the chains at the end, which also reveals a commit below a snapshot (rules T40 to T42).
final class FederatedLearnerChecks {
  private static final long STEP_MICROS = 250_000;

  private record Snapshot(Timestamp at, List<Reading.Row> rows) {}

  private final FederatedCluster cluster;
  private final VersionOracle versions;
  private final SeededRandom chance;
  private final SimulatedLearner learner;
  private final List<Snapshot> snapshots =
      new ArrayList<>(List.of(new Snapshot(Timestamp.ZERO, List.of())));

  FederatedLearnerChecks(FederatedCluster cluster, VersionOracle versions) {
    this.cluster = cluster;
    this.versions = versions;
    this.chance = cluster.world().chance("learner");
    this.learner =
        new SimulatedLearner(
            cluster.plan().first(),
            Optional.empty(),
            cluster.servers(),
            server -> cluster.site(server).node());
    learner.tamper(this::answer);
    cluster.world().after(chance.skewed(20 * STEP_MICROS), this::step);
  }

  private Optional<byte[]> answer(NodeId server, ChainPage page) {
    byte[] bytes = page.encode();
    if (cluster.isHonest(server)) {
      return Optional.of(bytes);
    }
    bytes[chance.nextInt(bytes.length)] ^= 1;
    return Optional.of(bytes).filter(_ -> chance.flip());
  }

  private void step() {
    if (chance.percent(4)) {
      learner.restart();
    }
    learner.step();
    Timestamp previous = snapshots.getLast().at;
    Invariant.check(
        !learner.snapshot().isBefore(previous), "learner: it has gone back from %s", previous);
    if (learner.snapshot().isAfter(previous)) {
      snapshots.add(new Snapshot(learner.snapshot(), learner.rows()));
    }
    cluster.world().after(STEP_MICROS, this::step);
  }

  Optional<String> lag() {
    return learner.snapshot().isBefore(versions.newest())
        ? Optional.of("the learner lags, and accuses " + learner.accused())
        : Optional.empty();
  }

  void check() {
    Invariant.check(
        learner.accused().keySet().stream().noneMatch(cluster::isHonest),
        "learner: it accuses %s",
        learner.accused());
    for (Snapshot snapshot : snapshots) {
      List<Reading.Row> expected = List.copyOf(versions.asOf(KeyRange.ALL, snapshot.at).values());
      Invariant.check(
          snapshot.rows.equals(expected),
          "learner: it shows %s, and the chains say %s",
          snapshot,
          expected);
      if (!expected.isEmpty()) {
        cluster.count(FederatedCoveragePoint.LEARNER_SNAPSHOTS);
      }
    }
  }
}
