package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Decision;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.FetchChain;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Evidence;
import meridian.federation.block.SignedVote;
import meridian.federation.fast.FastMessage.FastVote;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.View;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.proxy.HeightMessage;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.Query;
import meridian.ledger.format.Hash;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Envelope;
import meridian.simulate.kernel.Observer;

/// Checks the votes that honest servers send, whether or not they are delivered.
final class FederatedVoteOracle implements Observer {
  private record Slot(NodeId server, ShardId shard, View view, long height) {}

  private record Checkpoint(NodeId requester, ShardId shard, Timestamp id) {}

  private final FederatedCluster cluster;
  private final Set<Checkpoint> transferred = new LinkedHashSet<>();
  private final Map<Slot, Hash> blocks = new LinkedHashMap<>();
  private final Map<FastVote, Set<NodeId>> fastVoters = new LinkedHashMap<>();

  /// The fast-path votes that may have a quorum: enough honest servers have cast them that the
  /// Byzantine servers could supply the remaining signatures.
  private final List<FastVote> binding = new ArrayList<>();

  private final FederatedChainOracle chains;

  /// The last message seen, so that a broadcast is decoded only once.
  private Message previous = new Envelope(new byte[0], false);

  FederatedVoteOracle(FederatedCluster cluster, FederatedChainOracle chains) {
    this.cluster = cluster;
    this.chains = chains;
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (!cluster.isHonest(from) || (message instanceof Envelope && message.equals(previous))) {
      return;
    }
    previous = message;
    switch (message instanceof Envelope envelope ? EnvelopeCodec.open(envelope) : message) {
      case ReplicaMessage.Consensus(ShardId shard, AgreementMessage inner) ->
          onAgreement(shard, inner);
      case ReplicaMessage.Fast(_, FastVote vote) -> onFastVote(from, vote);
      case HeightMessage.Query _ when from.equals(to) ->
          cluster.count(FederatedCoveragePoint.STRICT_READ_ROUNDS);
      case ReplicaMessage.FetchState fetch when fetch.wantsBody() -> onFetch(from, fetch);
      default -> {}
    }
  }

  /// Transfers and repairs fetch the same rows, but only a transfer begins with the manifest.
  private void onFetch(NodeId from, ReplicaMessage.FetchState fetch) {
    if (fetch.query() instanceof Query.OfCheckpoint query) {
      var source = new Checkpoint(from, fetch.shard(), query.checkpoint());
      if (query instanceof Query.ManifestBytes) {
        transferred.add(source);
      }
      cluster.count(
          transferred.contains(source)
              ? FederatedCoveragePoint.TRANSFER_FETCHES
              : FederatedCoveragePoint.REPAIR_FETCHES);
    }
  }

  private void onAgreement(ShardId shard, AgreementMessage message) {
    switch (message) {
      case PrePrepare proposal -> onVote(shard, proposal.vote());
      case AgreementMessage.Prepare prepare -> onVote(shard, prepare.vote());
      case AgreementMessage.Commit commit -> onVote(shard, commit.vote());
      case Accusation(Evidence evidence) -> checkEvidence(evidence);
      case FetchChain _ -> cluster.count(FederatedCoveragePoint.CHAIN_FETCHES);
      case AgreementMessage.FetchBlock _ -> cluster.count(FederatedCoveragePoint.BLOCK_FETCHES);
      default -> {}
    }
  }

  private void onVote(ShardId shard, SignedVote signed) {
    BlockVote vote = signed.vote();
    var slot = new Slot(signed.signer(), shard, vote.view(), vote.height());
    Invariant.check(
        blocks.computeIfAbsent(slot, _ -> vote.block()).equals(vote.block()),
        "evidence: an honest server signs two blocks in %s",
        slot);
  }

  private void onFastVote(NodeId from, FastVote vote) {
    Configuration configuration = chains.configuration(vote.view().configuration());
    long faulty =
        configuration.members().stream()
            .filter(member -> !cluster.plan().isHonest(member.number()))
            .count();
    Set<NodeId> voters = fastVoters.computeIfAbsent(vote, _ -> new TreeSet<>());
    if (voters.add(from) && voters.size() + faulty == configuration.quorum()) {
      cluster.count(FederatedCoveragePoint.FAST_QUORUMS);
      binding.add(vote);
    }
  }

  private void checkEvidence(Evidence evidence) {
    Invariant.check(
        !cluster.isHonest(evidence.culprit()),
        "evidence: the honest server %s is accused",
        evidence.culprit());
    Invariant.check(
        evidence.isValid(
            cluster.plan().domain(), chains.configuration(evidence.view().configuration())),
        "evidence: %s is invalid",
        evidence);
  }

  void checkStoredEvidence() {
    for (FederatedMachine site : cluster.honest()) {
      for (Evidence evidence : site.node().orElseThrow().evidence()) {
        cluster.count(FederatedCoveragePoint.EVIDENCE);
        checkEvidence(evidence);
      }
    }
  }

  /// Returns a fast-path vote that may have reached a quorum but is not in a chain yet, if any.
  /// Fails the run if a chain records a different vote. A client may already rely on such a vote,
  /// so it must not be lost or changed (rule Y3).
  Optional<String> unloggedFastVote() {
    binding.removeIf(
        vote -> {
          Optional<Decision> logged = chains.verdict(vote.request());
          Invariant.check(
              logged.orElse(vote.vote()).equals(vote.vote()),
              "fast votes: the chain has %s for %s",
              logged,
              vote);
          return logged.isPresent();
        });
    return binding.stream().findFirst().map(vote -> "fast votes: no chain has " + vote);
  }
}
