package meridian.federation.agreement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.Header;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.membership.Committee;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;

/// Opens a view: the leader derives the new-view block from a quorum's view changes, and every
/// follower derives it again (rule V2).
final class ViewChanger {
  private final ReplicaState state;
  private final ReplicatedStateMachine application;
  private final PeerMessenger peers;
  private final Voter voter;
  private final Pacemaker pacemaker;
  private final BlockSynchronizer catchUp;

  /// Each replica's latest valid view change for a view that this replica leads.
  private final Map<NodeId, ViewChange> received = new TreeMap<>();

  /// A new-view proposal with valid view changes that is waiting for missing blocks or for the
  /// local clock. Only its block's header is kept, since this replica derives the contents.
  private Optional<PrePrepare> waiting = Optional.empty();

  private Optional<View> announced = Optional.empty();
  private long announcedAtMicros;

  ViewChanger(
      ReplicaState state,
      ReplicatedStateMachine application,
      PeerMessenger peers,
      Voter voter,
      Pacemaker pacemaker,
      BlockSynchronizer catchUp) {
    this.state = state;
    this.application = application;
    this.peers = peers;
    this.voter = voter;
    this.pacemaker = pacemaker;
    this.catchUp = catchUp;
  }

  void onViewChange(NodeId from, ViewChange change, Now now) {
    ViewChange old = received.get(from);
    if (!isUnopened(change.view())
        || !state.committee().leader(change.view()).equals(state.self())
        || (old != null && !change.view().isAfter(old.view()))) {
      return;
    }
    if (change.signature().server().equals(from) && isValid(List.of(change), change.view())) {
      received.put(from, change);
    } else {
      peers.penalize(from, now);
    }
  }

  void onNewView(NodeId from, PrePrepare proposal, Now now) {
    View view = proposal.view();
    if (!state.committee().governs(view) || !from.equals(state.committee().leader(view))) {
      return;
    }
    if (isUnopened(view) && waiting.filter(other -> other.view().equals(view)).isEmpty()) {
      List<ViewChange> changes = proposal.viewChanges();
      long signers = changes.stream().map(change -> change.signature().server()).distinct().count();
      if (signers < state.committee().quorum()
          || signers != changes.size()
          || !isValid(changes, view)) {
        peers.penalize(from, now);
        return;
      }
      state.enter(view);
      if (voter.acceptLeaderVote(from, proposal.vote(), now)) {
        waiting =
            Optional.of(
                withBlock(
                    proposal, new Block(proposal.block().header(), List.of(), Optional.empty())));
      }
    } else if (view.equals(state.view())) {
      voter.acceptLeaderVote(from, proposal.vote(), now);
    }
  }

  void advance(Now now) {
    received.values().removeIf(change -> !isUnopened(change.view()));
    waiting = waiting.filter(proposal -> isUnopened(proposal.view()));
    if (!state.awaitsNewView() || !state.isVoting()) {
      return;
    }
    announce(now);
    if (state.leader().equals(state.self())) {
      propose(now);
    } else {
      waiting.ifPresent(proposal -> follow(proposal, now));
    }
  }

  private boolean isUnopened(View view) {
    return state.committee().governs(view)
        && (view.equals(state.view()) ? state.awaitsNewView() : view.isAfter(state.view()));
  }

  /// Whether the view-change messages justify `view`. Only the highest certificate is verified,
  /// since the others have no effect.
  private boolean isValid(List<ViewChange> changes, View view) {
    Committee committee = state.committee();
    int bytesMax = ViewChange.attachmentBytesMax(committee);
    return changes.stream()
            .allMatch(
                change ->
                    change.view().equals(view)
                        && change.attachment().size() <= bytesMax
                        && change.isSigned(committee))
        && highest(changes)
            .map(base -> view.isAfter(base.view()) && base.isValid(committee))
            .orElse(true);
  }

  private static Optional<QuorumCertificate> highest(List<ViewChange> changes) {
    return changes.stream()
        .flatMap(change -> change.highest().stream())
        .reduce((best, next) -> next.outranks(best) ? next : best);
  }

  private void announce(Now now) {
    if (announced.equals(Optional.of(state.view()))
        && now.monotonicMicros() - announcedAtMicros < Voter.RESEND_MICROS) {
      return;
    }
    announced = Optional.of(state.view());
    announcedAtMicros = now.monotonicMicros();
    if (state.leader().equals(state.self())) {
      received.put(state.self(), state.viewChange());
    } else {
      peers.send(state.leader(), state.viewChange());
    }
  }

  private void propose(Now now) {
    int quorum = state.committee().quorum();
    List<ViewChange> changes =
        received.values().stream()
            .filter(change -> change.view().equals(state.view()))
            .limit(quorum)
            .toList();
    if (changes.size() == quorum && moveToBase(changes, now)) {
      Block block = derive(changes, Proposer.timeAfter(state.blocks().tip().header(), now));
      pushIfNew(block);
      voter.propose(block, changes, now);
    }
  }

  private void follow(PrePrepare proposal, Now now) {
    Block block = proposal.block();
    if (Follower.isEarly(block, now) || !moveToBase(proposal.viewChanges(), now)) {
      return;
    }
    waiting = Optional.empty();
    Timestamp time = Timestamp.max(block.header().time(), state.blocks().tip().header().time());
    Block derived = derive(proposal.viewChanges(), time);
    if (derived.header().equals(block.header())) {
      pushIfNew(derived);
      voter.prepare(withBlock(proposal, derived), now);
    } else {
      state.blocks().rewind();
      pacemaker.rejectLeader(now);
    }
  }

  /// Makes the block of the highest certificate the tip, or fetches the blocks that are missing for
  /// that. Without a certificate, the base is the block that started the configuration.
  private boolean moveToBase(List<ViewChange> changes, Now now) {
    BlockTree blocks = state.blocks();
    Optional<Header> base =
        highest(changes)
            .map(QuorumCertificate::header)
            .or(() -> Optional.of(blocks.applied().header()).filter(Header::endsConfiguration));
    base.flatMap(blocks::missing).ifPresent(hash -> catchUp.fetch(hash, now));
    return base.isPresent() && blocks.moveTo(base.get());
  }

  private Block derive(List<ViewChange> changes, Timestamp time) {
    ChainHead base = state.blocks().tip();
    if (base.height() > state.height() && base.header().endsConfiguration()) {
      // The uncommitted base block ends the configuration, so only the next configuration may
      // extend it. Propose the base block again instead of a child (rule D1).
      return state.blocks().find(base.header().hash()).orElseThrow();
    }
    View certifiedIn =
        highest(changes).map(QuorumCertificate::view).orElse(View.first(base.configuration()));
    List<Value> attachments = changes.stream().map(ViewChange::attachment).toList();
    return base.child(
        state.view(),
        true,
        time,
        application.openView(base.header(), time, certifiedIn, attachments));
  }

  private void pushIfNew(Block block) {
    if (block.header().view().equals(state.view())) {
      state.blocks().push(block);
    }
    // A view change cannot wait for the memory budget, so large speculative results are discarded
    // and recomputed at commit.
    if (state.blocks().speculativeBytes() > ShardMemoryUsage.RESERVED_BYTES) {
      state.blocks().rewind();
    }
  }

  private static PrePrepare withBlock(PrePrepare proposal, Block block) {
    return new PrePrepare(proposal.view(), block, proposal.signature(), proposal.viewChanges());
  }
}
