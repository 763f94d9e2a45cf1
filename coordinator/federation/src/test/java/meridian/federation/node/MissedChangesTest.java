package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D10: the quorum needs a server that has missed changes of the configuration.
@Tag("slow")
class MissedChangesTest {
  @Test
  void aServerCatchesUpFromPeersThatAllHaveNewKeys() {
    var operator = new FederationOperator(7);
    operator.stop(3);
    List.of(2, 5, 6, 7).forEach(operator::replaceDisk);
    operator.assertServes(2);
    List.of(1, 4).forEach(operator::stop);
    operator.start(3);
    operator.assertServes(3);
    operator.federation().run(100);
    assertEquals(Optional.empty(), operator.federation().node(3).lookup());
  }

  @Test
  void aServerFindsMovedPeersThroughItsClusterFile() {
    var operator = new FederationOperator(4);
    operator.stop(3);
    List.of(1, 2).forEach(operator::move);
    takeOverFromFourth(operator);
  }

  @Test
  void aServerCatchesUpFromMembersThatJoinedInItsAbsence() {
    var operator = new FederationOperator(4);
    operator.stop(3);
    List.of(1, 2).forEach(operator::replace);
    takeOverFromFourth(operator);
  }

  @Test
  void aServerThatStillHasItsOldAddressReportsTheNewOne() {
    var operator = new FederationOperator(4);
    SimulatedFederation federation = operator.federation();
    operator.approve(operator.configuration().members().stream().map(operator::moved).toList());
    operator.assertServes(1);
    String trouble =
        ServerHealth.misplacement(federation.node(1).identity(), operator.configuration())
            .orElseThrow();
    assertTrue(trouble.contains("configuration 1 has this server on host0"), trouble);

    for (int server : operator.members()) {
      operator.stop(server);
      operator.updateClusterFile(server);
      operator.start(server);
    }
    operator.assertServes(1);
  }

  private static void takeOverFromFourth(FederationOperator operator) {
    operator.assertServes(4);
    operator.stop(4);
    operator.updateClusterFile(3);
    operator.start(3);
    operator.assertServes(3);
  }

  /// The configuration that admits the newcomer has no current key or address of a running peer.
  @Test
  void aLateNewcomerGetsBeyondTheConfigurationThatAdmitsIt() {
    var operator = new FederationOperator(6);
    int newcomer = operator.admit();
    List.of(1, 2).forEach(operator::replaceDisk);
    List.of(3, 4).forEach(operator::move);
    List.of(5, 6).forEach(operator::stop);
    operator.updateClusterFile(newcomer);
    operator.start(newcomer);
    operator.assertServes(newcomer);
  }
}
