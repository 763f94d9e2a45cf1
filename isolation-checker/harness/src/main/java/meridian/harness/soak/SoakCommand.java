package meridian.harness.soak;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.exit.ExitCode;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.terminal.DurationConverter;
import meridian.terminal.StatusLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian soak`: checks that the resource usage of a permanently degraded cluster stays bounded.
@Command(
    name = "soak",
    description = {
      "Runs a degraded cluster for an hour, and reports resource growth and write pauses.",
      "",
      "Starts three servers on loopback. One has less free space than its headroom, one is killed"
          + " after 5 s and stays dead, and a client repeatedly stalls during"
          + " large responses. Meanwhile each shard has an active queue, and workloads are"
          + " recorded and checked half a minute at a time.",
      "",
      "Growth is measured after the warm-up, in eight equal intervals. In each interval the"
          + " lowest value counts; growth is the median slope between any two intervals, times"
          + " seven. Live heap is measured after a full GC. A class leaks if each interval has"
          + " more instances of it than the previous one.",
      "",
      "Writes to one directory: report.json, soak.svg, and logs and files of the servers."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    subcommands = LargeReadClient.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:nothing grew, writes continued, and the history was strictly serializable",
      " 1:one of these checks failed, or a server exited unexpectedly",
      " 2:inconclusive, for example because the run was too short",
      ExitCode.HELP_USAGE,
      "69:the cluster does not start, or this Java is not a full JDK",
      ExitCode.HELP_INTERNAL,
      ExitCode.HELP_IO
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class SoakCommand implements Callable<Integer> {
  private static final long REPORT_SECONDS_MAX = 30;
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(5);

  /// The longest default warm-up under the mixed load, whose queue must fill and whose first shards
  /// must be emptied, merged and removed.
  private static final Duration MIXED_WARM_UP_MAX = Duration.ofMinutes(10);

  private static final int HEAP_MIB_MIN = 64;

  @Spec private CommandSpec spec;

  @Option(
      names = "--minutes",
      paramLabel = "MINUTES",
      converter = DurationConverter.Minutes.class,
      description = "How long to run (default: 1h).")
  private Duration time = Duration.ofHours(1);

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "NAME",
      description =
          "The faults to apply: dead for the killed server, full for the full disk,"
              + " frozen for the stalling client, or none (default: all three; none with"
              + " --mixed).")
  private List<String> faults = List.of();

  @Option(
      names = "--mixed",
      description =
          "Add a trimmed queue, leases, a feed, a continuous backup and automatic splits. Also fail if a backlog or the p99 latency grows.")
  private boolean isMixed;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description =
          "Time before growth is measured (default: half the run, at most 5m, or 10m with --mixed).")
  private Optional<Duration> warmUp = Optional.empty();

  @Option(
      names = "--freeze-every",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Time between client stalls (default: 3m).")
  private Duration freezeEvery = Duration.ofMinutes(3);

  @Option(
      names = "--pause-max",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Longest allowed write pause per shard (default: 10s).")
  private Duration pauseMax = Duration.ofSeconds(10);

  @Option(
      names = "--heap",
      paramLabel = "MIB",
      description = "Heap size of each server (default: 256).")
  private int heap = 256;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Recorded transactions per second (default: 60).")
  private int rate = 60;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Output directory (default: soak-TIME).")
  private Optional<Path> out = Optional.empty();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      converter = Report.Format.Converter.class,
      description = "The output format: table (default), json, csv or svg.")
  private Report.Format format = Report.Format.TABLE;

  @Override
  public Integer call() throws InterruptedException {
    Settings settings = settings();

    PrintWriter err = spec.commandLine().getErr();
    StatusLine progress = StatusLine.onStandardError(err);
    if (!RemoteHeap.isSupported()) {
      err.println(
          "meridian: this Java cannot attach to other JVMs: set MERIDIAN_JAVA_HOME to a JDK");
      return ExitCode.UNAVAILABLE;
    }
    Soak soak = new Soak(settings, progress);
    CountDownLatch reported = new CountDownLatch(1);
    Thread hook = new Thread(() -> stop(soak, reported), "meridian-stop-soak");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      Files.createDirectories(settings.out());
      Logging.toFile(settings.out().resolve("soak.log"));
      Report report = soak.run();
      progress.clear();
      Files.writeString(settings.out().resolve("report.json"), report.text(Report.Format.JSON));
      Files.writeString(settings.out().resolve("soak.svg"), report.text(Report.Format.SVG));
      report.print(format, spec.commandLine().getOut());
      return report.standing().exitCode;
    } catch (IOException | RuntimeException failure) {
      progress.clear();
      return ProcessFailure.report(failure, err);
    } finally {
      reported.countDown();
    }
  }

  /// Stops the run after Ctrl-C, and waits for its report.
  private static void stop(Soak soak, CountDownLatch reported) {
    soak.stop();
    try {
      reported.await(REPORT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private Settings settings() {

    Duration longest = isMixed ? MIXED_WARM_UP_MAX : WARM_UP_MAX;
    Duration usual = time.dividedBy(2).compareTo(longest) < 0 ? time.dividedBy(2) : longest;
    Duration warm = warmUp.orElse(usual);
    if (warm.isNegative() || warm.compareTo(time) >= 0) {
      throw usageError("--warm-up: 0 or more, and less than the run's duration");
    }
    if (freezeEvery.toSeconds() < 1 || pauseMax.toSeconds() < 1 || rate < 1) {
      throw usageError("--freeze-every and --pause-max: 1s or more; --rate: 1 or more");
    }
    if (heap < HEAP_MIB_MIN) {
      throw usageError("--heap: " + HEAP_MIB_MIN + " or more");
    }
    Path folder = out.orElse(Path.of("soak-" + System.currentTimeMillis() / 1_000));
    if (Files.exists(folder.resolve("cluster"))) {
      throw usageError(folder + " has the files of another run");
    }
    return new Settings(faults(), time, warm, freezeEvery, pauseMax, heap, rate, isMixed, folder);
  }

  private Set<Fault> faults() {
    if (faults.isEmpty() && !isMixed) {
      return EnumSet.allOf(Fault.class);
    }
    Set<Fault> named = EnumSet.noneOf(Fault.class);
    if (!faults.equals(List.of("none"))) {
      for (String name : faults) {
        named.add(
            Fault.named(name)
                .orElseThrow(
                    () ->
                        usageError(
                            "--faults: unknown value %s; expected none, %s"
                                .formatted(name, String.join(", ", Fault.labels())))));
      }
    }
    return named;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
