package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.entry.Approval;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rules D10 and D12: a server restarts at a new address before any peer has applied that change.
/// All servers are honest, and only server 4 stays down.
@Tag("slow")
class UnannouncedMoveTest {
  private final FederationOperator operator = new FederationOperator(4);
  private final SimulatedFederation federation = operator.federation();

  @Test
  void peersLearnOfAMoveFromTheServerThatMoved() {
    operator.stop(4);
    operator.awaitHealth();
    List<Hash> last = new ArrayList<>();
    federation.drop(
        (to, message) -> {
          if (message instanceof ReplicaMessage.Consensus(_, AgreementMessage.PrePrepare next)
              && next.block().header().endsConfiguration()) {
            last.add(next.block().header().hash());
          }
          return to.number() != 2 && !last.isEmpty() && revealsCommit(message);
        });
    operator.approve(withMoved(Set.of(2)));
    federation.run(100);
    operator.stop(2);
    operator.updateClusterFile(2);
    operator.start(2);
    federation.drop((_, _) -> false);
    operator.assertServes(1);
  }

  @Test
  void anAbsenteeLearnsOfAMoveFromTheServersThatMoved() {
    operator.stop(3);
    operator.approve(withMoved(Set.of(1, 2)));
    for (int server : List.of(1, 2)) {
      operator.stop(server);
      operator.updateClusterFile(server);
      operator.start(server);
    }
    operator.awaitHealth();
    operator.stop(4);
    operator.start(3);
    operator.assertServes(3);
  }

  @Test
  void aServerMayMoveBeforeTheLastApproval() {
    List<Member> members = withMoved(Set.of(2));
    Configuration next = operator.configuration().successor(members);
    approve(next, 4);
    assertEquals(List.of(), federation.node(1).otherAddresses());
    approve(next, 2);
    List.of(1, 2, 4).forEach(operator::stop);
    federation.setSeed(new NodeId(2), next);
    List.of(1, 2).forEach(operator::start);
    operator.assertServes(2);
    operator.approve(members);
    operator.assertServes(1);
  }

  private void approve(Configuration next, int member) {
    federation.submit(
        member,
        List.of(
            Approval.sign(
                federation.node(member).identity().domain(),
                next,
                member,
                federation.now(),
                TestFederation.memberSigner(member))));
    federation.run(200);
  }

  private List<Member> withMoved(Set<Integer> numbers) {
    return operator.configuration().members().stream()
        .map(one -> numbers.contains(one.number()) ? operator.moved(one) : one)
        .toList();
  }

  private static boolean revealsCommit(Message message) {
    return MembershipSchedules.isOffer(message)
        || (message instanceof ReplicaMessage.Consensus(_, AgreementMessage inner)
            && (inner instanceof AgreementMessage.Commit
                || inner instanceof AgreementMessage.ChainReply
                || inner instanceof AgreementMessage.ViewChange
                || inner instanceof AgreementMessage.Status))
        || message instanceof ReplicaMessage.Submit;
  }
}
