package meridian.backup.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.PushbackInputStream;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.EpochCheck;
import meridian.backup.csv.CsvOptions;
import meridian.backup.etcd.EtcdctlJson;
import meridian.backup.text.ImportRun;
import meridian.backup.text.RowParser;
import meridian.backup.text.TextFormat;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.terminal.EncodingConverter;
import meridian.terminal.FormatOption;
import meridian.terminal.OutputFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// `meridian import`: loads keys and values from text, or from a running etcd.
@Command(
    name = "import",
    description = "Puts the keys and values of JSON lines, CSV or etcd into a cluster.",
    exitCodeList = {
      " 0:every row was imported, except those reported by --bad skip",
      " 1:the comparison with etcd found differences",
      " 2:the cutover was refused, because etcd still receives writes",
      " 3:the outcome of a write is unknown; run the same command again",
      "64:invalid arguments",
      "65:a row is invalid; from a file nothing was imported, from a pipe the preceding rows",
      "69:the cluster or etcd is unreachable or refuses the request",
      "73:the target holds other keys or another import from etcd, or another run took over",
      "74:the file could not be read",
      "75:the cluster was recovered or replaced meanwhile, or etcd has compacted a needed revision",
      ExitCode.HELP_NO_PERMISSION
    },
    footer = {
      "  meridian import --connect localhost:7101 --from all.jsonl",
      "  zcat orders.csv.gz | meridian import --connect localhost:7101 --format csv --bad skip",
      "  meridian import --connect localhost:7101 --from-etcd localhost:2379 --follow",
      "  meridian import --connect localhost:7101 --from-etcd localhost:2379 --cutover",
      "  meridian import --connect localhost:7101 --from-etcd localhost:2379 --into etcd"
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
      description =
          "What to do with an invalid row: abort, or skip and report it (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "abort")
  private BadRows bad = BadRows.abort;

  @Option(
      names = "--encoding",
      converter = EncodingConverter.class,
      paramLabel = "NAME",
      description =
          "The encoding of a file that has no byte order mark, such as windows-1252 (default: UTF-8).")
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

  @Mixin private EtcdOptions etcd = new EtcdOptions();

  /// The first key with a deadline that the check of the input has found.
  private Optional<Key> expiring = Optional.empty();

  private interface Input {
    RowParser open() throws IOException;
  }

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
    return format(file).parser(from, csvOptions());
  }

  @Override
  void run(PrintWriter err) throws IOException {
    if (etcd.isSelected()) {
      importRunningEtcd(err);
      return;
    }
    for (var option : spec().commandLine().getParseResult().matchedOptions()) {
      if (Objects.requireNonNull(spec().mixins().get("etcd"))
          .optionsMap()
          .containsKey(option.longestName())) {
        throw new BackupException(ExitCode.USAGE, option.longestName() + " needs --from-etcd");
      }
    }
    boolean isEtcdctl = formatName().filter("etcd"::equalsIgnoreCase).isPresent();
    boolean isCsv = !isEtcdctl && format(file) == TextFormat.CSV;
    if (!isCsv && (separator.isPresent() || headerLine.isPresent())) {
      throw new BackupException(ExitCode.USAGE, "--separator and --header-line need --format csv");
    }
    if (isEtcdctl && encoding.isPresent()) {
      throw new BackupException(ExitCode.USAGE, "--encoding does not apply to --format etcd");
    }
    try (var in =
        new PushbackInputStream(
            file.isPresent() ? Files.newInputStream(file.get()) : System.in,
            EtcdctlJson.LOOKAHEAD_BYTES)) {
      if (isEtcdctl || (!isCsv && EtcdctlJson.startsResponse(in))) {
        importEtcdctl(in, err);
        return;
      }
      // Validate a regular file before writing anything. A pipe can be read only once.
      if (file.filter(Files::isRegularFile).isPresent() && bad == BadRows.abort) {
        check(() -> parser(Files.newInputStream(file.orElseThrow())), err);
      }
      load(() -> parser(in), err);
    }
  }

  private void importRunningEtcd(PrintWriter err) throws IOException {
    if (file.isPresent() || !csvOptions().equals(CsvOptions.NONE)) {
      throw new BackupException(
          ExitCode.USAGE, "an import from etcd reads no file: omit --from and the options for CSV");
    }
    FormatOption output =
        Stream.of(OutputFormat.values())
            .filter(format -> format.name().equalsIgnoreCase(formatName().orElse("table")))
            .findAny()
            .map(FormatOption::of)
            .orElseThrow(
                () ->
                    new BackupException(
                        ExitCode.USAGE, "with --from-etcd, --format is table, json or csv"));
    etcd.run(
        this::open,
        bad == BadRows.skip,
        summary -> {
          JsonNode json = new ObjectMapper().valueToTree(summary);
          output.print(
              json.toString(),
              List.of(
                  json.propertyStream().map(Map.Entry::getKey).toList(),
                  json.valueStream().map(JsonNode::asString).toList()),
              spec());
        },
        err);
  }

  /// Always validates first, through a temporary file if necessary. Otherwise the output of
  /// `--keys-only` would erase values before it is recognized.
  private void importEtcdctl(InputStream in, PrintWriter err) throws IOException {
    if (file.filter(Files::isRegularFile).isPresent()) {
      importEtcdctl(file.orElseThrow(), err);
      return;
    }
    Path copy = Files.createTempFile("meridian-import", ".json");
    copy.toFile().deleteOnExit();
    try (var out = Files.newOutputStream(copy)) {
      in.transferTo(out);
      importEtcdctl(copy, err);
    } finally {
      Files.delete(copy);
    }
  }

  private void importEtcdctl(Path json, PrintWriter err) throws IOException {
    Input input = () -> new EtcdctlJson(Files.newInputStream(json));
    check(input, bad == BadRows.skip ? new PrintWriter(Writer.nullWriter()) : err);
    load(input, err);
  }

  private void check(Input input, PrintWriter err) throws IOException {
    try (RowParser rows = input.open()) {
      new ImportRun(rows, bad == BadRows.skip, err)
          .run("checked", row -> expiring = expiring.or(() -> row.deadline().map(_ -> row.key())));
    }
  }

  private void load(Input input, PrintWriter err) throws IOException {
    try (RowParser rows = input.open();
        Database database = open()) {
      expiring.ifPresent(
          key ->
              FederationChecks.refuse(
                  database, "the expiry of the key " + key, "remove the deadlines from the input"));
      var epoch = EpochCheck.begin(database);
      var writer = new BatchWriter(database.withReservedKeys());
      var messages = FederationChecks.skippedMessages(database, err);
      try {
        new ImportRun(rows, bad == BadRows.skip, err)
            .run(
                "imported",
                row -> {
                  if (!messages.test(row.key())) {
                    writer.put(row);
                  }
                },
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
