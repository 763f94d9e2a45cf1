package meridian.federation.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.RoundPath;
import meridian.federation.membership.Statement;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;

/// Ends the turns of a server's replicas, and signs what they have to say with one signature (rule
/// A7). A [RoundPacer] decides when.
public final class SigningRounds {
  private final NodeId self;
  private final Signer signer;
  private final Collection<FederatedReplica> replicas;
  private final RandomGenerator salts;
  private final RoundPacer pacer;

  /// @param salts must be unpredictable to other members
  public SigningRounds(
      NodeId self, Signer signer, Collection<FederatedReplica> replicas, RandomGenerator salts) {
    this.self = self;
    this.signer = signer;
    this.replicas = replicas;
    this.salts = salts;
    this.pacer = new RoundPacer(self, replicas);
  }

  public RoundPacer pacer() {
    return pacer;
  }

  /// Runs `endTurn` for each replica, and then signs the statements that are due.
  ///
  /// @return whether nothing was signed because statements wait for a later round
  public boolean endTurn(Consumer<FederatedReplica> endTurn, Now now, Effects out) {
    RoundPlan plan = pacer.plan(now);
    for (FederatedReplica replica : replicas) {
      replica.signing().follow(plan);
      endTurn.accept(replica);
    }
    boolean hasSigned = false;
    // A replica's own prepare vote can complete a certificate, and so call for a commit vote.
    while (isWaiting() && sign(plan, now, out)) {
      hasSigned = true;
      pacer.signed(now);
      plan = pacer.plan(now);
    }
    return !hasSigned && isWaiting();
  }

  private boolean isWaiting() {
    for (FederatedReplica replica : replicas) {
      if (!replica.signing().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private boolean sign(RoundPlan plan, Now now, Effects out) {
    record Due(FederatedReplica replica, SigningQueue.Item item) {}
    List<Due> due = new ArrayList<>();
    for (FederatedReplica replica : replicas) {
      replica.signing().takeDue(plan).forEach(item -> due.add(new Due(replica, item)));
    }
    for (int first = 0; first < due.size(); first += RoundPath.STATEMENTS_MAX) {
      List<Due> round = due.subList(first, Math.min(due.size(), first + RoundPath.STATEMENTS_MAX));
      List<Statement> statements = round.stream().map(one -> one.item.statement()).toList();
      Iterator<ReplicaSignature> signatures =
          ReplicaSignature.signTogether(statements, self, signer, salts).iterator();
      for (Due one : round) {
        ReplicaSignature signature = signatures.next();
        one.replica.step(now, out, () -> one.item.whenSigned().accept(signature));
      }
    }
    return !due.isEmpty();
  }
}
