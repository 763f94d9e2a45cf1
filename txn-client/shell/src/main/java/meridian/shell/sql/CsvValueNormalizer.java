package meridian.shell.sql;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.backup.csv.CsvReader;
import meridian.shell.RowPrinter;
import meridian.sql.catalog.ColumnDefinition;

/// Rewrites the numbers and dates of a CSV file in their standard form. The first rows decide the
/// notation of each column, so a resumed import reads the rest as the interrupted one would have.
final class CsvValueNormalizer {
  private final CsvColumnMapping header;
  private final PrintWriter err;
  private final Map<Integer, ValueNotation> byColumn = new TreeMap<>();
  private final List<Integer> texts = new ArrayList<>();
  private final Set<Integer> noticed = new HashSet<>();

  CsvValueNormalizer(
      CsvColumnMapping header,
      List<CsvReader.Row> first,
      char separator,
      ImportOptions options,
      PrintWriter err) {
    this.header = header;
    this.err = err;
    List<ColumnDefinition> columns = header.columns();
    var file =
        NumberNotation.Evidence.of(
            IntStream.range(0, columns.size())
                .filter(i -> isNumeric(columns.get(i)))
                .boxed()
                .flatMap(i -> sample(first, header.positions().get(i)).stream())
                .toList());
    for (int i = 0; i < columns.size(); i++) {
      ColumnDefinition column = columns.get(i);
      int position = header.positions().get(i);
      if (isNumeric(column)) {
        List<String> sample = sample(first, position);
        byColumn.put(
            i, new NumberNotation(column, sample, file, separator == ';', options.decimal()));
      } else if (FieldConverter.Kind.of(column) == FieldConverter.Kind.DATE) {
        byColumn.put(i, new DateNotation(column, sample(first, position), options));
      } else if (column.type().startsWith("TIME")) {
        byColumn.put(i, DateNotation::time);
      } else if (column.type().startsWith("CHARACTER VARYING")) {
        texts.add(i);
      }
    }
  }

  private static boolean isNumeric(ColumnDefinition column) {
    FieldConverter.Kind kind = FieldConverter.Kind.of(column);
    return kind == FieldConverter.Kind.INTEGER || kind == FieldConverter.Kind.NUMBER;
  }

  private static List<String> sample(List<CsvReader.Row> rows, int position) {
    return rows.stream()
        .filter(row -> row.problem().isEmpty())
        .map(row -> row.fields().get(position).orElse("").strip())
        .toList();
  }

  /// Returns a row's normalized fields. Prints a notice for the first rewritten value of each
  /// column.
  List<Optional<String>> fields(CsvReader.Row row) {
    var fields = new ArrayList<>(header.select(row.fields()));
    for (Map.Entry<Integer, ValueNotation> entry : byColumn.entrySet()) {
      int at = entry.getKey();
      String text = fields.get(at).orElse("").strip();
      String standard = entry.getValue().standard(text);
      if (!standard.equals(text)) {
        fields.set(at, Optional.of(standard));
        if (noticed.add(at)) {
          err.println(
              RowPrinter.escapeControls(
                  "notice: line %d: '%s' in column %s is read as %s, and similar values likewise"
                      .formatted(row.line(), text, header.columns().get(at).name(), standard)));
        }
      }
    }
    reportSpaces(row.line(), fields);
    return fields;
  }

  /// Returns one normalized field of a row, without printing a notice.
  Optional<String> field(CsvReader.Row row, int column) {
    Optional<String> field = row.fields().get(header.positions().get(column));
    ValueNotation notation = byColumn.get(column);
    return notation == null || field.isEmpty()
        ? field
        : Optional.of(notation.standard(field.get().strip()));
  }

  /// Reports leading or trailing spaces, which may be accidental and are invisible in a
  /// spreadsheet.
  private void reportSpaces(long line, List<Optional<String>> fields) {
    for (int at : texts) {
      String text = fields.get(at).orElse("");
      if ((text.startsWith(" ") || text.endsWith(" ")) && noticed.add(at)) {
        err.println(
            RowPrinter.escapeControls(
                "notice: line %d: spaces around the texts in column %s are kept"
                    .formatted(line, header.columns().get(at).name())));
      }
    }
  }
}
