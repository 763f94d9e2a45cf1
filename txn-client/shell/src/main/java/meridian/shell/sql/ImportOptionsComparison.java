package meridian.shell.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.backup.csv.CsvReader;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.SqlError;

/// Reads the imported part of a file again, to find values that other options would change.
final class ImportOptionsComparison {
  private final CsvReader csv;
  private final CsvColumnMapping header;
  private final CsvValueNormalizer notations;
  private final Iterator<CsvReader.Row> first;

  private ImportOptionsComparison(
      InputStream in, Path file, TableDefinition table, ImportOptions options) throws IOException {
    csv = new CsvReader(in, options.csv(), names -> CsvColumnMapping.fits(names, file, table));
    header = CsvColumnMapping.of(csv.header(), file, table);
    List<CsvReader.Row> batch = CsvTableImporter.nextBatch(csv);
    var silent = new PrintWriter(Writer.nullWriter());
    notations = new CsvValueNormalizer(header, batch, csv.separator(), options, silent);
    first = batch.iterator();
  }

  /// Describes the first difference within the first `rows` rows, if any.
  static Optional<String> difference(
      Path file, TableDefinition table, ImportOptions earlier, ImportOptions present, long rows)
      throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.of("a pipe cannot be read again to compare them");
    }
    try (InputStream one = Files.newInputStream(file);
        InputStream other = Files.newInputStream(file)) {
      var before = new ImportOptionsComparison(one, file, table, earlier);
      var now = new ImportOptionsComparison(other, file, table, present);
      if (!before.header.columns().equals(now.header.columns())) {
        return Optional.of("they had other columns");
      }
      Optional<String> difference = Optional.empty();
      for (long row = 0; row < rows && difference.isEmpty(); row++) {
        difference = before.compareNextRow(now);
      }
      return difference;
    }
  }

  private Optional<String> compareNextRow(ImportOptionsComparison now) throws IOException {
    Optional<CsvReader.Row> was = next();
    Optional<CsvReader.Row> is = now.next();
    if (was.isEmpty() || is.isEmpty() || was.get().line() != is.get().line()) {
      return Optional.of("they were other lines of the file");
    }
    for (int i = 0; i < header.columns().size(); i++) {
      Optional<String> old = value(was.get(), i);
      Optional<String> fresh = now.value(is.get(), i);
      if (old.isPresent() && fresh.isPresent() && !old.equals(fresh)) {
        return Optional.of(
            "in line %d, column %s was read as %.60s, and would now be %.60s"
                .formatted(
                    was.get().line(), header.columns().get(i).name(), old.get(), fresh.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<CsvReader.Row> next() throws IOException {
    return first.hasNext() ? Optional.of(first.next()) : csv.next();
  }

  /// Returns a value as these options read it, or empty if they reject it, in which case there is
  /// nothing to compare.
  private Optional<String> value(CsvReader.Row row, int column) {
    if (row.problem().isPresent()) {
      return Optional.empty();
    }
    try {
      return Optional.of(notations.field(row, column).map(text -> "'" + text + "'").orElse("NULL"));
    } catch (SqlError refused) {
      return Optional.empty();
    }
  }
}
