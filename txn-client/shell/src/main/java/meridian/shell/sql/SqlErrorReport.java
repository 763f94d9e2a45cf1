package meridian.shell.sql;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.engine.session.StoreErrors;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlError.Part;
import meridian.terminal.DisplayWidth;

/// An error's message for the user, and its exit code for scripts.
///
/// @param exitCode a constant of `ExitCode`
record SqlErrorReport(String text, int exitCode) {
  /// The length at which a message is truncated, since it may quote a value of a megabyte.
  private static final int MESSAGE_CHARS_MAX = 1_000;

  /// The context of a failed COPY. Its number counts the rows of a batch, not the lines of a file.
  private static final Pattern COPY_CONTEXT =
      Pattern.compile("(?m)\n?^COPY .*?, (?:row|line) \\d+(?:, (column [^:\n]*))?.*$");

  static SqlErrorReport of(RuntimeException error) {
    return of(error, "");
  }

  /// @param sql the statement that has failed, in which the error's position is marked
  static SqlErrorReport of(RuntimeException error, String sql) {
    return switch (error) {
      case ShellError wrong ->
          new SqlErrorReport(String.valueOf(wrong.getMessage()), wrong.exitCode());
      case MeridianException ofStore -> of(StoreErrors.translated(ofStore), sql);
      case SqlError wrong -> of(wrong, sql, wrong.part(Part.CONTEXT));
      default -> new SqlErrorReport(error.toString(), ExitCode.FAILED);
    };
  }

  /// Describes the error of a statement that the shell has made of a file's rows.
  static SqlErrorReport ofRows(SqlError error) {
    return of(
        error,
        "",
        error
            .part(Part.CONTEXT)
            .map(context -> COPY_CONTEXT.matcher(context).replaceAll("\n$1").strip())
            .filter(context -> !context.isEmpty()));
  }

  /// Returns an exception that reports this error after a prefix.
  ShellError at(String where) {
    return new ShellError(exitCode, where + text);
  }

  private static SqlErrorReport of(SqlError error, String sql, Optional<String> context) {
    String state = error.state();
    String message = String.valueOf(error.getMessage());
    int at = error.offset().orElse(-1);
    return new SqlErrorReport(
        shown(message)
            + " ("
            + state
            + ")"
            + (at >= 0 && at <= sql.length() && !sql.isEmpty() ? marked(sql, at) : "")
            + line("detail", error.part(Part.DETAIL))
            + line("hint", error.part(Part.HINT).or(() -> hint(state)))
            + line("context", context),
        exitCode(state));
  }

  /// Returns the lines that follow the message of a notice.
  static String details(SqlError notice) {
    return line("detail", notice.part(Part.DETAIL)) + line("hint", notice.part(Part.HINT));
  }

  private static String line(String label, Optional<String> text) {
    return text.map(some -> "\n" + label + ": " + shown(some)).orElse("");
  }

  /// A message can quote stored values, whose control characters must not reach the terminal.
  static String shown(String message) {
    int half = MESSAGE_CHARS_MAX / 2;
    String shortened =
        message.length() <= MESSAGE_CHARS_MAX
            ? message
            : message.substring(0, half) + " ... " + message.substring(message.length() - half);
    return shortened.lines().map(RowPrinter::escapeControls).collect(Collectors.joining("\n"));
  }

  /// Returns the offending line with a caret under a position.
  private static String marked(String sql, int at) {
    String text = sql.replace('\t', ' ').replace('\r', ' ');
    // Show only the part of a long line around the error.
    int from = Math.max(text.lastIndexOf('\n', at - 1) + 1, at - 50);
    int end = text.indexOf('\n', at);
    int to = Math.min(end < 0 ? text.length() : end, from + 100);
    String before = RowPrinter.escapeControls(text.substring(from, at));
    return "\n  "
        + (before + RowPrinter.escapeControls(text.substring(at, to))).stripTrailing()
        + "\n  "
        + " ".repeat(DisplayWidth.of(before))
        + "^";
  }

  private static Optional<String> hint(String state) {
    return Optional.ofNullable(
        switch (state) {
          case "40001" -> "the transaction had no effect: ROLLBACK if it is open, and retry";
          case "08007", "40003" -> "if a token is shown, run `meridian shell -e 'outcome TOKEN'`";
          case "25P01" -> "begin one with BEGIN";
          case "25P02" -> "end it with ROLLBACK, or return to a savepoint";
          default -> null;
        });
  }

  private static int exitCode(String state) {
    return switch (state) {
      case "40001", "40P01", "57014" -> ExitCode.ABORTED;
      case "08007", "40003" -> ExitCode.OUTCOME_UNKNOWN;
      case "42601" -> ExitCode.USAGE;
      case "08001", "08003" -> ExitCode.UNAVAILABLE;
      default -> ExitCode.FAILED;
    };
  }
}
