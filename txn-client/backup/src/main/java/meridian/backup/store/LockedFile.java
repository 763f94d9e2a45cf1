package meridian.backup.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;
import meridian.files.PrivateFiles;

/// Keeps two commands from writing to the same file.
public final class LockedFile {
  private LockedFile() {}

  /// Opens or creates a file, and locks it until it is closed.
  ///
  /// @param whenTaken the error message if another command holds the lock
  public static FileChannel open(Path path, String whenTaken) throws IOException {
    FileChannel file = PrivateFiles.DATA.open(path, StandardOpenOption.READ);
    if (!lock(file)) {
      file.close();
      throw new BackupException(ExitCode.CANNOT_CREATE, whenTaken);
    }
    return file;
  }

  private static boolean lock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException inThisProcess) {
      return false;
    }
  }
}
