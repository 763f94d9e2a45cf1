package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import meridian.federation.config.FederationSection;
import meridian.net.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("binds ports that other tests have reserved")
class FreePortsTest {
  /// Over this many calls, a random choice would return several ports twice.
  @Test
  void separateCallsReturnDifferentPorts() throws IOException {
    int calls = FreePorts.REMEMBERED_MAX / 2;
    Set<Integer> ports = new HashSet<>();
    for (int i = 0; i < calls; i++) {
      ports.addAll(FreePorts.take(1));
    }
    assertEquals(calls, ports.size());
  }

  @Test
  void portsOfFederationsAreNotReturnedAgain() throws IOException {
    int federations = FreePorts.REMEMBERED_MAX / 4;
    Set<Integer> ports = new HashSet<>();
    for (int i = 0; i < federations; i++) {
      int first = FederationPlan.freePorts(1);
      ports.add(first);
      ports.add(first + FederationSection.PEER_PORT_OFFSET);
      ports.addAll(FreePorts.take(2));
    }
    assertEquals(4 * federations, ports.size());
  }
}
