package meridian.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import meridian.client.MeridianException;
import meridian.model.Limits;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian bench backup`: measures backup and restore.
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures backup and restore: speed, memory, and what commits lose meanwhile.",
      "",
      "Fills a cluster of its own with values that compress to half, backs it up idle and under"
          + " load, and restores it into a new one. Each command is a process of its own, and its"
          + " start counts."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian bench backup",
      "  meridian bench backup --processes 1 --megabytes 100,10000 --rounds 0"
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class BackupBenchCommand implements Callable<Integer> {
  private static final int SHARDS = 4;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      split = ",",
      defaultValue = "1000",
      description = "Of keys and values (1000); several sizes one after the other")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Of each value (1000)")
  private int valueBytes;

  @Option(names = "--processes", paramLabel = "N", defaultValue = "3", description = "Servers (3)")
  private int processes;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "64",
      description = "That commit during the backup under load (64)")
  private int clients;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "9",
      description = "Of commits with and without a backup, in turn (9); 0 for none")
  private int rounds;

  @Option(
      names = "--full-speed",
      description = "Backups do not slow down for other clients, nor on a busy machine")
  private boolean isFullSpeed;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where clusters and backups go meanwhile (the folder for temporary files)")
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
    BackupBench bench = bench();
    var runs = new ArrayList<Map<String, Double>>();
    try {
      for (int megabytes : sizes) {
        runs.add(bench.run(megabytes, data));
      }
      format.print(runs, spec.commandLine().getOut());
      return ExitCode.OK;
    } catch (CannotMeasure | MeridianException | IOException failure) {
      spec.commandLine().getErr().println("meridian: " + failure.getMessage());
      return failure instanceof IOException ? ExitCode.IO : ExitCode.UNAVAILABLE;
    }
  }

  private BackupBench bench() {
    require(sizes.stream().allMatch(size -> size > 0), "--megabytes is 1 or more");
    require(
        valueBytes > 0 && valueBytes <= Limits.VALUE_BYTES_MAX,
        "--value-bytes is 1 to " + Limits.VALUE_BYTES_MAX);
    require(
        processes > 0 && processes <= ClusterSize.REGIONS.size(),
        "--processes is 1 to " + ClusterSize.REGIONS.size());
    require(clients > 0, "--clients is 1 or more");
    require(rounds >= 0, "--rounds is 0 or more");
    require(Files.isDirectory(data), "--data names no folder: " + data);
    return new BackupBench(
        new ClusterSize(processes, SHARDS),
        valueBytes,
        clients,
        rounds,
        isFullSpeed,
        spec.commandLine().getErr());
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
