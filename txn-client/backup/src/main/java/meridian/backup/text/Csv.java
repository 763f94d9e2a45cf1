package meridian.backup.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.backup.csv.CsvOptions;
import meridian.backup.csv.CsvReader;
import meridian.backup.csv.MalformedCsvException;
import meridian.backup.text.RowParser.Parsed;
import meridian.exit.ExitCode;
import meridian.terminal.CsvFields;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SequenceWriter;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvSchema;
import tools.jackson.dataformat.csv.CsvWriteFeature;

/// Rows as CSV, with a first line that names the columns `key`, `value` and `hex`.
public final class Csv {
  private static final CsvMapper CSV = new CsvMapper();

  private Csv() {}

  public static final class Printer implements RowPrinter {
    private final SequenceWriter out;
    private final boolean guardsFormulas;
    private final boolean hasDeadlines;

    public Printer(OutputStream to, boolean guardsFormulas, boolean hasDeadlines)
        throws IOException {
      this.hasDeadlines = hasDeadlines;
      this.guardsFormulas = guardsFormulas;
      CsvSchema columns =
          CsvSchema.builder()
              .addColumn(TextRow.KEY)
              .addColumn(TextRow.VALUE)
              .addColumn(TextRow.HEX)
              .build();
      ObjectWriter writer =
          CSV.writer(
              hasDeadlines ? columns.rebuild().addColumn(TextRow.DEADLINE).build() : columns);
      out =
          (guardsFormulas ? writer.with(CsvWriteFeature.ALWAYS_QUOTE_STRINGS) : writer)
              .writeValues(to);
      print(new TextRow(TextRow.KEY, TextRow.VALUE, TextRow.HEX, TextRow.DEADLINE));
    }

    @Override
    public void print(TextRow row) throws IOException {
      List<String> cells =
          List.of(row.key(), row.value(), row.hex(), row.deadline())
              .subList(0, hasDeadlines ? 4 : 3);
      JacksonIo.run(
          () ->
              out.write(
                  guardsFormulas ? cells.stream().map(CsvFields::escapeFormula).toList() : cells));
    }

    @Override
    public void close() throws IOException {
      JacksonIo.run(out::close);
    }
  }

  /// Parses CSV rows. The `hex` column is optional, and unknown columns are ignored.
  public static final class Parser implements RowParser {
    private final CsvReader in;
    private final List<String> columns;
    private long number;

    public Parser(InputStream from, CsvOptions options) throws IOException {
      try {
        in = new CsvReader(from, options, Parser::isHeader);
      } catch (MalformedCsvException notCsv) {
        throw refusal(notCsv);
      }
      columns = in.header().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
      if (!isHeader(columns)) {
        throw new BackupException(
            ExitCode.DATA,
            "the first line does not name the columns key and value, once each: " + in.header());
      }
    }

    private static boolean isHeader(List<String> names) {
      return Stream.of(TextRow.KEY, TextRow.VALUE)
          .allMatch(column -> names.stream().filter(column::equalsIgnoreCase).count() == 1);
    }

    @Override
    public List<String> notices() {
      return Stream.concat(in.titleNotice().stream(), in.totalNotice().stream()).toList();
    }

    @Override
    public Optional<Parsed> next() throws IOException {
      try {
        Optional<CsvReader.Row> row = in.next();
        while (row.isPresent() && row.get().isBlank()) {
          row = in.next();
        }
        return row.map(this::parsed);
      } catch (MalformedCsvException notCsv) {
        throw refusal(notCsv);
      }
    }

    private static BackupException refusal(MalformedCsvException notCsv) {
      return new BackupException(ExitCode.DATA, "the file is not CSV: " + notCsv.getMessage());
    }

    private Parsed parsed(CsvReader.Row row) {
      number = row.line();
      return row.problem().isPresent()
          ? new Parsed.Bad(row.problem().get())
          : new Parsed.Good(
              new TextRow(
                  field(row, TextRow.KEY),
                  field(row, TextRow.VALUE),
                  field(row, TextRow.HEX),
                  field(row, TextRow.DEADLINE)));
    }

    private String field(CsvReader.Row row, String column) {
      return columns.contains(column) ? row.fields().get(columns.indexOf(column)).orElse("") : "";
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
