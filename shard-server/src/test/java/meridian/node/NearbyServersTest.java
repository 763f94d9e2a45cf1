package meridian.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.model.NodeId;
import org.junit.jupiter.api.Test;

class NearbyServersTest {
  private static final NodeId SAME_REGION = new NodeId(1);
  private static final NodeId DISTANT_REGION = new NodeId(2);
  private static final NodeId UNKNOWN_REGION = new NodeId(3);

  private final NearbyServers nearby =
      new NearbyServers(2_000, Map.of(SAME_REGION, 1_000L, DISTANT_REGION, 80_000L));

  @Test
  void regionsAndMeasurementsMustAgreeAndQueuesAreTolerated() {
    assertEquals(Set.of(), after(50_000));
    assertEquals(Set.of(SAME_REGION), after(8_000));
    assertEquals(Set.of(SAME_REGION, UNKNOWN_REGION), after(500));
    assertEquals(Set.of(SAME_REGION, UNKNOWN_REGION), after(8_000));
    assertEquals(Set.of(SAME_REGION), after(50_000));
  }

  private Set<NodeId> after(long roundTripMicros) {
    for (int i = 0; i < NearbyServers.SLOW_ANSWERS_MAX; i++) {
      List.of(SAME_REGION, DISTANT_REGION, UNKNOWN_REGION)
          .forEach(node -> nearby.measured(node, roundTripMicros));
    }
    return nearby.all();
  }
}
