package meridian.shell;

import meridian.exit.ExitCode;

/// A command that did not work, as its user is told.
public final class ShellError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exitCode;

  /// An error.
  ///
  /// @param exitCode a constant of `ExitCode`
  /// @param message names the thing, the limit and the remedy
  public ShellError(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  static ShellError usage(String message) {
    return new ShellError(ExitCode.USAGE, message);
  }

  public int exitCode() {
    return exitCode;
  }
}
