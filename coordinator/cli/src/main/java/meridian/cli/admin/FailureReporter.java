package meridian.cli.admin;

import meridian.admin.AdminException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Turns the failure of a command into a message and an exit code.
final class FailureReporter {
  /// The work of a command. It throws `IllegalArgumentException` for a usage error.
  interface Action {
    void run() throws AdminException, InterruptedException;
  }

  private FailureReporter() {}

  /// Runs the action and returns its exit code.
  static int report(CommandSpec spec, Action action) throws InterruptedException {
    try {
      action.run();
      return ExitCode.OK;
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(
          spec.commandLine(), String.valueOf(invalid.getMessage()), invalid);
    } catch (AdminException failure) {
      String message = failure.getMessage();

      spec.commandLine()
          .getErr()
          .println(
              "error: "
                  + message
                  + (needsLogin(failure) ? " (MERIDIAN_USER and MERIDIAN_PASSWORD)" : ""));
      return ExitCode.of(failure.reason());
    }
  }

  /// Whether a request lacked a user's login, rather than the health token.
  static boolean needsLogin(AdminException failure) {
    return failure.reason() == ErrorReason.UNAUTHENTICATED && !failure.needsToken();
  }
}
