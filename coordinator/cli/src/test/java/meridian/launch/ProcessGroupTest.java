package meridian.launch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessGroupTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir private Path folder;

  @Test
  void closingKillsEveryProcessEvenIfItsNameWasReused() throws IOException {
    List<ChildProcess> children = new ArrayList<>();
    try (var group = new ProcessGroup(folder)) {
      children.add(group.start("a", new ProcessBuilder("cat")));
      children.add(group.start("a", new ProcessBuilder("cat")));
      assertTrue(children.stream().allMatch(ChildProcess::isAlive));
    }
    assertFalse(children.stream().anyMatch(ChildProcess::isAlive));
  }

  @Test
  void closingKillsTheProcessesThatAChildHasStarted() throws Exception {
    ProcessHandle grandchild;
    try (var group = new ProcessGroup(folder)) {
      ChildProcess child =
          group.start("a", new ProcessBuilder("sh"), "-c", "sleep 600 & echo started; wait");
      child.awaitOutput("started", LIMIT);
      grandchild = child.process().children().findFirst().orElseThrow();
    }
    // An orphan stays listed until it is reaped, but loses its command at once.
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (grandchild.info().command().isPresent() && System.nanoTime() < deadline) {
      Thread.sleep(10);
    }
    assertTrue(grandchild.info().command().isEmpty());
  }

  @Test
  void waitingReportsAnExitWithItsCodeAndOutput() throws Exception {
    try (var group = new ProcessGroup(folder)) {
      ChildProcess child =
          group.start("a", new ProcessBuilder("sh"), "-c", "echo broken >&2; exit 3");
      child.awaitOutput("broken", LIMIT);
      String message =
          assertThrows(LaunchException.class, () -> child.awaitOutput("ready", LIMIT)).getMessage();
      assertTrue(message.contains("code 3") && message.endsWith("broken"), message);
    }
  }

  @Test
  void waitingEndsAtItsLimit() throws IOException {
    try (var group = new ProcessGroup(folder)) {
      ChildProcess child = group.start("a", new ProcessBuilder("cat"));
      var failure =
          assertThrows(LaunchException.class, () -> child.awaitOutput("ready", Duration.ZERO));
      assertTrue(failure.getMessage().contains("did not print 'ready' within 0 s"));
    }
  }
}
