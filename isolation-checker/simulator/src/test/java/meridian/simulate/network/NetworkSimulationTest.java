package meridian.simulate.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.simulate.kernel.NetworkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each run checks the bounds of its fault.
@Tag("slow")
class NetworkSimulationTest {
  @Test
  void clientsLeaveAServerThatIsCutOffAndReturn() {
    run(NetworkFault.CUT_OFF);
  }

  @Test
  void clientsLeaveABlackHole() {
    run(NetworkFault.BLACK_HOLE);
  }

  @Test
  void aOneWayPartitionCutsAServerOff() {
    run(NetworkFault.ONE_WAY);
  }

  @Test
  void forgottenConnectionsAreReplacedAndNoLeaseIsLost() {
    run(NetworkFault.FORGOTTEN);
  }

  @Test
  void leadersMoveOnceInAPartialPartition() {
    run(NetworkFault.PARTIAL);
  }

  @Test
  void leadersMoveToWhereAStandaloneCoordinatorReachesThem() {
    run(NetworkFault.COORDINATOR);
  }

  @Test
  void clientsCommitWhileALinkDropsLargePackets() {
    run(NetworkFault.LARGE_PACKETS);
  }

  @Test
  void packetLossCutsNoServerOff() {
    run(NetworkFault.LOSS);
  }

  private static void run(NetworkFault fault) {
    long seed = List.of(NetworkFault.values()).indexOf(fault);
    assertEquals(fault, NetworkSimulation.faultOf(seed));
    NetworkSimulation.run(seed, Optional.empty());
  }
}
