package meridian.backup.csv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The lines above a header: titles, names of column groups and Excel's `sep=`.
record Preamble(List<String> lines) {
  private static final int LINES_MAX = 50;
  private static final int SHOWN_CHARS_MAX = 60;
  private static final Pattern SEPARATOR_LINE = Pattern.compile("sep=.");

  /// @param start the first lines of a file
  /// @throws MalformedCsvException if a line above the header could be data
  static Preamble of(List<String> start, CsvOptions options, Predicate<List<String>> isHeader)
      throws IOException {
    if (options.headerLine().isPresent()) {
      int line = options.headerLine().get();
      if (line > start.size()) {
        throw new MalformedCsvException(line, "--header-line must be near the start of the file");
      }
      return new Preamble(start.subList(0, line - 1));
    }
    int first = new Preamble(start).separator().isPresent() ? 1 : 0;
    Optional<Character> separator = options.separator().or(new Preamble(start)::separator);
    for (int at = first; at < Math.min(start.size(), LINES_MAX); at++) {
      List<String> names = CsvReader.cells(start.get(at), separator);
      if (!names.isEmpty() && isHeader.test(names)) {
        char used = separator.orElse(CsvReader.separatorOf(start.get(at)));
        for (int above = first; above < at; above++) {
          if (!isTitle(start.get(above), used, names.size())) {
            throw new MalformedCsvException(
                above + 1L,
                "this may be data, but the header seems to follow: if so, add --header-line "
                    + (at + 1));
          }
        }
        return new Preamble(start.subList(0, at));
      }
      if (names.isEmpty() && start.get(at).contains("\"") && at == first) {
        break; // a quoted column name may continue on the next line
      }
    }
    return new Preamble(start.subList(0, first));
  }

  private static boolean isTitle(String line, char separator, int columns) throws IOException {
    List<String> cells = CsvReader.cells(line, Optional.of(separator));
    boolean isUnreadable = cells.isEmpty() && line.chars().anyMatch(Character::isLetterOrDigit);
    return !isUnreadable && cells.stream().filter(cell -> !cell.isEmpty()).count() <= columns / 2;
  }

  /// Returns the separator declared by Excel's `sep=` in the first line, if any.
  Optional<Character> separator() {
    return lines.stream()
        .findFirst()
        .filter(SEPARATOR_LINE.asMatchPredicate())
        .map(line -> line.charAt(line.length() - 1));
  }

  /// Returns a notice for the user about any skipped text.
  Optional<String> notice() {
    return lines.stream()
        .skip(separator().isPresent() ? 1 : 0)
        .filter(line -> !line.isBlank())
        .findFirst()
        .map(line -> line.substring(0, Math.min(line.length(), SHOWN_CHARS_MAX)))
        .map(
            line ->
                "notice: the header is line %d; the text above it is skipped: %s"
                    .formatted(lines.size() + 1, line.replaceAll("\\p{C}", " ")));
  }
}
