package meridian.federation.agreement;

import java.util.NavigableMap;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.block.Block;
import meridian.model.NodeId;
import meridian.node.Now;

/// Validates the ordinary proposals of the current view in the order of their heights.
final class Follower {
  /// Neither a leader nor a follower extends an uncommitted branch that has reached these limits.
  static final int PIPELINE_BLOCKS_MAX = 16;

  static final long PIPELINE_BYTES_MAX = 8L * 1024 * 1024;

  /// The size limit of a block that ends a configuration. A new leader may have to send such a
  /// block together with a quorum's view changes.
  private static final long LAST_BLOCK_BYTES_MAX = 10L * 1024 * 1024;

  private static final long AHEAD_MILLIS_MAX = 1_000;

  private final ReplicaState state;
  private final ReplicatedStateMachine application;
  private final Voter voter;
  private final Pacemaker pacemaker;
  private final BlockBudget budget;
  private final NavigableMap<Long, PrePrepare> waiting = new TreeMap<>();
  private boolean holdsBudget;

  Follower(
      ReplicaState state,
      ReplicatedStateMachine application,
      Voter voter,
      Pacemaker pacemaker,
      BlockBudget budget) {
    this.budget = budget;
    this.state = state;
    this.application = application;
    this.voter = voter;
    this.pacemaker = pacemaker;
  }

  /// Whether a block's time is too far ahead of the local clock. Such a block waits, so that no
  /// leader can push the chain's time into the future.
  static boolean isEarly(Block block, Now now) {
    return block.header().time().millis() > now.wallMicros() / 1_000 + AHEAD_MILLIS_MAX;
  }

  void onProposal(NodeId from, PrePrepare proposal, Now now) {
    Block block = proposal.block();
    if (!proposal.view().equals(state.view())
        || !from.equals(state.leader())
        || block.header().opensView()
        || !voter.isInWindow(block.height())
        || !voter.acceptLeaderVote(from, proposal.vote(), now)) {
      return;
    }
    dropObsolete();
    if (!isObsolete(block)) {
      waiting.putIfAbsent(block.height(), proposal);
    }
    while (waiting.size() > 1 && waitingBytes() > PIPELINE_BYTES_MAX) {
      waiting.pollLastEntry();
    }
  }

  /// Validates and votes for the waiting proposals that are ready, in order of height.
  void advance(Now now) {
    if (waiting.isEmpty() && !holdsBudget) {
      return;
    }
    dropObsolete();
    while (!waiting.isEmpty() && isReady(waiting.firstEntry().getValue().block(), now)) {
      PrePrepare proposal = waiting.pollFirstEntry().getValue();
      Block block = proposal.block();
      if (isWellFormed(block) && application.validate(block)) {
        state.blocks().push(block);
        voter.prepare(proposal, now);
      } else {
        state.blocks().rewind();
        pacemaker.rejectLeader(now);
      }
      dropObsolete();
    }
    while (!budget.tryBufferProposals(state.committee().shard(), state.leader(), waitingBytes())) {
      waiting.pollLastEntry(); // The leader resends the dropped proposal.
    }
    holdsBudget = !waiting.isEmpty();
  }

  private long waitingBytes() {
    long bytes = 0;
    for (PrePrepare proposal : waiting.values()) {
      bytes += BlockTree.untrustedBytes(proposal.block());
    }
    return bytes;
  }

  private boolean hasBudget() {
    state.blocks().charge(budget, state.committee());
    return budget.mayValidate(state.leader());
  }

  private boolean isReady(Block block, Now now) {
    return state.isVoting()
        && state.isEstablished()
        && block.height() == state.tipHeight() + 1
        && block.height() <= state.height() + PIPELINE_BLOCKS_MAX
        && !isEarly(block, now)
        && hasBudget()
        && state.blocks().moveTo(state.votingTip())
        && state.blocks().speculativeBytes() < PIPELINE_BYTES_MAX;
  }

  private boolean isWellFormed(Block block) {
    return state.blocks().tip().isParentOf(block)
        && (!block.header().endsConfiguration() || block.sizeBytes() <= LAST_BLOCK_BYTES_MAX);
  }

  private void dropObsolete() {
    waiting.values().removeIf(proposal -> isObsolete(proposal.block()));
  }

  private boolean isObsolete(Block block) {
    return !block.header().view().equals(state.view()) || block.height() <= state.tipHeight();
  }
}
