package meridian.sql.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The files of the engine's tests. They are read from the sources, where recording writes them.
final class Resources {
  static final Path DIRECTORY = Path.of("src/test/resources/meridian/sql/engine");

  /// Whether tests replace what is recorded by PostgreSQL's answers.
  static final boolean IS_RECORDING = Boolean.getBoolean("engine.record");

  private Resources() {}

  static List<Path> files(String folder) {
    try (Stream<Path> files = Files.list(DIRECTORY.resolve(folder))) {
      return files.sorted().toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
