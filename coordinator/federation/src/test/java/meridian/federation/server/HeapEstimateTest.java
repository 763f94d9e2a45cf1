package meridian.federation.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import meridian.net.HostPort;
import org.junit.jupiter.api.Test;

class HeapEstimateTest {
  @Test
  void theSuggestedHeapSufficesUntilMembersOrShardsAreAdded() {
    var estimate = new HeapEstimate(1, 4);
    assertTrue(estimate.warning(512L << 20).orElseThrow().endsWith("at least 1024m"));
    assertEquals(Optional.empty(), estimate.warning(1024L << 20));
    assertTrue(new HeapEstimate(2, 4).warning(1024L << 20).isPresent());
    assertTrue(new HeapEstimate(1, 64).warning(1024L << 20).isPresent());
  }

  @Test
  void onlyAClearlySmallerHeapIsRefused() {
    assertTrue(refusal(2, "0.0.0.0", 895).orElseThrow().endsWith("at least 1024m"));
    assertEquals(Optional.empty(), refusal(2, "0.0.0.0", 896));
    assertEquals(Optional.empty(), refusal(1, "0.0.0.0", 256));
    assertEquals(Optional.empty(), refusal(2, "127.0.0.1", 256));
  }

  private static Optional<String> refusal(int rules, String host, long heapMib) {
    return new HeapEstimate(1, 4).refusal(rules, new HostPort(host, 1), heapMib << 20);
  }
}
