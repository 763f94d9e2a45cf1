package meridian.federation.agreement;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.node.Now;

/// Runs the prepare and commit phases for the blocks that this replica has accepted. Each phase
/// needs a quorum, so conflicting blocks cannot both commit (rule A2).
final class Voter {
  static final long RESEND_MICROS = 500_000;

  /// An unapplied block that this replica has prepared.
  private static final class Slot {
    final Block block;
    final SignedVote prepare;
    final ResendPacer copies = new ResendPacer();

    /// The leader's proposal; empty after a restart, since it is not persisted.
    Optional<PrePrepare> proposal = Optional.empty();

    boolean isCertified;
    Optional<Commit> commit = Optional.empty();
    long resendAtMicros;
    long resendDelayMicros = RESEND_MICROS;

    Slot(Block block, SignedVote prepare) {
      this.block = block;
      this.prepare = prepare;
    }
  }

  private final ReplicaState state;
  private final PeerMessenger peers;
  private final VoteTally prepares;
  private final VoteTally commits;
  private final NavigableMap<Long, Slot> slots = new TreeMap<>();

  Voter(ReplicaState state, PeerMessenger peers) {
    this.state = state;
    this.peers = peers;
    this.prepares = new VoteTally(state, peers);
    this.commits = new VoteTally(state, peers);
  }

  /// Repeats the prepare votes of the current view after a restart.
  void resume(Now now) {
    if (!state.isVoting()) {
      return;
    }
    for (Block block : state.lastPrepared().flatMap(state.blocks()::branch).orElse(List.of())) {
      if (block.header().view().equals(state.view())) {
        signPrepare(block, slot -> open(slot, now));
      }
    }
  }

  /// Proposes a block as the leader.
  void propose(Block block, List<ViewChange> viewChanges, Now now) {
    state.prepare(block.header());
    signPrepare(
        block,
        slot -> {
          slot.proposal =
              Optional.of(
                  new PrePrepare(state.view(), block, slot.prepare.signature(), viewChanges));
          open(slot, now);
        });
  }

  /// Votes for a valid proposal as a follower.
  void prepare(PrePrepare proposal, Now now) {
    Header header = proposal.block().header();
    state.prepare(header);
    signPrepare(
        proposal.block(),
        slot -> {
          slot.proposal = Optional.of(proposal);
          open(slot, now);
          sendCommitIfPrepared(slot, now);
        });
    applyIfCommitted(BlockVote.of(Phase.COMMIT, state.view(), header), now);
  }

  /// Signs a prepare vote, and drops it if the view ends before the signature is made.
  private void signPrepare(Block block, Consumer<Slot> whenSigned) {
    View view = state.view();
    state.sign(
        BlockVote.of(Phase.PREPARE, view, block.header()),
        signed -> {
          if (state.view().equals(view)) {
            whenSigned.accept(new Slot(block, signed));
          }
        });
  }

  private void open(Slot slot, Now now) {
    slots.put(slot.block.height(), slot);
    prepares.add(slot.prepare, true, now);
    sendVotes(slot, now);
  }

  /// Verifies and counts the leader's vote, which a pre-prepare or a prepare has carried.
  boolean acceptLeaderVote(NodeId sender, SignedVote signed, Now now) {
    if (prepares
        .verifiedSignature(state.leader(), signed.vote())
        .equals(Optional.of(signed.signature()))) {
      return true;
    }
    if (!signed.signer().equals(state.leader()) || !signed.isValid(state.committee())) {
      peers.penalize(sender, now);
      return false;
    }
    state.checkLogCovers(signed.vote(), List.of(signed.signature()));
    prepares.add(signed, true, now);
    return true;
  }

  boolean isInWindow(long height) {
    return prepares.isInWindow(height);
  }

  void onPrepare(NodeId from, Prepare message, Now now) {
    BlockVote vote = message.vote().vote();
    if (vote.phase() != Phase.PREPARE
        || !message.vote().signer().equals(from)
        || !isInWindow(vote.height())) {
      return;
    }
    if (vote.view().equals(state.view())
        && !acceptLeaderVote(from, new SignedVote(vote, message.leaderSignature()), now)) {
      return;
    }
    prepares.add(message.vote(), false, now);
    Slot slot = slots.get(vote.height());
    if (slot != null) {
      sendCommitIfPrepared(slot, now);
    }
  }

