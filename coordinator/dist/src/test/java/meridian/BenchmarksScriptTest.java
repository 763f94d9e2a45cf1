package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/benchmarks` with a stand-in for `meridian`.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class BenchmarksScriptTest {
  private ScratchCheckout checkout;

  @BeforeEach
  void create(@TempDir Path folder) throws Exception {
    checkout =
        ScratchCheckout.with(
            folder, ".ci/benchmarks isolation-checker/bench/page docs/benchmarks.md");
  }

  @Test
  void everySectionHasMarkersAndValidCommands() throws Exception {
    List<String> commands =
        checkout
            .run(0, ".ci/benchmarks --list")
            .lines()
            .filter(line -> line.startsWith(" "))
            .distinct()
            .toList();
    assertTrue(commands.size() > 10, commands::toString);
    commands.forEach(ScratchCheckout::parse);
  }

  @Test
  void aSectionResumesAndIsMeasuredAgainOnlyForNewCode() throws Exception {
    checkout.standIn(
        "meridian",
        """
        call=$(wc -l <target/calls)
        [ "$call" != 2 ] && echo '[{"getsPerSecond": '"$call"'000}]'
        """);
    checkout.run(1, ".ci/benchmarks large-data");
    checkout.run(0, "git diff --exit-code");
    String partial = checkout.run(0, ".ci/benchmarks --render large-data");
    assertTrue(
        partial.contains("did not finish") && partial.contains("1,000 (one round)"), partial);

    checkout.run(0, ".ci/benchmarks large-data && .ci/benchmarks large-data");
    assertEquals(4, checkout.takeCalls().size());
    String page = Files.readString(checkout.root().resolve("docs/benchmarks.md"));
    assertTrue(page.contains("|gets per second|3,000 (1,000–4,000)|"), page);
    assertTrue(page.contains(checkout.run(0, "git rev-parse --short=9 HEAD").strip()), page);

    assertTrue(checkout.run(1, "touch code; .ci/benchmarks large-data").contains("uncommitted"));
    checkout.standIn("meridian", "echo '[{\"getsPerSecond\": 500}]'");
    assertTrue(checkout.run(0, ".ci/benchmarks large-data").contains("500 (500–500)"));
  }
}
