package meridian.shell;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/// The file that keeps the lines typed.
public final class History {
  private History() {}

  /// The file of a name, if lines are to be kept and it can be had.
  ///
  /// @param name `none` for no file
  /// @param to where to say that it cannot be made
  public static Optional<Path> at(String name, PrintWriter to) {
    return name.equals("none") ? Optional.empty() : at(Path.of(name), to);
  }

  static Optional<Path> at(Path file, PrintWriter to) {
    if (isThere(file)) {
      return Optional.of(file);
    }
    to.println("cannot make " + file + ": history is not saved (see --history)");
    return Optional.empty();
  }

  /// Makes the file if it is not there. Lines may hold what was written, so that nobody else may
  /// read it; one that is there already is its owner's affair, and may be a device.
  ///
  /// @return whether there is one
  private static boolean isThere(Path file) {
    try {
      if (Files.notExists(file)) {
        Files.createFile(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
      return true;
    } catch (UnsupportedOperationException notPosix) {
      return true; // it has whatever protection its folder gives it
    } catch (IOException e) {
      return false;
    }
  }
}
