package meridian.backup.csv;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import meridian.backup.TextInput;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/// Reads RFC 4180 records below a header line.
///
/// The header decides the dialect. Its first comma, semicolon or tab is the separator. Spaces
/// belong to their field, unless the header has one after every separator.
public final class CsvReader implements Closeable {
  /// The maximum length of a record, so that an unclosed quote does not fill the memory. It exceeds
  /// the length of any row that can be stored.
  private static final int RECORD_CHARS_MAX = 8_000_000;

  private static final int HEADER_CHARS_MAX = 64_000;
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*+\"");

  private static final Pattern TOTAL = Pattern.compile("(?i)(grand )?totals?:?|sum:?");

  private static final ObjectReader READER =
      CsvMapper.builder()
          .enable(CsvReadFeature.EMPTY_UNQUOTED_STRING_AS_NULL)
          .enable(CsvReadFeature.ONLY_UNQUOTED_NULL_VALUES_AS_NULL)
          .build()
          .reader();

  private final JsonParser parser;
  private final char separator;
  private final boolean isHeaderQuoted;
  private final List<String> header;

  /// The number of fields in the header line, including unnamed ones at its end.
  private final int width;

  /// The lines above the header, which the parser skips.
  private final Preamble preamble;

  private Optional<Row> last = Optional.empty();

  private long line;
  private long recordChars;

  /// A CSV record.
  ///
  /// @param line the line number at which it begins, from 1
  /// @param fields one for each name in the header; an unquoted empty field is absent
  /// @param problem why the record is invalid, or empty if it is valid
  public record Row(long line, List<Optional<String>> fields, Optional<String> problem) {
    /// Whether the record has only separators and spaces, as the empty rows of a spreadsheet do.
    public boolean isBlank() {
      return fields.stream().allMatch(Optional::isEmpty);
    }
  }

  /// Reads the first line as the header.
  public CsvReader(InputStream from) throws IOException {
    this(from, CsvOptions.NONE, names -> true);
  }

  /// Reads the header, and skips the titles above it.
  ///
  /// @param isHeader recognizes the header's column names; if no line matches, the first is the
  ///   header
  public CsvReader(InputStream from, CsvOptions options, Predicate<List<String>> isHeader)
      throws IOException {
    this(TextInput.open(from, options.encoding()), options, isHeader);
  }

  private CsvReader(BufferedReader text, CsvOptions options, Predicate<List<String>> isHeader)
      throws IOException {
    preamble = Preamble.of(peek(text).lines().toList(), options, isHeader);
    for (int i = 0; i < preamble.lines().size(); i++) {
      var ignored = text.readLine();
    }
    String start = peek(text);
    String names =
        QUOTED
            .matcher(start)
            .replaceAll("name")
            .lines()
            .filter(one -> !one.isBlank())
            .findFirst()
            .orElse("");
    if (!TextInput.isValidWithoutZeros(names)) {
      throw new MalformedCsvException(preamble.lines().size() + 1L, TextInput.WRONG_ENCODING);
    }
    separator = options.separator().or(preamble::separator).orElse(separatorOf(names));
    isHeaderQuoted = start.startsWith("\"");
    CsvSchema schema =
        CsvSchema.emptySchema()
            .withColumnSeparator(separator)
            .withNullValue(options.nullText().orElse(null));
    ObjectReader reader = READER.with(schema);
    parser =
        (isPadded(names) ? reader.with(CsvReadFeature.TRIM_SPACES) : reader)
            .createParser(new Bounded(text));
    List<String> all = readHeader();
    width = all.size();
    while (!all.isEmpty() && all.getLast().isEmpty()) {
      all.removeLast(); // a separator at the end of the line
    }
    header = List.copyOf(all);
  }

  private static String peek(BufferedReader text) throws IOException {
    // Allow one extra character. If a preceding readLine stopped at the CR of a CRLF, the next read
    // skips the LF, and that LF counts against the mark's read-ahead limit.
    text.mark(HEADER_CHARS_MAX + 1);
    var start = new StringBuilder();
    while (start.length() < HEADER_CHARS_MAX) {
      int next = text.read();
      if (next < 0) {
        break;
      }
      start.append((char) next);
    }
    text.reset();
    return start.toString();
  }

  /// The fields of one line, as if it were the header; none if it is not CSV.
  static List<String> cells(String line, Optional<Character> separator) throws IOException {
    var options = new CsvOptions(Optional.empty(), separator, Optional.of(1), Optional.empty());
    try (var csv = new CsvReader(new BufferedReader(new StringReader(line)), options, _ -> true)) {
      return csv.header();
    } catch (MalformedCsvException notCsv) {
      return List.of();
    }
  }

  static char separatorOf(String names) {
    return (char)
        QUOTED
            .matcher(names)
            .replaceAll("")
            .chars()
            .filter(c -> c == ',' || c == ';' || c == '\t')
            .findFirst()
            .orElse(',');
  }

  private boolean isPadded(String names) {
    return separator != '\t'
        && names.indexOf(separator) >= 0
        && names.replace(separator + " ", "").stripTrailing().indexOf(separator) < 0;
  }

  private List<String> readHeader() throws IOException {
    Optional<List<Optional<String>>> names = record(false);
    while (names.isPresent() && isSpace(names.get())) {
      names = record(false);
    }
    var all = new ArrayList<String>();
    names.orElse(List.of()).forEach(name -> all.add(name.orElse("").strip()));
    if (!all.stream().allMatch(TextInput::isValid)) {
      throw new MalformedCsvException(line, TextInput.WRONG_ENCODING);
    }
    return all;
  }

  /// The names of the columns, without surrounding spaces; none if the file is empty.
  public List<String> header() {
    return header;
  }

  /// Whether the header starts with a quote. If so, the program that wrote the file may quote every
  /// field, so that a missing value appears as a quoted empty string.
  public boolean isHeaderQuoted() {
    return isHeaderQuoted;
  }

  public char separator() {
    return separator;
  }

  /// Returns the next record, or empty at the end. A blank line is a record only if there is a
  /// single column.
  ///
  /// @throws MalformedCsvException if quotes are misplaced
  public Optional<Row> next() throws IOException {
    Optional<List<Optional<String>>> fields = record(true);
    while (fields.isPresent() && header.size() > 1 && isSpace(fields.get())) {
      fields = record(true);
    }
    Optional<Row> row = fields.map(this::row);
    if (row.isPresent() && !row.get().isBlank()) {
      last = row;
    }
    return row;
  }

  /// Returns a notice about any text that was skipped above the header.
  public Optional<String> titleNotice() {
    return preamble.notice();
  }

  /// Returns a notice if the last record looks like a spreadsheet's row of totals. The record is
  /// not skipped, since only the user knows whether it is data.
  public Optional<String> totalNotice() {
    return last.filter(
            row ->
                row.fields().stream()
                    .flatMap(Optional::stream)
                    .limit(1)
                    .anyMatch(TOTAL.asMatchPredicate()))
        .map(
            row ->
                "notice: line %d looks like a row of totals, and was treated as any other row"
                    .formatted(row.line()));
  }

  private static boolean isSpace(List<Optional<String>> fields) {
    return fields.size() == 1 && fields.getFirst().orElse("").isBlank();
  }

  private Row row(List<Optional<String>> fields) {
    int count = fields.size();
    while (fields.size() > header.size() && fields.getLast().orElse("").isEmpty()) {
      fields.removeLast();
    }
    Optional<String> problem = Optional.empty();
    if (!fields.stream().allMatch(field -> TextInput.isValid(field.orElse("")))) {
      problem = Optional.of(TextInput.WRONG_ENCODING);
    } else if (fields.size() != header.size() || count > width) {
      problem =
          Optional.of(
              "it has %d fields, not %d%s"
                  .formatted(
                      count,
                      header.size(),
                      count > header.size() ? ": quote a field that contains the separator" : ""));
    }
    return new Row(line, fields, problem);
  }

  /// @param hasNulls false for the header, in which the text for NULL is an ordinary name
  private Optional<List<Optional<String>>> record(boolean hasNulls) throws IOException {
    recordChars = 0;
    try {
      if (parser.nextToken() != JsonToken.START_ARRAY) {
        return Optional.empty();
      }
      line = (long) preamble.lines().size() + parser.currentLocation().getLineNr();
      var fields = new ArrayList<Optional<String>>();
      for (JsonToken token = parser.nextToken();
          token != JsonToken.END_ARRAY && token != null;
          token = parser.nextToken()) {
        fields.add(
            hasNulls && token == JsonToken.VALUE_NULL
                ? Optional.empty()
                : Optional.of(parser.getString()));
      }
      return Optional.of(fields);
    } catch (JacksonIOException unreadable) {
      throw unreadable.getCause();
    } catch (JacksonException notCsv) {
      throw new MalformedCsvException(line, cause(notCsv));
    }
  }

  private String cause(JacksonException notCsv) {
    String message = notCsv.getOriginalMessage();
    if (message.startsWith("Missing closing quote")) {
      return "a quote is opened and never closed";
    }
    return message.startsWith("Unexpected character")
        ? ("text follows a closing quote in line %d: enclose the whole field in quotes, and double"
                + " the quotes within it")
            .formatted((long) preamble.lines().size() + parser.currentLocation().getLineNr())
        : message;
  }

  /// Stops the parser within a record that is too long.
  private final class Bounded extends FilterReader {
    Bounded(Reader text) {
      super(text);
    }

    @Override
    public int read(char[] into, int from, int length) throws IOException {
      if (recordChars > RECORD_CHARS_MAX) {
        throw new MalformedCsvException(
            line,
            "the record has more than %d characters: is a closing quote missing?"
                .formatted(RECORD_CHARS_MAX));
      }
      int count = super.read(into, from, length);
      recordChars += count;
      return count;
    }
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
