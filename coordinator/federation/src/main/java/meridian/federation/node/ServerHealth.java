package meridian.federation.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.Agreement;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.federation.replica.FederatedReplica;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;

/// Diagnoses why a federated server is unhealthy. Operators wait for healthy servers between the
/// steps of a reconfiguration.
public final class ServerHealth {
  /// A replica whose last block is older than this is unhealthy. The limit outlasts a view change,
  /// and idle leaders also propose blocks.
  private static final long BLOCK_AGE_MILLIS_MAX = 5_000;

  private ServerHealth() {}

  public static Optional<String> findProblem(FederatedNode node, Now now) {
    if (node.standing() == TrustPeriod.Standing.EXPIRED) {
      return Optional.of(
          "it has seen no block for 7 days, and its peers' keys may have been retired: check the clock, confirm with the other members that --cluster has the current servers and keys, and restart with --cluster-checked and the time");
    }
    if (node.standing() == TrustPeriod.Standing.CONFIRMING) {
      return Optional.of(
          "it has not reached a configuration with the server keys of --cluster: check that file and the connections to the other members");
    }
    if (!node.isAdmitted()) {
      return Optional.of(
          "configuration "
              + node.configuration().number()
              + " lacks this server's key: check that --cluster has the current addresses and keys of its peers. Otherwise it was removed, or waits for approvals, or for a quorum of the others to log its new key (one per member in 10 minutes, and none while one of its shards is halted: that shard may need the old data directory)");
    }
    int proven = node.configurations().lastNumber();
    if (node.replicas().stream().anyMatch(one -> one.knownConfiguration().number() > proven)) {
      return Optional.of(
          "the proof of configuration "
              + (proven + 1)
              + " is missing: check the connections to the other members");
    }
    return node.replicas().stream()
        .flatMap(
            one ->
                findProblem(one, node.configuration(), now)
                    .map(why -> one.state().shard() + " " + why)
                    .stream())
        .findFirst()
        .map(
            why ->
                why
                    + misplacement(node.identity(), node.configuration())
                        .map(hint -> "; " + hint)
                        .orElse(""));
  }

  /// Describes the leaders that this server's shards have recently replaced for being slow.
  public static List<String> slowLeaders(FederatedNode node) {
    List<String> warnings = new ArrayList<>();
    for (FederatedReplica replica : node.replicas()) {
      for (NodeId leader : replica.slowLeaders()) {
        node.configuration()
            .memberOf(leader)
            .ifPresent(
                member ->
                    warnings.add(
                        "%s of %s was replaced as the leader of %s, because it was slow"
                            .formatted(leader, member.name(), replica.state().shard())));
      }
    }
    return warnings;
  }

  /// Describes a server that was not started at its agreed address.
  public static Optional<String> misplacement(ServerIdentity identity, Configuration latest) {
    Server started = identity.member().server(identity.self()).orElseThrow();
    return latest
        .server(identity.self())
        .filter(agreed -> !agreed.hasPeerAddressOf(started))
        .map(
            agreed ->
                "unlike --cluster, configuration %d has this server on %s with peer port %d: run it there, or complete the approval of its move"
                    .formatted(latest.number(), agreed.host(), agreed.peerPort()));
  }

  private static Optional<String> findProblem(
      FederatedReplica replica, Configuration latest, Now now) {
    if (!replica.isAvailable()) {
      return Optional.of("is restoring its state");
    }
    Agreement agreement = replica.agreement();
    if (agreement.hasLostLog()) {
      return Optional.of("has lost records that it has signed: use `meridian federation rekey`");
    }
    if (!agreement.isVoting()) {
      return Optional.of("does not vote: its configuration lacks the key in this data directory");
    }
    if (agreement
        .applied()
        .header()
        .time()
        .plusMillis(BLOCK_AGE_MILLIS_MAX)
        .isBefore(Timestamp.ofMicros(now.wallMicros()))) {
      return Optional.of(
          "has applied no recent block: check the connections to the other members, the clocks, and that --cluster has the current addresses and authorities");
    }
    return agreement.committee().configuration().number() < latest.number()
        ? Optional.of(
            "has not switched to configuration "
                + latest.number()
                + " yet: keep a departing member running")
        : Optional.empty();
  }
}
