package meridian.server.federation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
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
    var estimate = new HeapEstimate(1, 4);
    assertTrue(estimate.refusal(895L << 20).orElseThrow().endsWith("at least 1024m"));
    assertEquals(Optional.empty(), estimate.refusal(896L << 20));
  }
}
