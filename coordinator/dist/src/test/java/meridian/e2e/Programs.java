package meridian.e2e;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Finds other projects' programs, which `.ci/install` provides.
final class Programs {
  private Programs() {}

  /// Returns the program, or skips the test if it is not on `PATH`.
  static Path find(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> abort("`" + name + "` is not on PATH"));
  }
}
