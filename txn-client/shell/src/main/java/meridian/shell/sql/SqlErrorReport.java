package meridian.shell.sql;

import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.exit.ExitCode;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.sql.syntax.SqlError;

/// An error's message for the user, and its exit code for scripts.
///
/// @param exitCode a constant of `ExitCode`
record SqlErrorReport(String text, int exitCode) {
  /// H2 appends the statement and then its own error code to each message.
  private static final Pattern STATEMENT = Pattern.compile("; SQL statement:\n.*", Pattern.DOTALL);

  private static final Pattern NUMBER = Pattern.compile(" \\[\\d+-\\d+]$");

  /// H2's syntax error, which quotes the statement and marks the error position.
  private static final Pattern MARKED =
      Pattern.compile(
          "Syntax error in SQL statement \"(.*?)\"(; expected \"(.*)\")?", Pattern.DOTALL);

  /// H2's escapes for quotes, backslashes and unprintable characters, such as line breaks.
  private static final Pattern ESCAPE =
      Pattern.compile("\"\"|\\\\\\\\|\\\\(\\p{XDigit}{4}|\\+\\p{XDigit}{6})");

  /// The length at which an error message is truncated, since it may quote a value of a megabyte.
  private static final int MESSAGE_CHARS_MAX = 1_000;

  static SqlErrorReport of(Exception error) {
    return switch (error) {
      case ShellError wrong ->
          new SqlErrorReport(String.valueOf(wrong.getMessage()), wrong.exitCode());
      case SQLException wrong -> of(wrong);
      default -> new SqlErrorReport(error.toString(), ExitCode.FAILED);
    };
  }

  private static SqlErrorReport of(SQLException error) {
    String message = STATEMENT.matcher(String.valueOf(error.getMessage())).replaceFirst("");
    message = NUMBER.matcher(message).replaceFirst("");
    Matcher marked = MARKED.matcher(message);
    if (marked.matches()) {
      message = syntax(unescaped(marked.group(1)), marked.group(3));
    }
    if (error.getCause() instanceof SqlError cause
        && cause.offset().isPresent()
        && cause.state().startsWith("4200")) {
      message =
          cause.getMessage()
              + marked(cause.statement().replace('\t', ' '), cause.offset().getAsInt());
    }
    String state = String.valueOf(error.getSQLState());
    if (state.equals("57014")) {
      return new SqlErrorReport("cancelled", ExitCode.ABORTED);
    }
    return new SqlErrorReport(
        shortened(message) + " (" + state + ")" + hint(state), exitCode(state));
  }

  private static String unescaped(String quoted) {
    return ESCAPE
        .matcher(quoted)
        .replaceAll(
            escape ->
                Matcher.quoteReplacement(
                    escape.group(1) == null
                        ? escape.group().substring(1)
                        : Character.toString(Integer.parseInt(escape.group(1), 16))))
        .replace('\t', ' ');
  }

  private static String shortened(String message) {
    int half = MESSAGE_CHARS_MAX / 2;
    return message.length() <= MESSAGE_CHARS_MAX
        ? message
        : message.substring(0, half) + " ... " + message.substring(message.length() - half);
  }

  /// Formats a syntax error as the offending line with a caret under the error position.
  private static String syntax(
      String statement, @org.jspecify.annotations.Nullable String expected) {
    int at = statement.indexOf("[*]");
    String text = statement.replaceFirst("\\[\\*]", "");
    if (at < 0) {
      return "syntax error in " + text;
    }
    return "syntax error" + (expected == null ? "" : ": expected " + expected) + marked(text, at);
  }

  private static String marked(String text, int at) {
    int begin = text.lastIndexOf('\n', Math.max(0, at - 1)) + 1;
    int end = text.indexOf('\n', at);
    String line = RowPrinter.escapeControls(text.substring(begin, end < 0 ? text.length() : end));
    // Show only the part of a long line around the error.
    int from = Math.max(0, at - begin - 50);
    String shown = line.substring(from, Math.min(line.length(), from + 100));
    return "\n  " + shown + "\n  " + " ".repeat(Math.max(0, at - begin - from)) + "^";
  }

  private static String hint(String state) {
    return switch (state) {
      case "40001" -> "\nhint: the transaction had no effect: ROLLBACK if it is open, and retry";
      case "90040" ->
          "\nhint: no statement may read files, run Java or change the engine; .import reads CSV";
      case "08007", "40003" ->
          "\nhint: if a token is shown, run `meridian shell -e 'outcome TOKEN'`";
      case "25P01" -> "\nhint: begin one with BEGIN";
      default -> "";
    };
  }

  private static int exitCode(String state) {
    return switch (state) {
      case "40001", "57014" -> ExitCode.ABORTED;
      case "08007", "40003" -> ExitCode.OUTCOME_UNKNOWN;
      case "42000", "42001", "42601" -> ExitCode.USAGE;
      case "08001", "08003" -> ExitCode.UNAVAILABLE;
      default -> ExitCode.FAILED;
    };
  }
}
