package meridian.shell;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/// How results are printed.
public enum Format {
  /// For people.
  TABLE,
  /// One object of JSON a line for each command, errors too.
  JSON,
  /// The rows only, with a line of column names.
  CSV,
  /// The values only, as they are.
  RAW,
  /// CSV whose cells a spreadsheet does not run as formulas.
  SPREADSHEET;

  /// All of them, as they are asked for.
  static String names() {
    return Arrays.stream(values())
        .map(format -> format.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  Text text() {
    return this == TABLE ? Text.FOR_PEOPLE : Text.FOR_PROGRAMS;
  }
}
