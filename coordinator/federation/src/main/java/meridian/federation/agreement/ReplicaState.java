package meridian.federation.agreement;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.agreement.AgreementRecord.Accepted;
import meridian.federation.agreement.AgreementRecord.Committed;
import meridian.federation.agreement.AgreementRecord.VotingState;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.SigningDomain;
import meridian.federation.membership.View;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;

/// The durable state of a replica: its chain, view and votes. Each change is persisted before the
/// message that reveals it is sent, so that a restarted replica cannot contradict itself (rule A4).
final class ReplicaState {
  private final NodeId self;
  private final Signer signer;
  private final AgreementHost host;
  private final ReplicatedStateMachine application;
  private final BlockTree blocks;
  private Committee committee;
  private View view;
  private Optional<Header> lastPrepared = Optional.empty();
  private Optional<QuorumCertificate> highest = Optional.empty();
  private boolean isLastPreparedApplied;
  private boolean hasLostLog;

  ReplicaState(
      SigningDomain domain,
      NodeId self,
      Signer signer,
      ChainHead applied,
      ReplicatedStateMachine application,
      AgreementHost host) {
    this.self = self;
    this.signer = signer;
    this.host = host;
    this.application = application;
    this.blocks = new BlockTree(applied, application, host);
    this.committee = new Committee(domain, applied.configuration(), applied.header().shard());
    this.view = View.first(applied.configuration());
  }

  private void restore(AgreementRecord record) {
    if (record instanceof Accepted(Block block)) {
      blocks.restore(block);
    } else if (record instanceof VotingState stored) {
      view = stored.view();
      lastPrepared = stored.lastPrepared();
      highest = stored.highest();
      hasLostLog = stored.hasLostLog();
    }
  }

  /// Restores the persisted state, and replays the committed blocks that are not applied yet.
  ///
  /// @return false if the application must flush before the remaining blocks are replayed
  boolean recover(Stream<AgreementRecord> records) {
    records.forEachOrdered(this::restore);
    for (var next = host.committed(height() + 1);
        next.isPresent();
        next = host.committed(height() + 1)) {
      if (blocks.isApplicationFull()) {
        return false;
      }
      apply(next.get());
    }
    isLastPreparedApplied =
        lastPrepared
            .filter(header -> header.height() <= height())
            .flatMap(header -> host.committed(header.height()))
            .map(stored -> stored.block().header())
            .equals(lastPrepared);
    // A state transfer may have moved the chain beyond the stored view.
    enter(View.first(committee.configuration()));
    enter(blocks.applied().header().view());
    return true;
  }

  NodeId self() {
    return self;
  }

  BlockTree blocks() {
    return blocks;
  }

  Committee committee() {
    return committee;
  }

  View view() {
    return view;
  }

  NodeId leader() {
    return committee.leader(view);
  }

  /// The height of the last applied block.
  long height() {
    return blocks.applied().height();
  }

  Optional<Header> lastPrepared() {
    return lastPrepared;
  }

  long certifiedHeight() {
    return Math.max(height(), highest.map(certificate -> certificate.header().height()).orElse(0L));
  }

  boolean hasLostLog() {
    return hasLostLog;
  }

  boolean isVoting() {
    return !hasLostLog && committee.keyOf(self).equals(Optional.of(signer.publicKey()));
  }

  /// Whether the view accepts ordinary blocks. They wait until the new-view block is applied, so
  /// that a failed view leaves only one uncommitted block.
  boolean isEstablished() {
    return view.round() == 0 || blocks.applied().header().view().equals(view);
  }

  /// Whether the replica may still vote for the first proposal of its view.
  boolean awaitsNewView() {
    return lastPrepared.isEmpty()
        && !isEstablished()
        && highest.map(certificate -> view.isAfter(certificate.view())).orElse(true);
  }

  /// Returns the block that this replica's next prepare vote must extend, so that it never votes
  /// for two branches in one view (rule A1). Even if another branch commits, the replica does not
  /// switch until the next view, since it may have cast fast-path votes on its own branch.
  Header votingTip() {
    return lastPrepared.filter(_ -> !isLastPreparedApplied).orElse(blocks.applied().header());
  }

  /// The greatest height that is applied, or prepared in this view.
  long tipHeight() {
    return Math.max(height(), votingTip().height());
  }

  /// Enters `next` if it is later than the current view. The replica never returns to an earlier
  /// view, where a block could commit without the new leader's knowledge (rule A3).
  void enter(View next) {
    if (!next.isAfter(view)) {
      return;
    }
    view = next;
    lastPrepared = Optional.empty();
    highest = highest.filter(certificate -> committee.governs(certificate.view()));
    save();
    blocks.rewind();
    application.viewEntered(next);
  }

  void prepare(Header header) {
    lastPrepared = Optional.of(header);
    isLastPreparedApplied = false;
    save();
  }

  void sign(BlockVote vote, Consumer<SignedVote> whenSigned) {
    host.sign(committee, vote, signature -> whenSigned.accept(new SignedVote(vote, signature)));
  }

  ViewChange viewChange() {
    return ViewChange.sign(
        committee, self, signer, view, highest, application.viewChangeAttachment());
  }

  /// Remembers a valid certificate if it is the highest.
  void recordCertificate(QuorumCertificate certificate) {
    if (highest.map(certificate::outranks).orElse(true)) {
      highest = Optional.of(certificate);
      save();
    }
  }

  /// Stops voting if the verified signatures include this replica's own for a vote that its log
  /// lacks. It could otherwise contradict its lost votes (rule D2).
  void checkLogCovers(BlockVote vote, List<ReplicaSignature> signatures) {
    boolean isBeyondLog =
        vote.view().equals(view)
            ? vote.height() > lastPrepared.map(Header::height).orElse(0L)
            : vote.view().isAfter(view);
    if (isBeyondLog
        && isVoting()
        && signatures.stream().anyMatch(signature -> signature.server().equals(self))) {
      hasLostLog = true;
      save();
    }
  }

  /// Stores and applies the next block, whose proof is valid.
  void commit(CommittedBlock committed) {
    QuorumCertificate certificate = committed.proof().certificate();
    checkLogCovers(certificate.vote(), certificate.signatures());
    recordCertificate(certificate);
    enter(certificate.view());
    host.persist(new Committed(committed));
    apply(committed);
  }

  private void apply(CommittedBlock committed) {
    blocks.apply(committed);
    isLastPreparedApplied |= lastPrepared.equals(Optional.of(committed.block().header()));
    committed.block().nextConfiguration().ifPresent(this::reconfigure);
  }

  /// Switches to the next configuration, so that retired keys cannot extend the chain (rule D1).
  private void reconfigure(Configuration next) {
    committee = new Committee(committee.domain(), next, committee.shard());
    enter(View.first(next));
  }

  private void save() {
    host.persist(new VotingState(view, lastPrepared, highest, hasLostLog));
  }
}
