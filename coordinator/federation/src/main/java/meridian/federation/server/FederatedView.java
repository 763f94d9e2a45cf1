package meridian.federation.server;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.admin.FederationStatus;
import meridian.federation.agreement.Agreement;
import meridian.federation.block.Evidence;
import meridian.federation.courier.ChannelStatus;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.federation.node.ConfigurationLookup;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.MemberLocks;
import meridian.federation.node.MemberQuota;
import meridian.federation.node.ServerHealth;
import meridian.federation.replica.FederatedReplica;
import meridian.model.NodeId;
import meridian.node.Now;
import meridian.server.host.NodeView;

/// A snapshot of a federated node's status, for other threads to read.
///
/// @param trouble why a replica cannot serve
public record FederatedView(
    long takenMicros,
    Configuration configuration,
    List<Configuration> peerConfigurations,
    List<Server> otherAddresses,
    Optional<ConfigurationLookup> lookup,
    List<FederationStatus.Shard> shards,
    List<Evidence> evidence,
    List<MemberLocks> locks,
    List<String> slowLeaders,
    List<MemberQuota> quotas,
    List<ChannelStatus> channels,
    Optional<String> trouble,
    long archiveBacklog,
    Map<NodeId, Long> wrongShares,
    NodeView coordinator,
    long rejectedMessages) {

  static FederatedView of(FederatedNode node, Now now) {

    return new FederatedView(
        now.monotonicMicros(),
        node.configuration(),
        node.peerConfigurations(),
        node.otherAddresses(),
        node.lookup(),
        node.replicas().stream().map(FederatedView::shard).toList(),
        node.evidence(),
        MemberLocks.allOf(node),
        ServerHealth.slowLeaders(node),
        MemberQuota.allOf(node),
        ChannelStatus.allOf(node.replicas()),
        ServerHealth.findProblem(node, now),
        node.replicas().stream().mapToLong(one -> one.archive().backlog()).sum(),
        node.replicas().stream()
            .flatMap(one -> one.wrongShares().entrySet().stream())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Long::sum)),
        NodeView.of(
            node.identity().self(), node.identity().region(), List.of(), node.coordinator()),
        node.rejectedMessages());
  }

  public boolean hasPruned(int shard, long height) {
    return height > 0
        && shards.stream()
            .anyMatch(one -> one.shard() == shard && height < one.firstHeight().orElseThrow());
  }

  private static FederationStatus.Shard shard(FederatedReplica replica) {
    Agreement agreement = replica.agreement();
    long height = agreement.applied().height();
    return new FederationStatus.Shard(
        agreement.committee().shard().number(),
        agreement.view().round(),
        agreement.leader().toString(),
        height,
        Math.max(0, agreement.peerHeight() - height),
        agreement.isVoting(),
        Optional.of(replica.archive().firstHeight()),
        Optional.of(replica.archive().prunableBelow()),
        Optional.of(replica.validatorState().head().configuration().number()));
  }
}
