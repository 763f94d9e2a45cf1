package meridian.federation.model;

import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import meridian.federation.model.ModelEntry.Receipt;

/// The equal tentative votes, or fast votes, on a request in one view.
final class ModelTally {
  final ModelRequest request;
  final int view;

  /// Empty for tentative votes.
  final Optional<Receipt> receipt;

  /// The signers that each replica has heard from.
  final int[] received = new int[ModelReplica.COUNT_MAX];

  int signers;

  private ModelTally(ModelRequest request, int view, Optional<Receipt> receipt) {
    this.request = request;
    this.view = view;
    this.receipt = receipt;
  }

  static ModelTally of(ModelRequest request, int view, Optional<Receipt> receipt) {
    List<ModelTally> all = receipt.isEmpty() ? request.tentatives : request.fastVotes;
    for (ModelTally tally : all) {
      if (tally.view == view && tally.receipt.equals(receipt)) {
        return tally;
      }
    }
    all.add(new ModelTally(request, view, receipt));
    return all.getLast();
  }

  /// Rule Y3.
  boolean isFastQuorum(ToIntFunction<ModelTally> votersOf) {
    ModelWorld world = request.shard.world;
    int voters = votersOf.applyAsInt(this);
    for (ModelTally other : request.fastVotes) {
      if (other.view == view
          ? world.has(Flaw.Y3_ANY_RECEIPT)
          : (world.has(Flaw.Y3_ANY_VIEW) && other.receipt.equals(receipt))) {
        voters |= votersOf.applyAsInt(other);
      }
    }
    return world.count(voters, view) >= world.quorumUnless(Flaw.Y3_FEW_FAST_VOTES);
  }
}