  void onCommit(NodeId from, SignedVote signed, Now now) {
    if (signed.vote().phase() == Phase.COMMIT && signed.signer().equals(from)) {
      commits.add(signed, from.equals(state.self()), now);
      applyIfCommitted(signed.vote(), now);
    }
  }

  void tick(Now now) {
    slots.values().removeIf(slot -> !isLive(slot));
    for (Slot slot : slots.values()) {
      if (now.monotonicMicros() >= slot.resendAtMicros) {
        slot.resendDelayMicros = Math.min(2 * slot.resendDelayMicros, 8 * RESEND_MICROS);
        sendVotes(slot, now);
      }
    }
  }

  /// Whether the replica may still vote on the slot. It signs nothing in a view that it has left,
  /// or a block could commit without the new leader's knowledge (rule A3).
  private boolean isLive(Slot slot) {
    return slot.prepare.vote().view().equals(state.view())
        && slot.block.height() > state.height()
        && state.isVoting();
  }

  private void sendVotes(Slot slot, Now now) {
    slot.resendAtMicros = now.monotonicMicros() + slot.resendDelayMicros;
    BlockVote vote = slot.prepare.vote();
    if (state.leader().equals(state.self())) {
      PrePrepare proposal =
          slot.proposal.orElse(
              new PrePrepare(vote.view(), slot.block, slot.prepare.signature(), List.of()));
      boolean isBlockDue = slot.copies.tryAcquire(slot.block.sizeBytes(), now);
      for (NodeId replica : state.committee().replicas()) {
        if (!replica.equals(state.self())) {
          peers.send(
              replica,
              prepares.has(replica, vote) || !isBlockDue
                  ? new Prepare(slot.prepare, proposal.signature())
                  : proposal);
        }
      }
    } else {
      slot.proposal
          .map(PrePrepare::signature)
          .or(() -> prepares.verifiedSignature(state.leader(), vote))
          .ifPresent(signature -> peers.broadcast(new Prepare(slot.prepare, signature)));
    }
    slot.commit.ifPresent(this::sendCommit);
  }

  private void sendCommitIfPrepared(Slot slot, Now now) {
    if (slot.isCertified || !isLive(slot)) {
      return;
    }
    BlockVote vote = slot.prepare.vote();
    Optional<List<ReplicaSignature>> quorum = prepares.quorumFor(vote, now);
    if (quorum.isPresent()) {
      state.recordCertificate(
          new QuorumCertificate(Phase.PREPARE, vote.view(), slot.block.header(), quorum.get()));
      slot.isCertified = true;
      state.sign(
          inCommitPhase(vote),
          signed -> {
            var commit = new Commit(signed);
            slot.commit = Optional.of(commit);
            sendCommit(commit);
          });
    }
  }

  /// Sends a commit vote to all replicas, including this one, so that it counts locally only once
  /// it is durable. Otherwise a client could see a block that a crash and a view change then undo
  /// (rule A4).
  private void sendCommit(Commit commit) {
    peers.broadcast(commit);
    peers.send(state.self(), commit);
  }

  private void applyIfCommitted(BlockVote vote, Now now) {
    BlockTree blocks = state.blocks();
    Optional<Header> header = blocks.header(vote.block());
    if (header.isEmpty() || !state.committee().governs(vote.view())) {
      return;
    }
    Optional<List<ReplicaSignature>> quorum = commits.quorumFor(vote, now);
    if (quorum.isPresent()) {
      var certificate =
          new QuorumCertificate(Phase.COMMIT, vote.view(), header.get(), quorum.get());
      List<Block> branch = blocks.branch(header.get()).orElse(List.of());
      for (int first = 0; first < branch.size(); first++) {
        state.commit(blocks.proveFirst(branch.subList(first, branch.size()), certificate));
      }
    }
  }

  private static BlockVote inCommitPhase(BlockVote vote) {
    return new BlockVote(Phase.COMMIT, vote.view(), vote.height(), vote.block());
  }
}
