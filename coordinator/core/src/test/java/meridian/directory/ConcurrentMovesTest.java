package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.model.NodeId;
import org.junit.jupiter.api.Test;

/// Rule N31.
class ConcurrentMovesTest {
  private final ReplicaMover mover = new ReplicaMover(ReplicaMover.Limits.DEFAULT);

  private static ClusterMap draining(int servers) {
    return Maps.in(ClusterMap.State.DRAINING, 2, Maps.ofShards(servers, 20, 8));
  }

  private List<NodeId> targets(ClusterMap map) {
    return mover.next(map, _ -> true, ClusterMeasurements.NONE, 0).stream()
        .map(action -> action.order().members().get(1))
        .toList();
  }

  @Test
  void aServerReceivesTwoCopiesAtOnce() {
    assertEquals(Maps.nodes(4, 4), targets(draining(4)));
    assertEquals(Maps.nodes(4, 4), targets(draining(4)));
    assertEquals(
        Maps.nodes(4, 4), targets(draining(4).with(Maps.S1, Maps.configuration(1, 1, 4, 3))));
  }

  @Test
  void aServerSendsFourCopiesAtOnceToDifferentTargets() {
    assertEquals(Maps.nodes(4, 5, 6, 7), targets(draining(9)));
  }
}
