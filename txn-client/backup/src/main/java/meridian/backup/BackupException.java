package meridian.backup;

/// A command cannot go on. The message names the thing, what is wrong with it and the remedy.
final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exitCode;

  /// @param exitCode a constant of `ExitCode`
  BackupException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
