package meridian.backup.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ClusterRowScanner;
import meridian.backup.KeyUtils;
import meridian.backup.ProgressReporter;
import meridian.backup.ReadThrottle;
import meridian.backup.Ticker;
import meridian.backup.job.PinnedSnapshot;
import meridian.backup.store.LockedFile;
import meridian.backup.store.PathReportingOutputStream;
import meridian.backup.text.Csv;
import meridian.backup.text.RowPrinter;
import meridian.backup.text.TextFormat;
import meridian.backup.text.TextRow;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.files.DirectorySync;
import meridian.model.Key;
import meridian.model.KeyRange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian export`: writes a snapshot of a running cluster as text, for other programs.
@Command(
    name = "export",
    description = "Writes the keys and values of one snapshot as JSON lines or CSV.",
    exitCodeList = {
      " 0:everything was written",
      "64:invalid arguments",
      "69:the cluster is unreachable or refuses the request",
      "73:the file already exists, or another export is writing it",
      "74:the file could not be written",
      "75:the cluster no longer has the snapshot",
      ExitCode.HELP_NO_PERMISSION
    },
    footer = {
      "  meridian export --connect localhost:7101 --to all.jsonl",
      "  meridian export --connect localhost:7101 --prefix order/ --format csv | head"
    })
public final class ExportCommand extends ImportExportCommand {
  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "A new file (default: standard output).")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Only the keys with this prefix: text, a tuple, or 0x and hexadecimal digits.",
      defaultValue = "")
  private String prefix = "";

  @Option(
      names = "--guard-formulas",
      description =
          "Put an apostrophe before each CSV cell that begins with =, +, - or @, so that"
              + " a spreadsheet does not run it as a formula. An import does not remove the"
              + " apostrophe.")
  private boolean guardsFormulas;

  @Option(
      names = "--deadlines",
      description = "Add a CSV column for the deadlines of keys that expire.")
  private boolean hasDeadlines;

  public ExportCommand() {
    super("");
  }

  @Override
  void run(PrintWriter err) throws IOException {
    TextFormat as = format(file);
    if (guardsFormulas && as != TextFormat.CSV) {
      throw new BackupException(ExitCode.USAGE, "--guard-formulas needs --format csv");
    }
    Key start = KeyUtils.parse(prefix);
    if (file.isEmpty()) {
      // System.out would hide write errors, such as a full disk.
      export(as, start, new FileOutputStream(FileDescriptor.out), err);
      return;
    }
    Path to = file.get();
    refuseExisting(to);
    // The file gets its final name only once it is complete and durable.
    Path part = to.resolveSibling(to.getFileName() + ".part");
    try (FileChannel out =
        LockedFile.open(part, "another export is writing to " + to + ": name another file")) {
      try {
        out.truncate(0);
        export(as, start, new PathReportingOutputStream(part, Channels.newOutputStream(out)), err);
        out.force(true);
        refuseExisting(to);
      } catch (IOException | RuntimeException failure) {
        Files.deleteIfExists(part); // the partial file may have filled the disk
        throw failure;
      }
      Files.move(part, to, StandardCopyOption.ATOMIC_MOVE);
      DirectorySync.syncParent(to);
    }
  }

  private RowPrinter printer(TextFormat as, OutputStream to) throws IOException {
    return as == TextFormat.CSV
        ? new Csv.Printer(to, guardsFormulas, hasDeadlines)
        : as.printer(to);
  }

  private static void refuseExisting(Path file) {
    if (Files.exists(file)) {
      throw new BackupException(ExitCode.CANNOT_CREATE, file + " already exists: name a new file");
    }
  }

  private void export(TextFormat as, Key start, OutputStream to, PrintWriter err)
      throws IOException {
    var progress = new ProgressReporter(err, "exported");
    KeyRange keys = KeyRange.prefix(start);
    try (Database database = open();
        PinnedSnapshot moment =
            PinnedSnapshot.pin(database, Optional.empty(), keys, Ticker.SYSTEM);
        var rows =
            new ClusterRowScanner(
                database,
                keys,
                moment.reads(),
                new ReadThrottle(0, () -> moment.probe(keys), database::isServerQuiet),
                progress);
        RowPrinter printer = printer(as, new BufferedOutputStream(to))) {
      for (var row = rows.next(); row.isPresent(); row = rows.next()) {
        if (as == TextFormat.CSV && !hasDeadlines && row.get().deadline().isPresent()) {
          throw new BackupException(
              ExitCode.USAGE,
              "the key %s expires, and would be imported without its deadline: add --deadlines"
                  .formatted(row.get().key()));
        }
        printer.print(TextRow.of(row.get()));
      }
      moment.confirm();
    }
    err.println(progress);
  }
}
