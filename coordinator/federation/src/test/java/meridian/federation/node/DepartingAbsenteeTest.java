package meridian.federation.node;

import static meridian.federation.node.MembershipSchedules.isForS1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.federation.membership.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D10: a shard needs a departing member that has missed changes. At most f others fail.
@Tag("slow")
class DepartingAbsenteeTest {
  @Test
  void aServerMissesKeyChangesAndItsReplacement() {
    var operator = new FederationOperator(7, 2, false);
    operator.stop(2);
    List.of(101, 103, 105, 106).forEach(operator::replaceDisk);
    operator.stop(7);
    operator.federation().drop((to, message) -> to.number() % 100 == 4 && isForS1(message));
    operator.beginReplacing(2);
    operator.federation().run(1_000);
    operator.stop(4);
    operator.start(2);
    operator.assertServes(1);
  }

  @Test
  void aServerMissesTheProposalThatRemovesItAndMovesAPeer() {
    var operator = new FederationOperator(5, 2, false);
    operator.federation().drop((to, message) -> to.number() % 100 == 4 && isForS1(message));
    operator.stop(2);
    operator.approve(
        operator.without(2).stream()
            .map(member -> member.number() == 1 ? operator.moved(member) : member)
            .toList());
    operator.federation().run(1_000);
    operator.stop(1);
    operator.updateClusterFile(1);
    operator.start(1);
    operator.federation().run(10_000);
    operator.stop(4);
    operator.start(2);
    operator.assertServes(1);
  }

  @Test
  void serversReportTroubleWhileAShardNeedsTheDepartingMember() {
    var operator = new FederationOperator(5);
    SimulatedFederation federation = operator.federation();
    operator.stop(2); // It leads shard 1.
    operator.approve(operator.without(5));
    federation.run(500);
    assertTrue(
        federation.trouble(federation.node(1)).orElseThrow().startsWith("s1 has not switched"));
    operator.awaitHealth();
    operator.stop(5);
    operator.assertServes(1);
  }

  @Test
  void aCheckedFileMayListAllServersOfTheDepartingMember() {
    var operator = new FederationOperator(5, 2, false);
    SimulatedFederation federation = operator.federation();
    Configuration withOwnLines = federation.node(2).configuration();
    operator.approve(operator.without(2));
    federation.run(500);
    assertEquals(1, federation.node(2).configuration().number());
    federation.restartChecked(2, withOwnLines);
    federation.run(100);
    assertEquals(TrustPeriod.Standing.CURRENT, federation.node(2).standing());
  }
}
