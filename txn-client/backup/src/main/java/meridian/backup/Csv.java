package meridian.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Rows as CSV, with a first line that names the columns `key`, `value` and `hex`.
final class Csv {
  private static final CsvMapper CSV = new CsvMapper();
  private static final int FIRST_LINE_BYTES = 1_000;

  /// Replaces bytes that are no text. It is half of a surrogate pair, which no text decodes to.
  private static final char NOT_TEXT = Character.MIN_LOW_SURROGATE;

  private Csv() {}

  static final class Printer implements RowPrinter {
    private final SequenceWriter out;

    Printer(OutputStream to) throws IOException {
      CsvSchema columns =
          CsvSchema.builder()
              .addColumn(TextRow.KEY)
              .addColumn(TextRow.VALUE)
              .addColumn(TextRow.HEX)
              .build();
      out = CSV.writer(columns).writeValues(to);
      print(new TextRow(TextRow.KEY, TextRow.VALUE, TextRow.HEX));
    }

    @Override
    public void print(TextRow row) throws IOException {
      out.write(List.of(row.key(), row.value(), row.hex()));
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /// `hex` need not be there, and columns of other names are passed over.
  static final class Parser implements RowParser {
    private final MappingIterator<List<String>> in;
    private final List<String> columns;
    private long number;

    Parser(InputStream from) throws IOException {
      var text = new BufferedInputStream(from);
      ObjectReader reader =
          CSV.readerForListOf(String.class)
              .with(CsvParser.Feature.WRAP_AS_ARRAY)
              .with(CsvParser.Feature.SKIP_EMPTY_LINES)
              .with(CsvSchema.emptySchema().withColumnSeparator(separator(text)));
      try {
        in = isWide(text) ? reader.readValues(text) : reader.readValues(utf8(text));
      } catch (CharConversionException notText) {
        throw new BackupException(Exit.DATA, "the file is not text: save it as CSV in UTF-8");
      }
      columns = record().orElse(List.of());
      if (!columns.contains(TextRow.KEY) || !columns.contains(TextRow.VALUE)) {
        throw new BackupException(
            Exit.DATA, "the first line does not name the columns key and value: " + columns);
      }
    }

    /// Whether it is UTF-16 or UTF-32, which the parser recognizes by itself.
    private static boolean isWide(InputStream in) throws IOException {
      in.mark(2);
      int first = in.read();
      int second = in.read();
      in.reset();
      return first == 0 || second == 0 || first >= 0xfe;
    }

    /// The parser's own decoder gives up on the whole file at a wrong byte, and cannot name the
    /// row.
    private static Reader utf8(InputStream in) throws IOException {
      var text =
          new BufferedReader(
              new InputStreamReader(
                  in,
                  StandardCharsets.UTF_8
                      .newDecoder()
                      .onMalformedInput(CodingErrorAction.REPLACE)
                      .replaceWith(String.valueOf(NOT_TEXT))));
      text.mark(1);
      if (text.read() != '\uFEFF') {
        text.reset();
      }
      return text;
    }

    private static boolean isText(String field) {
      return field.indexOf(NOT_TEXT) < 0 || field.codePoints().noneMatch(c -> c == NOT_TEXT);
    }

    /// Where people write 1,5 for a number, spreadsheets separate columns by semicolons. The first
    /// line has names only, so the first separator in it is the one.
    private static char separator(InputStream in) throws IOException {
      in.mark(FIRST_LINE_BYTES);
      int next = in.read();
      for (int read = 1; read < FIRST_LINE_BYTES && next >= 0; read++) {
        if (next == ',' || next == ';' || next == '\t' || next == '\n') {
          break;
        }
        next = in.read();
      }
      in.reset();
      return next == ';' || next == '\t' ? (char) next : ',';
    }

    @Override
    public Optional<Parsed> next() throws IOException {
      return record().map(this::parsed);
    }

    private Parsed parsed(List<String> fields) {
      if (!fields.stream().allMatch(Parser::isText)) {
        return new Parsed.Bad(
            "it is not UTF-8: convert the file, or write such bytes in hexadecimal with a column hex");
      }
      return fields.size() == columns.size()
          ? new Parsed.Good(
              new TextRow(
                  fields.get(columns.indexOf(TextRow.KEY)),
                  fields.get(columns.indexOf(TextRow.VALUE)),
                  columns.contains(TextRow.HEX) ? fields.get(columns.indexOf(TextRow.HEX)) : ""))
          : new Parsed.Bad("it has %d fields, and not %d".formatted(fields.size(), columns.size()));
    }

    /// Where a quote is missing, nobody knows where the next record begins.
    private Optional<List<String>> record() throws IOException {
      number++;
      try {
        return in.hasNextValue() ? Optional.of(in.nextValue()) : Optional.empty();
      } catch (JsonProcessingException notCsv) {
        throw new BackupException(
            Exit.DATA, "row %d is not CSV: %s".formatted(number, notCsv.getOriginalMessage()));
      } catch (CharConversionException notText) {
        throw new BackupException(Exit.DATA, "row %d or a later one is not text".formatted(number));
      }
    }

    @Override
    public long number() {
      return number;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
