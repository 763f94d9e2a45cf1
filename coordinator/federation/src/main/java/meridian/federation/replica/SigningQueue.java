package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Statement;
import meridian.ledger.format.Signer;
import meridian.model.Loops;
import meridian.model.NodeId;

/// The statements of one replica that wait for their server's next [SigningRounds] signature.
final class SigningQueue {
  record Item(Statement statement, boolean isCommitVote, Consumer<ReplicaSignature> whenSigned) {}

  private final NodeId self;
  private final Signer signer;
  private final List<Item> items = new ArrayList<>();

  /// Empty until the replica takes part in rounds.
  private Optional<RoundPlan> plan = Optional.empty();

  SigningQueue(NodeId self, Signer signer) {
    this.self = self;
    this.signer = signer;
  }

  void follow(RoundPlan next) {
    plan = Optional.of(next);
  }

  RoundPlan plan(Committee committee) {
    return usesRounds(committee) ? plan.orElseThrow() : RoundPlan.UNPACED;
  }

  private boolean usesRounds(Committee committee) {
    return plan.isPresent() && committee.configuration().sharesSignatures();
  }

  /// Queues a statement, or signs it at once if it cannot share a signature.
  void add(Item item) {
    if (usesRounds(item.statement.committee())) {
      items.add(item);
    } else {
      item.whenSigned.accept(item.statement.signAlone(self, signer));
    }
  }

  boolean isEmpty() {
    return items.isEmpty();
  }

  boolean hasDue(RoundPlan round) {
    return Loops.any(items, item -> isDue(item, round));
  }

  List<Item> takeDue(RoundPlan round) {
    if (items.isEmpty()) {
      return List.of();
    }
    List<Item> due = items.stream().filter(item -> isDue(item, round)).toList();
    items.removeIf(item -> isDue(item, round));
    return due;
  }

  private static boolean isDue(Item item, RoundPlan round) {
    return item.isCommitVote ? round.signsCommits() : round.signsVotes();
  }

  void clear() {
    items.clear();
  }
}
