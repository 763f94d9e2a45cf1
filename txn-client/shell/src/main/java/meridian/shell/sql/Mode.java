package meridian.shell.sql;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;

/// How rows are printed.
enum Mode {
  /// For people.
  TABLE,
  /// As RFC 4180 has it, below a line of names.
  CSV,
  /// CSV whose texts a spreadsheet does not run as formulas.
  SPREADSHEET,
  /// One array of objects.
  JSON,
  /// An object a line.
  JSONL,
  /// A column a line.
  LINE,
  /// A table of Markdown.
  MARKDOWN;

  static Mode of(String name) {
    return Arrays.stream(values())
        .filter(mode -> mode.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new ShellError(
                    ExitCode.USAGE, "there is no format '" + name + "': use one of " + names()));
  }

  static String names() {
    return Arrays.stream(values()).map(Mode::toString).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
