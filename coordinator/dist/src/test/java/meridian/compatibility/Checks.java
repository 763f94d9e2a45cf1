package meridian.compatibility;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs the steps of a released application. JUnit is not among the launcher's libraries.
final class Checks {
  interface Application {
    void run(String step) throws Exception;
  }

  private static int passed;

  private Checks() {}

  /// @param args the servers, followed by the steps
  static void runSteps(String[] args, Application application) throws Exception {
    for (String step : List.of(args).subList(1, args.length)) {
      passed = 0;
      application.run(step);
      System.out.println("  " + step + ": " + passed + " checks passed");
    }
  }

  /// Records a departure from the release. It fails the part unless `breaks.txt` lists it.
  static void reportDifference(String difference) throws IOException {
    Files.write(Path.of("differences"), List.of(difference), APPEND);
  }

  static void check(boolean condition, String description) {
    if (!condition) {
      throw new AssertionError(description);
    }
    passed++;
  }
}
