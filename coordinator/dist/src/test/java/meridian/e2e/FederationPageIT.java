package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the federation tutorial.
@Timeout(600)
class FederationPageIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  @Tag("extended")
  void paymentsSurviveALiarItsRemovalAndALostDiskAndReachAnotherFederation() throws Exception {
    var page = new Page("federation/tutorial.md");
    try (var processes = new Processes(folder)) {
      var runner = new PageRunner(folder, processes);
      runner.save("pay.txt", page.blocks("text").getFirst());
      runner.save("head.yaml", page.blocks("yaml").getFirst());
      assertLastPrints("(?m)^30$", runner, page.takeThrough("amount 30"));
      assertLastPrints("(?m)^42$", runner, page.takeThrough("amount 12"));
      repeatLastUntil("n2", runner, page.takeThrough("federation evidence"));
      assertLastPrints("n2", runner, page.takeThrough("ledger check"));
      assertLastPrints("in force", runner, page.takeThrough("org4/member.key"));
      processes.kill("n2");
      repeatLastUntil("configuration 1", runner, page.takeThrough("federation status"));
      processes.kill("n3");
      repeatLastUntil("configuration 2", runner, page.takeThrough("federation status"));
      assertLastPrints("(?m)^50$", runner, page.takeThrough("amount 8"));

      runner.save("wire.txt", page.blocks("text").get(1));
      runner.save("credit.txt", page.blocks("text").get(2));
      runner.save("bank.yaml", page.blocks("yaml").get(1));
      runner.save("peered.yaml", page.blocks("yaml").get(2));
      assertLastPrints("in force", runner, page.takeThrough("peered.yaml --key org4"));
      assertLastPrints("1 +alice +25", runner, page.takeThrough("federation inbox"));
      List<String> credit = page.takeRest();
      assertLastPrints("(?m)^25$", runner, credit);
      assertTrue(runner.attempt(credit.getLast()).toString().contains("credited already"));
    }
    page.assertCovered();
  }

  private static void assertLastPrints(String pattern, PageRunner runner, List<String> commands)
      throws Exception {
    runner.run(commands.subList(0, commands.size() - 1));
    String output = runner.output(commands.getLast());
    assertTrue(Pattern.compile(pattern).matcher(output).find(), output);
  }

  private static void repeatLastUntil(String text, PageRunner runner, List<String> commands)
      throws Exception {
    runner.run(commands.subList(0, commands.size() - 1));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PageRunner.TIMEOUT_SECONDS);
    PageRunner.Result result = runner.attempt(commands.getLast());
    while (result.exitCode() != 0 || !result.out().contains(text)) {
      assertTrue(System.nanoTime() < deadline, result.toString());
      result = runner.attempt(commands.getLast());
    }
  }
}
