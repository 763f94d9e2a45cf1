package meridian.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.client.Database;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// What `export` and `import` share: a cluster on the one side, and text on the other.
@Command(
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    footerHeading = "%nExamples:%n")
abstract class TextCommand implements Callable<Integer> {
  @Mixin private Connection connection = new Connection();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "jsonl or csv (default: from the file extension, else jsonl).")
  private Optional<String> format = Optional.empty();

  @Spec private CommandSpec spec;

  private final String goOn;

  /// @param goOn what to do after the cluster or a disk has failed
  TextCommand(String goOn) {
    this.goOn = goOn;
  }

  @Override
  public final Integer call() {
    return Attempt.of(spec, goOn, (out, err) -> run(err));
  }

  /// @param err for progress
  abstract void run(PrintWriter err) throws IOException;

  final Database open() {
    return connection.open(spec.commandLine().getErr());
  }

  /// The format that was asked for, or else the file's.
  final TextFormat format(Optional<Path> file) {
    return TextFormat.of(format, file);
  }
}
