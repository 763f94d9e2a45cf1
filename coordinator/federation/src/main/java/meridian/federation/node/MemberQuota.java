package meridian.federation.node;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.validate.QuotaRules;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RefusalDetail;
import meridian.model.ShardId;
import meridian.model.Write;
import meridian.txn.ClientMessage;

/// How much a member has added today to the one of a server's shards where it has added most (rule
/// J10).
public record MemberQuota(String member, ShardId shard, long usedBytes, Optional<Long> quotaBytes) {
  private static final double WARNING_RATIO = 0.8;

  public static List<MemberQuota> allOf(FederatedNode node) {
    return node.configuration().members().stream()
        .flatMap(
            member ->
                rulesOf(node.replicas())
                    .filter(rules -> rules.configuration().managesSpace())
                    .map(
                        rules ->
                            new MemberQuota(
                                member.name(),
                                rules.shard(),
                                rules.usage().bytesOf(member.number(), rules.time()),
                                rules.configuration().quotas().of(member)))
                    .max(Comparator.comparingLong(MemberQuota::usedBytes))
                    .stream())
        .toList();
  }

  /// Refuses a client's writes to a local shard in which its member has no quota left. That spares
  /// the chain their cancellations.
  static Optional<Complaint> refusal(FederatedNode node, ClientMessage.Request request) {
    if (node.configuration().quotas().isEmpty()
        || !(request instanceof ClientMessage.Commit || request instanceof ClientMessage.Execute)) {
      return Optional.empty();
    }
    NodeId self = node.identity().self();
    return rulesOf(node.replicas())
        .filter(
            rules ->
                rules.isExhausted(self)
                    && keysOf(request)
                        .anyMatch(rules.configuration().range(rules.shard())::contains))
        .findFirst()
        .map(
            rules ->
                new Complaint(
                    ErrorReason.RESOURCE_EXHAUSTED,
                    rules.describeExhaustion(self),
                    RefusalDetail.Plain.QUOTA_SPENT));
  }

  private static Stream<Key> keysOf(ClientMessage.Request request) {
    return request instanceof ClientMessage.Execute execute
        ? execute.call().footprint().keys().stream()
        : ((ClientMessage.Commit) request).writes().stream().map(Write::key);
  }

  private static Stream<QuotaRules> rulesOf(Collection<FederatedReplica> replicas) {
    return replicas.stream().map(replica -> replica.validatorState().quotas());
  }

  public Optional<Double> usedRatio() {
    return quotaBytes.map(quota -> (double) usedBytes / quota);
  }

  public Optional<String> warning() {
    return usedRatio()
        .filter(ratio -> ratio >= WARNING_RATIO)
        .map(
            ratio ->
                "%s has used %d %% of today's quota in %s"
                    .formatted(member, (long) (100 * ratio), shard));
  }
}
