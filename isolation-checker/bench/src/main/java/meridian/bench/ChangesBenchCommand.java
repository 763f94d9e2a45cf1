package meridian.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import meridian.client.MeridianException;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian bench changes`: measures copies, splits and idle shards.
@Command(
    name = "changes",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures what moving and splitting shards costs, on clusters of its own.",
      "",
      "copy    a replica moves 100 ms away, while 64 clients make transfers",
      "growth  puts in 16 shards that were one, against 16 from the start",
      "idle    processor time of 200 shards without clients, against 4"
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian bench changes",
      "  meridian bench changes --measure copy --mebibytes 200"
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class ChangesBenchCommand implements Callable<Integer> {
  enum Measure {
    copy,
    growth,
    idle
  }

  @Option(
      names = "--measure",
      paramLabel = "WHAT",
      split = ",",
      defaultValue = "copy,growth,idle",
      description = "copy, growth or idle (all three)")
  private List<Measure> measures = List.of();

  @Option(
      names = "--mebibytes",
      paramLabel = "N",
      defaultValue = "1024",
      description = "In the replica that moves (1024)")
  private int mebibytes;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "Before anything counts (120)")
  private int warmUp;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "That count (60)")
  private int seconds;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where clusters go meanwhile (the folder for temporary files)")
  private Path data = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table, json or csv")
  private FigureFormat format = FigureFormat.table;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    require(mebibytes > 0, "--mebibytes is 1 or more");
    require(warmUp >= 0, "--warm-up is 0 or more");
    require(seconds > 0, "--seconds is 1 or more");
    require(Files.isDirectory(data), "--data names no folder: " + data);
    var bench =
        new ChangesBench(
            Duration.ofSeconds(warmUp),
            Duration.ofSeconds(seconds),
            data,
            spec.commandLine().getErr());
    Map<String, Double> figures = new LinkedHashMap<>();
    try {
      for (Measure measure : measures) {
        figures.putAll(
            switch (measure) {
              case copy -> bench.copy(mebibytes);
              case growth -> bench.growth();
              case idle -> bench.idle();
            });
      }
      format.print(List.of(figures), spec.commandLine().getOut());
      return ExitCode.OK;
    } catch (CannotMeasure | MeridianException | IOException failure) {
      spec.commandLine().getErr().println("meridian: " + failure.getMessage());
      return failure instanceof IOException ? ExitCode.IO : ExitCode.UNAVAILABLE;
    }
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
