package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Clusters that other commands start for themselves.
class DevStarterTest {
  /// The launcher has one run for some seconds after a build, when people start their own: whoever
  /// connects to the usual port would write into what is about to go.
  @Test
  void aClusterForACommandAloneLeavesTheUsualPortsToPeople() {
    try (var cluster = new DevStarter().start(Optional.empty(), false, true)) {
      assertFalse(cluster.endpoints().contains(":7101"), cluster::endpoints);
    }
  }
}
