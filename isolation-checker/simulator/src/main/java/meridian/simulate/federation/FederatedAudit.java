package meridian.simulate.federation;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainAuditor;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.ConfigurationLog;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.ledger.format.Decoder;
import meridian.model.ShardId;
import meridian.simulate.kernel.World;

/// Exports the honest servers' archives, and verifies them as `ledger verify` does.
record FederatedAudit(FederatedCluster cluster) implements ChainSource {
  private static final long POLL_MICROS = 20_000;
  private static final long TIMEOUT_MICROS = 150_000_000;

  void verify() {
    for (ShardId shard : shards()) {
      var scratch = new FederatedDisk();
      new ChainAuditor(lineage(), shard, scratch.openState(), scratch.openLog())
          .verify(this, (_, _) -> cluster.count(FederatedCoveragePoint.AUDITED_BLOCKS));
    }
  }

  @Override
  public CertifiedHeads heads() {
    return new CertifiedHeads(
        lineage(),
        shards().stream()
            .map(
                shard ->
                    segment(shard, await(shard, replica -> Optional.of(replica.appliedHeight())))
                        .proof())
            .toList());
  }

  @Override
  public Segment segment(ShardId shard, long height) {
    return Segment.decode(await(shard, replica -> replica.archive().read(height)).encode());
  }

  /// Polls an archive until it answers, since it loads sealed segments asynchronously.
  private <T> T await(ShardId shard, Function<FederatedReplica, Optional<T>> query) {
    World world = cluster.world();
    for (long waited = 0; waited < TIMEOUT_MICROS; waited += POLL_MICROS) {
      Optional<T> answer = source(shard).flatMap(query);
      if (answer.isPresent()) {
        return answer.get();
      }
      world.runUntil(world.nowMicros() + POLL_MICROS);
    }
    throw new IllegalStateException("liveness: no server can export the archive of " + shard);
  }

  private ConfigurationHistory lineage() {
    ConfigurationLog log =
        cluster.honest().stream()
            .flatMap(site -> site.node().stream())
            .map(FederatedNode::configurations)
            .max(Comparator.comparingInt(ConfigurationLog::lastNumber))
            .orElseThrow();

    Configuration first = cluster.plan().first();
    return Decoder.decode(
        ConfigurationHistory.encode(first.hash(), log.all()),
        new ConfigurationHistory(first, SignatureScheme.SIMULATED)::read);
  }

  private Optional<FederatedReplica> source(ShardId shard) {
    return cluster.honest().stream()
        .flatMap(site -> site.node().flatMap(node -> node.replica(shard)).stream())
        .filter(
            replica ->
                replica.isAvailable()
                    && replica.appliedHeight() > 0
                    && replica.archive().backlog() == 0)
        .findFirst();
  }

  private List<ShardId> shards() {
    return cluster.plan().first().shards();
  }
}
