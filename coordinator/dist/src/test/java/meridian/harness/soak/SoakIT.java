package meridian.harness.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The first seven minutes of `meridian soak`, as a user runs it.
@Timeout(700)
class SoakIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private String soak(int code, String... more) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("soak", "--out", "out"));
    arguments.addAll(List.of(more));
    try (Processes processes = new Processes(folder)) {
      processes.start("soak", arguments.toArray(String[]::new));
      int ended = processes.exitCode("soak", 660);
      String said = processes.said("soak");
      assertEquals(code, ended, said);
      return said;
    }
  }

  /// This is the shortest run that judges the state on disk. The pause limit of 30 s detects a
  /// shard without a leader, but tolerates a slow machine.
  @Test
  @Tag("extended")
  void aDeadNodeAFullDiskAndFrozenClientsLetNothingGrowAndNoWriteWait() throws Exception {
    soak(0, "--minutes", "7", "--warm-up", "180", "--freeze-every", "60", "--pause-max", "30");
  }

  @Test
  void whatMakesNoSenseIsRefused() throws Exception {
    assertTrue(soak(64, "--faults", "dead,fire").contains("unknown value fire"));
    assertTrue(soak(64, "--minutes", "1", "--warm-up", "60").contains("--warm-up"));
    assertTrue(soak(64, "--format", "png").contains("--format"));
  }
}
