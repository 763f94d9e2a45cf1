package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.backup.text.TextFormat;
import meridian.client.Database;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The base class of `export` and `import`, with their connection and format options.
@Command(
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    footerHeading = "%nExamples:%n")
abstract class ImportExportCommand implements Callable<Integer> {
  @Mixin private ClusterConnectionOptions connection = new ClusterConnectionOptions();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "The file's format: jsonl or csv (default: by the file's extension, or else"
              + " jsonl). An import also accepts etcd, for the JSON that etcdctl prints.")
  private Optional<String> format = Optional.empty();

  @Spec private CommandSpec spec;

  private final String goOn;

  /// @param goOn recovery advice, appended to cluster and I/O errors
  ImportExportCommand(String goOn) {
    this.goOn = goOn;
  }

  @Override
  public final Integer call() {
    return CommandBody.of(spec, goOn, (out, err) -> run(err));
  }

  /// @param err receives progress reports
  abstract void run(PrintWriter err) throws IOException;

  final Database open() {
    return connection.open(spec.commandLine().getErr());
  }

  /// Returns the format given by `--format`, or else by the file's extension.
  final TextFormat format(Optional<Path> file) {
    return TextFormat.of(format, file);
  }

  final Optional<String> formatName() {
    return format;
  }

  final CommandSpec spec() {
    return spec;
  }
}
