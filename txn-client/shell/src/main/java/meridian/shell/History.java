package meridian.shell;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.files.PrivateFiles;

/// Creates the command history file.
public final class History {
  private History() {}

  /// Returns the history file, or empty if history is disabled or the file cannot be created.
  ///
  /// @param name the file's path, or `none` to disable history
  /// @param to receives a warning if the file cannot be created
  public static Optional<Path> at(String name, PrintWriter to) {
    return name.equals("none") ? Optional.empty() : at(Path.of(name), to);
  }

  static Optional<Path> at(Path file, PrintWriter to) {
    if (createIfMissing(file)) {
      return Optional.of(file);
    }
    to.println("cannot make " + file + ": history is not saved (see --history)");
    return Optional.empty();
  }

  /// Creates the file if it is missing, readable only by its owner because commands may contain
  /// stored values. An existing file keeps its permissions, and may be a device.
  ///
  /// @return whether the file now exists
  private static boolean createIfMissing(Path file) {
    try {
      if (Files.notExists(file)) {
        PrivateFiles.SECRETS.create(file);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
