package meridian.federation.model;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.federation.model.ModelProposal.Certificate;

/// What a replica tells the leader of a new view.
record ModelViewChange(int signer, int view, Certificate highest, List<FastVote> fastVotes)
    implements ModelMessage {
  record FastVote(ModelRequest request, int view, int tentativeSigners) {
    boolean hasQuorum(ModelWorld world) {
      return world.count(tentativeSigners, view) >= world.shape.quorum()
          || world.has(Flaw.Y2_NO_TENTATIVES);
    }
  }

  boolean isValid(ModelWorld world) {
    return highest.isValid() || world.has(Flaw.V2_CERTIFICATE_UNCHECKED);
  }

  /// Rule V2.
  static Certificate base(List<ModelViewChange> changes, ModelWorld world) {
    Certificate best = changes.getFirst().highest;
    for (ModelViewChange change : changes) {
      if (world.has(Flaw.V2_LONGEST_CERTIFICATE)
          ? change.highest.block().height > best.block().height
          : change.highest.outranks(best)) {
        best = change.highest;
      }
    }
    return best;
  }

  /// Rule Y4.
  static List<ModelRequest> adopted(List<ModelViewChange> changes, ModelWorld world) {
    if (world.has(Flaw.Y4_NO_ADOPTION)) {
      return List.of();
    }
    Certificate base = base(changes, world);
    ModelState state = base.block().state;
    Set<Integer> ids = new HashSet<>();
    return changes.stream()
        .flatMap(change -> change.fastVotes.stream())
        .filter(
            vote ->
                (vote.view == base.view() || world.has(Flaw.Y4_ADOPTS_STALE))
                    && vote.hasQuorum(world))
        .map(FastVote::request)
        .sorted(Comparator.comparingInt(request -> request.order))
        .filter(request -> !state.isTooOld(request) || world.has(Flaw.Y4_ADOPTS_FORGOTTEN))
        .filter(request -> !state.knows(request.id()) && ids.add(request.id()))
        .toList();
  }
}
