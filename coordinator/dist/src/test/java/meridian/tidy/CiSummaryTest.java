package meridian.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `.ci/summary` decides whether CI has passed.
class CiSummaryTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      passed | 3 | 0 | 0 | skipped: meridian.SqlTest compares: no server
      FAILED | 3 | 0 | 1 | the last line
      passed | 3 | 1 | 1 | 1 passed, 1 failed, 1 skipped
      passed | 0 | 0 | 1 | 0 failed
      """)
  void failsOnAFailureAndOnNoTests(String stage, int tests, int failures, int exitCode, String text)
      throws Exception {
    Files.setLastModifiedTime(Files.createFile(folder.resolve("started")), FileTime.fromMillis(0));
    Files.writeString(folder.resolve("stages"), "quick " + stage + " 61\n");
    Files.writeString(
        folder.resolve("quick.log"), "skipped: lint, since ruff is missing\nthe last line\n");
    Files.writeString(
        Files.createDirectories(folder.resolve("target/surefire-reports")).resolve("TEST-a.xml"),
        """
        <testsuite name="a" tests="%d" errors="0" skipped="1" failures="%d">
          <testcase name="compares" classname="meridian.SqlTest">
            <skipped message="no server"/>
        """
            .formatted(tests, failures));
    var command = new ProcessBuilder(Sources.root().resolve(".ci/summary").toString(), ".", "61");
    Process summary = command.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(summary.getInputStream().readAllBytes(), UTF_8);
    assertEquals(exitCode, summary.waitFor(), output);
    assertTrue(output.contains(text), output);
  }
}
