package meridian.simulate.federation;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.federation.replica.FederatedReplica;

/// Damages a version on an idle server, which must repair it while the attacks continue (rule D15).
/// Under load, a transaction usually needs the damaged data first, which stops the replica (rule
/// D16).
///
/// @param await runs the simulation until there is no obstacle
record FederatedRepair(FederatedCluster cluster, Consumer<Supplier<Optional<String>>> await) {
  /// @param site the server that any earlier damage has hit, so that its peers are intact
  void run(FederatedMachine site) {
    // The restart flushes the state, which a short run otherwise keeps in memory.
    site.machine().crash();
    site.machine().boot();
    await.accept(() -> unavailable(site));
    site.disk().state().corruptVersion(cluster.world().chance("idle damage"));
    await.accept(() -> unavailable(site).or(() -> damage(site)));
  }

  private static Optional<String> unavailable(FederatedMachine site) {
    return site.node().isPresent()
            && site.replicas().stream().allMatch(FederatedReplica::isAvailable)
        ? Optional.empty()
        : Optional.of(site.id() + " does not start");
  }

  private static Optional<String> damage(FederatedMachine site) {
    return site.disk().state().findDamage().stream()
        .findFirst()
        .map(found -> site.id() + " does not repair " + found.extent());
  }
}
