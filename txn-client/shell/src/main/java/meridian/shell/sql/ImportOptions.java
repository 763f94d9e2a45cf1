package meridian.shell.sql;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import meridian.backup.csv.CsvOptions;
import meridian.exit.ExitCode;
import meridian.shell.ShellError;

/// The options of `.import`.
///
/// @param skipsBadRows whether a rejected row is reported and skipped
/// @param isResumable whether the rows commit in batches, which record the progress
/// @param firstYear the earliest year that a two-digit year can mean
record ImportOptions(
    boolean skipsBadRows,
    boolean isResumable,
    CsvOptions csv,
    Optional<NumberNotation.Mark> decimal,
    Optional<DateNotation.Form> dates,
    Optional<Integer> firstYear) {
  static final String HELP =
      """
      options of .import:
        --skip                 leaves bad rows out
        --resumable            commits in batches, and resumes after an interruption
        --decimal point|comma  the decimal mark; the other one separates thousands
        --dates FORM           dmy, mdy or ymd; excel or excel1904 for serial numbers
        --first-year YEAR      the earliest year that two digits can mean
        --null TEXT            a text that means NULL, such as NA
        --encoding NAME        such as windows-1252
        --separator CHARACTER  such as |
        --header-line NUMBER   skips the lines above it\
      """;

  static ImportOptions of(boolean skipsBadRows) {
    return new ImportOptions(
        skipsBadRows, false, CsvOptions.NONE, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /// Removes the options from the words of a command.
  static ImportOptions takeFrom(List<String> words) {
    words.remove("--csv"); // accepted for compatibility with sqlite3, which requires it
    try {
      return new ImportOptions(
          words.remove("--skip"),
          words.remove("--resumable"),
          new CsvOptions(
              take(words, "--encoding", Charset::forName),
              take(words, "--separator", text -> matching(text, ".").charAt(0)),
              take(words, "--header-line", Integer::valueOf),
              take(words, "--null", text -> text)),
          take(words, "--decimal", text -> NumberNotation.Mark.valueOf(upper(text))),
          take(words, "--dates", text -> DateNotation.Form.valueOf(upper(text))),
          take(words, "--first-year", text -> Integer.valueOf(matching(text, "[1-9]\\d{3}"))));
    } catch (IllegalArgumentException invalid) {
      throw new ShellError(ExitCode.USAGE, invalid.getMessage() + "\n" + HELP);
    }
  }

  /// Encodes the options that affect how values are read, without spaces; empty if there are none.
  String encoded() {
    var words = new StringJoiner(",");
    put(words, "--encoding", csv.encoding());
    put(words, "--separator", csv.separator());
    put(words, "--header-line", csv.headerLine());
    put(words, "--null", csv.nullText());
    put(words, "--decimal", decimal);
    put(words, "--dates", dates);
    put(words, "--first-year", firstYear);
    return words.toString();
  }

  static ImportOptions decode(String encoded) {
    var words = new ArrayList<>(List.of(encoded.split(",", -1)));
    words.replaceAll(word -> URLDecoder.decode(word, StandardCharsets.UTF_8));
    return takeFrom(words);
  }

  private static void put(StringJoiner words, String name, Optional<?> value) {
    if (value.isPresent()) {
      words.add(name).add(URLEncoder.encode(value.get().toString(), StandardCharsets.UTF_8));
    }
  }

  ImportOptions with(CsvOptions other) {
    return new ImportOptions(skipsBadRows, isResumable, other, decimal, dates, firstYear);
  }

  ImportOptions resumable() {
    return new ImportOptions(skipsBadRows, true, csv, decimal, dates, firstYear);
  }

  private static <T> Optional<T> take(List<String> words, String name, Function<String, T> parse) {
    int at = words.indexOf(name);
    if (at < 0) {
      return Optional.empty();
    }
    if (at + 1 == words.size()) {
      throw new IllegalArgumentException(name + " needs a value");
    }
    String value = words.get(at + 1);
    words.subList(at, at + 2).clear();
    try {
      return Optional.of(parse.apply(value));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException("%s cannot be '%s'".formatted(name, value), invalid);
    }
  }

  private static String matching(String text, String pattern) {
    if (!text.matches(pattern)) {
      throw new IllegalArgumentException(text);
    }
    return text;
  }

  private static String upper(String text) {
    return text.toUpperCase(Locale.ROOT);
  }
}
