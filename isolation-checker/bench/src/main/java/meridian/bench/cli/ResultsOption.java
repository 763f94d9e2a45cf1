package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.bench.report.ResultLog;
import picocli.CommandLine.Option;

/// The option `--results`.
final class ResultsOption {
  @Option(
      names = "--results",
      paramLabel = "FILE",
      description = "Append each measurement to a file when it finishes, as a line of JSON")
  private Optional<Path> file = Optional.empty();

  ResultLog open() throws IOException {
    try {
      return file.isPresent() ? ResultLog.appendingTo(file.get()) : ResultLog.NONE;
    } catch (IOException failure) {
      throw new IOException(
          "--results must name a writable file in an existing directory: " + failure.getMessage(),
          failure);
    }
  }
}
