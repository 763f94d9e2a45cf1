package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the quick start, and compares their output with the page.
@Timeout(180)
class QuickStartPageIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void eachCommandPrintsWhatThePageShows() throws Exception {
    var page = new Page("quick-start.md");
    List<String> outputs = new ArrayList<>();
    try (var processes = new Processes(folder)) {
      var runner = new PageRunner(folder, processes);
      for (String command : page.takeRest()) {
        outputs.add(runner.output(command));
      }
    }
    assertEquals(page.blocks("text"), outputs);
    page.skip("dev --data DIR", "DevIT restarts a cluster from its directory");
    page.assertCovered();
  }
}
