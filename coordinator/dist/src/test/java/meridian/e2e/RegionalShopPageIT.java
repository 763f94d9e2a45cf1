package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.harness.cluster.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the tutorial on regions, and finds the page's output in theirs.
@Timeout(400)
class RegionalShopPageIT {
  private static final int FIRST_PORT = 7101;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void eachCommandPrintsWhatThePageShows() throws Exception {
    var page = new Page("operate/regional-shop.md");
    List<String> outputs = new ArrayList<>();
    Path log = folder.resolve("dev.out");
    try (var processes = new Processes(folder)) {
      var runner = new PageRunner(folder, processes);
      Process dev =
          new ProcessBuilder("sh", "-c", "exec " + page.take("./meridian dev"))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        dev.outputWriter().append("\\nodes\n").flush();
        Look.await("nine servers", () -> Files.readString(log).contains("(9 rows)"));
        Matcher node =
            Pattern.compile("(?m)^n(\\d) +\\w+ +[\\d.]+:(\\d+)").matcher(Files.readString(log));
        while (node.find()) {
          runner.usePort(
              FIRST_PORT - 1 + Integer.parseInt(node.group(1)), Integer.parseInt(node.group(2)));
        }
        runner.save("shop.sql", page.blocks("sql").getFirst());
        runner.run(page.takeSection("Create the shop"));
        for (String command : page.takeThrough("UPDATE customers")) {
          outputs.add(runner.output(command));
        }
        dev.outputWriter().append(page.blocks("meridian").getFirst()).flush();
        Look.await("three crashes", () -> Files.readString(log).contains("n9 is down"));
        for (String command : page.takeRest()) {
          outputs.add(runner.output(command));
        }
      } finally {
        dev.destroy();
        dev.waitFor();
      }
    }
    List<String> shown = page.blocks("text");
    assertEquals(shown.size(), outputs.size());
    for (int i = 0; i < shown.size(); i++) {
      assertTrue(outputs.get(i).contains(shown.get(i).strip()), outputs.get(i));
    }
    page.assertCovered();
  }
}
