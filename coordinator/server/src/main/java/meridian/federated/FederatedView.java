package meridian.federated;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.admin.FederationStatus;
import meridian.federation.agreement.Agreement;
import meridian.federation.block.Evidence;
import meridian.federation.membership.Configuration;
import meridian.federation.node.ConfigurationLookup;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.host.NodeView;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Now;

/// A federated node at one moment, for other threads.
///
/// @param trouble why a replica cannot serve
public record FederatedView(
    long takenMicros,
    Configuration configuration,
    List<Configuration> peerConfigurations,
    Optional<ConfigurationLookup> lookup,
    List<FederationStatus.Shard> shards,
    List<Evidence> evidence,
    Optional<String> trouble,
    long archiveBacklog,
    Map<NodeId, Long> wrongShares,
    NodeView coordinator,
    long rejectedMessages) {
  /// Longer than a view change. Idle leaders propose blocks too.
  private static final long BLOCK_AGE_MILLIS_MAX = 5_000;

  static FederatedView of(FederatedNode node, Now now) {
    List<Agreement> agreements = node.replicas().stream().map(FederatedReplica::agreement).toList();
    return new FederatedView(
        now.monotonicMicros(),
        node.configuration(),
        node.peerConfigurations(),
        node.lookup(),
        agreements.stream().map(FederatedView::shard).toList(),
        node.evidence(),
        trouble(node, now),
        node.replicas().stream().mapToLong(one -> one.archive().backlog()).sum(),
        node.replicas().stream()
            .flatMap(one -> one.wrongShares().entrySet().stream())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Long::sum)),
        NodeView.of(
            node.identity().self(), node.identity().region(), List.of(), node.coordinator()),
        node.rejectedMessages());
  }

  private static FederationStatus.Shard shard(Agreement agreement) {
    long height = agreement.applied().height();
    return new FederationStatus.Shard(
        agreement.committee().shard().number(),
        agreement.view().round(),
        agreement.leader().toString(),
        height,
        Math.max(0, agreement.peerHeight() - height),
        agreement.isVoting());
  }

  private static Optional<String> trouble(FederatedNode node, Now now) {
    if (!node.isAdmitted()) {
      return Optional.of(
          "configuration "
              + node.configuration().number()
              + " lacks this server's key: it was removed, or waits for approvals, for a key change (one per member in 10 minutes), or for peers whose current keys are in its cluster file");
    }
    int proven = node.configurations().lastNumber();
    if (node.replicas().stream().anyMatch(one -> one.knownConfiguration().number() > proven)) {
      return Optional.of(
          "the proof of configuration "
              + (proven + 1)
              + " is missing: check the connections to the other members");
    }
    return node.replicas().stream()
        .flatMap(one -> trouble(one, now).map(why -> one.state().shard() + " " + why).stream())
        .findFirst();
  }

  private static Optional<String> trouble(FederatedReplica replica, Now now) {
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
    return agreement
            .applied()
            .header()
            .time()
            .plusMillis(BLOCK_AGE_MILLIS_MAX)
            .isBefore(Timestamp.ofMicros(now.wallMicros()))
        ? Optional.of(
            "has applied no recent block: check the connections to the other members, the clocks, and that --cluster has the current addresses and authorities")
        : Optional.empty();
  }
}
