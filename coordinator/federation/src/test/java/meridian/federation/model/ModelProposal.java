package meridian.federation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.model.ModelEntry.Receipt;

/// A block in a view, with its votes.
final class ModelProposal {
  record Certificate(ModelProposal proposal, boolean isCommit, int signers) {
    ModelBlock block() {
      return proposal.block;
    }

    int view() {
      return proposal.view;
    }

    boolean outranks(Certificate other) {
      return proposal.rank() > other.proposal.rank();
    }

    /// Rule A2.
    boolean isValid() {
      ModelWorld world = block().shard.world;
      return world.count(signers, view())
          >= world.quorumUnless(isCommit ? Flaw.A2_FEW_COMMITS : Flaw.A2_FEW_PREPARES);
    }

    /// Returns the vote on an id that this certificate proves (rule Z1).
    Optional<Receipt> vote(int id) {
      return isValid() && (isCommit || block().shard.world.has(Flaw.Z1_PREPARES_ARE_PROOF))
          ? Optional.ofNullable(block().state.votes.get(id))
          : Optional.empty();
    }
  }

  final int view;
  final ModelBlock block;

  /// Empty unless this is the first proposal of its view.
  final List<ModelViewChange> viewChanges;

  /// The signers that each replica has heard from.
  final int[] preparesAt = new int[ModelReplica.COUNT_MAX];

  final int[] commitsAt = new int[ModelReplica.COUNT_MAX];
  int preparedBy;
  int committedBy;

  ModelProposal(int view, ModelBlock block, List<ModelViewChange> viewChanges) {
    this.view = view;
    this.block = block;
    this.viewChanges = viewChanges;
    block.shard.proposals.add(this);
  }

  long rank() {
    return ((long) view << Integer.SIZE) | block.height;
  }

  boolean opensView() {
    return !viewChanges.isEmpty();
  }

  boolean isValid() {
    return block.isValid
        && (opensView() ? followsFromViewChanges() : !block.parent.endsConfigurationOf(view));
  }

  /// Rules V2 and Y4.
  private boolean followsFromViewChanges() {
    ModelWorld world = block.shard.world;
    int signers = 0;
    for (ModelViewChange change : viewChanges) {
      if (change.view() != view || !change.isValid(world)) {
        return false;
      }
      signers |= 1 << change.signer();
    }
    if (world.count(signers, view) < world.quorumUnless(Flaw.V2_FEW_VIEW_CHANGES)) {
      return false;
    }
    ModelBlock base = ModelViewChange.base(viewChanges, world).block();
    if (base.endsConfigurationOf(view)) {
      return block == base;
    }
    if (block.parent != base) {
      return world.has(Flaw.V2_BASE_UNCHECKED);
    }
    List<ModelRequest> adopted = new ArrayList<>();
    for (ModelEntry entry : block.entries) {
      if (!(entry instanceof ModelEntry.Vote vote)) {
        return false;
      }
      adopted.add(vote.request());
    }
    return adopted.equals(ModelViewChange.adopted(viewChanges, world))
        || world.has(Flaw.Y4_ADOPTION_UNCHECKED);
  }
}
