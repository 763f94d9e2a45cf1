package meridian.shell.sql;

import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.sql.syntax.SqlError;

/// Reports the failures of one script, and decides whether it continues.
final class ScriptStatus {
  private final SqlShell shell;

  /// The prefix of line numbers in messages; empty if messages have no line numbers.
  private final Optional<String> name;

  private boolean keepsGoing;

  /// The exit code of the first failure.
  private int exitCode = ExitCode.OK;

  private boolean isIncomplete;

  ScriptStatus(SqlShell shell, Optional<String> name, boolean keepsGoing) {
    this.shell = shell;
    this.name = name;
    this.keepsGoing = keepsGoing;
  }

  /// Whether the script is a file or standard input, rather than a text that was typed.
  boolean isFile() {
    return name.isPresent();
  }

  /// Returns the prefix of the messages about a line.
  String where(long line) {
    return name.map(file -> file + "line " + line + ": ").orElse("");
  }

  int exitCode() {
    return exitCode == ExitCode.OK && isIncomplete ? ExitCode.FAILED : exitCode;
  }

  boolean shouldContinue() {
    return !shell.isOver() && (exitCode == ExitCode.OK || keepsGoing);
  }

  /// Records the exit code of a statement or a command.
  void note(int code) {
    exitCode = exitCode == ExitCode.OK ? code : exitCode;
  }

  /// Reports an error, unless an earlier one has ended the script.
  void fail(RuntimeException error, String where) {
    fail(SqlErrorReport.of(error), where);
  }

  void fail(SqlErrorReport error, String where) {
    if (shouldContinue()) {
      note(shell.fail(error, where));
    }
  }

  /// Reports an error that does not affect the rest of the script, but fails it in the end.
  void failAndContinue(RuntimeException error, String where) {
    var _ = shell.fail(SqlErrorReport.of(error), where);
    isIncomplete = true;
  }

  /// Reports an error of some rows, and returns whether to continue.
  boolean failRows(SqlError error, String where) {
    fail(SqlErrorReport.ofRows(error), where);
    return shouldContinue();
  }

  /// Ends the script after a failure, even if it was to keep going.
  void stop() {
    keepsGoing = false;
  }
}
