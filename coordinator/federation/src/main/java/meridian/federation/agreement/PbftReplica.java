package meridian.federation.agreement;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.BlockReply;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.FetchBlock;
import meridian.federation.agreement.AgreementMessage.FetchChain;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SigningDomain;
import meridian.federation.membership.View;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.node.Now;

/// Practical Byzantine Fault Tolerance (Castro and Liskov) over a chain of blocks. This class
/// assembles the parts of a replica and dispatches its inputs.
public final class PbftReplica implements Agreement {
  private final ReplicaState state;
  private final PeerMessenger peers;
  private final Voter voter;
  private final BlockSynchronizer catchUp;
  private final Pacemaker pacemaker;
  private final Follower follower;
  private final Proposer proposer;
  private final ViewChanger viewChanger;
  private final BlockBudget budget;

  /// Creates a replica whose application has applied the chain up to `applied`.
  public PbftReplica(
      SigningDomain domain,
      NodeId self,
      Signer signer,
      ChainHead applied,
      ReplicatedStateMachine application,
      AgreementHost host,
      BlockBudget budget) {
    this.budget = budget;
    state = new ReplicaState(domain, self, signer, applied, application, host);
    peers = new PeerMessenger(state, host);
    voter = new Voter(state, peers);
    catchUp = new BlockSynchronizer(state, peers, host);
    pacemaker = new Pacemaker(state, application, peers, catchUp);
    follower = new Follower(state, application, voter, pacemaker, budget);
    proposer = new Proposer(state, application, voter, budget);
    viewChanger = new ViewChanger(state, application, peers, voter, pacemaker, catchUp);
  }

  @Override
  public boolean start(Stream<AgreementRecord> records, Now now) {
    if (!state.recover(records)) {
      return false;
    }
    pacemaker.restartTimers(now);
    voter.resume(now);
    return true;
  }

  @Override
  public void receive(NodeId from, AgreementMessage message, Now now) {
    if (peers.isPenalized(from, now)) {
      return;
    }
    if (!state.committee().contains(from)) {
      catchUp.fromNewcomer(from, message, now);
      return;
    }
    switch (message) {
      case PrePrepare proposal when proposal.viewChanges().isEmpty() ->
          follower.onProposal(from, proposal, now);
      case PrePrepare proposal -> viewChanger.onNewView(from, proposal, now);
      case Prepare prepare -> voter.onPrepare(from, prepare, now);
      case Commit(SignedVote vote) -> voter.onCommit(from, vote, now);
      case Status(View requested, long height) -> {
        catchUp.onStatus(from, height, now);
        pacemaker.onStatus(from, requested, now);
      }
      case ViewChange change -> viewChanger.onViewChange(from, change, now);
      case FetchChain(long height) -> catchUp.serveChain(from, height, now);
      case ChainReply(List<CommittedBlock> blocks) -> catchUp.onChain(from, blocks, now);
      case FetchBlock(Hash hash) -> catchUp.serveBlock(from, hash, now);
      case BlockReply(Block block) -> catchUp.onBlock(block);
      case Accusation(Evidence evidence) -> peers.handleEvidence(from, evidence, now);
    }
    viewChanger.advance(now);
    follower.advance(now);
    state.blocks().charge(budget, state.committee());
  }

  @Override
  public void tick(Now now) {
    pacemaker.tick(now);
    viewChanger.advance(now);
    follower.advance(now);
    proposer.tick(now);
    voter.tick(now);
    catchUp(now);
    state.blocks().charge(budget, state.committee());
  }

  @Override
  public void catchUp(Now now) {
    catchUp.tick(now);
  }

  @Override
  public void requestViewChange(Now now) {
    pacemaker.requestNextView(now);
  }

  @Override
  public void learn(Configuration newest) {
    catchUp.learn(newest);
  }

  @Override
  public View view() {
    return state.view();
  }

  @Override
  public Committee committee() {
    return state.committee();
  }

  @Override
  public ChainHead applied() {
    return state.blocks().applied();
  }

  @Override
  public List<Block> prepared() {
    return state.lastPrepared().flatMap(state.blocks()::branch).orElse(List.of());
  }

  @Override
  public long certifiedHeight() {
    return state.certifiedHeight();
  }

  @Override
  public long peerHeight() {
    return catchUp.peerHeight();
  }

  @Override
  public boolean isVoting() {
    return state.isVoting();
  }

  @Override
  public boolean hasLostLog() {
    return state.hasLostLog();
  }
}
