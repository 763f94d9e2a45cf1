package meridian.backup.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.EpochCheck;
import meridian.backup.csv.CsvOptions;
import meridian.backup.text.Csv;
import meridian.backup.text.ImportRun;
import meridian.backup.text.RowParser;
import meridian.backup.text.TextFormat;
import meridian.client.Database;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian import`: loads keys and values from text.
@Command(
    name = "import",
    description = "Puts the keys and values of JSON lines or CSV into a cluster.",
    exitCodeList = {
      " 0:every row was imported, except those reported by --bad skip",
      " 3:the outcome of a write is unknown; run the same command again",
      "64:invalid arguments",
      "65:a row is invalid; from a file nothing was imported, from a pipe the preceding rows",
      "69:the cluster is unreachable or refuses the request",
      "74:the file could not be read",
      "75:the cluster was recovered or replaced meanwhile; run the same command again",
      ExitCode.HELP_NO_PERMISSION
    },
    footer = {
      "  meridian import --connect localhost:7101 --from all.jsonl",
      "  zcat orders.csv.gz | meridian import --connect localhost:7101 --format csv --bad skip"
    })
public final class ImportCommand extends ImportExportCommand {
  @Option(
      names = "--from",
      paramLabel = "FILE",
      description = "The input file (default: standard input).")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--bad",
      paramLabel = "HOW",
      description = "What to do with an invalid row: abort or skip (${DEFAULT-VALUE}).",
      defaultValue = "abort")
  private BadRows bad = BadRows.abort;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "The encoding of a CSV file that is not Unicode, such as windows-1252.")
  private Optional<Charset> encoding = Optional.empty();

  @Option(
      names = "--separator",
      paramLabel = "CHARACTER",
      description = "The CSV separator (default: the header's comma, semicolon or tab).")
  private Optional<Character> separator = Optional.empty();

  @Option(
      names = "--header-line",
      paramLabel = "NUMBER",
      description = "The line number of the CSV header; the lines above it are skipped.")
  private Optional<Integer> headerLine = Optional.empty();

  /// How to handle invalid rows.
  enum BadRows {
    abort,
    skip
  }

  public ImportCommand() {
    super("; run the same command again: imported rows are written again");
  }

  private CsvOptions csvOptions() {
    try {
      return new CsvOptions(encoding, separator, headerLine, Optional.empty());
    } catch (IllegalArgumentException invalid) {
      throw new BackupException(ExitCode.USAGE, String.valueOf(invalid.getMessage()));
    }
  }

  private RowParser parser(InputStream from) throws IOException {
    TextFormat as = format(file);
    return as == TextFormat.CSV ? new Csv.Parser(from, csvOptions()) : as.parser(from);
  }

  @Override
  void run(PrintWriter err) throws IOException {
    if (format(file) != TextFormat.CSV && !csvOptions().equals(CsvOptions.NONE)) {
      throw new BackupException(
          ExitCode.USAGE, "--encoding, --separator and --header-line need --format csv");
    }
    boolean skipsBad = bad == BadRows.skip;
    // Validate a regular file before writing anything. A pipe can be read only once.
    if (file.isPresent() && Files.isRegularFile(file.get()) && !skipsBad) {
      try (RowParser rows = parser(Files.newInputStream(file.get()))) {
        new ImportRun(rows, false, err).run("checked", row -> {});
      }
    }
    try (RowParser rows = parser(file.isPresent() ? Files.newInputStream(file.get()) : System.in);
        Database database = open()) {
      var epoch = EpochCheck.begin(database);
      var writer = new BatchWriter(database);
      try {
        new ImportRun(rows, skipsBad, err)
            .run(
                "imported",
                writer::put,
                () -> {
                  writer.finish();
                  epoch.confirm();
                });
      } finally {
        rows.notices().forEach(err::println);
        writer.finish(); // from a pipe, the rows before an invalid one are still imported
      }
    }
  }
}
