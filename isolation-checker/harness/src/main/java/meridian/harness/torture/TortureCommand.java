package meridian.harness.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.checker.format.Json;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.harness.jdbc.JdbcOptions;
import meridian.harness.torture.TortureResult.InvariantStatus;
import meridian.history.Recorder;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.terminal.StatusLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian torture`: checks a cluster's guarantees under fault injection.
@Command(
    name = "torture",
    description = {
      "Runs workloads against a cluster or any SQL database under fault injection, and checks the history.",
      "",
      "Writes to one directory: history.jsonl, what every client saw; history.edn, the same for"
          + " Jepsen's Elle; verdict.json and report.html, the checker's verdict;"
          + " workloads.json, the result of each workload's invariant, and the faults. An"
          + " outcome that the cluster never reported stays unknown.",
      "",
      "With --jdbc, prints the strongest level that held at each of the database's isolation"
          + " levels. Each level gets a directory with history.jsonl, report.html, and an SQL"
          + " file for each kind of anomaly."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:every requested level holds, and so does every invariant",
      " 1:one is violated, a node exited unexpectedly, or a change did not finish",
      " 2:the result is unknown, or a kind of change never succeeded",
      ExitCode.HELP_USAGE,
      "69:the cluster or database cannot be reached, or does not start",
      ExitCode.HELP_INTERNAL,
      ExitCode.HELP_IO,
      ExitCode.HELP_NO_PERMISSION
    },
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian torture --minutes 2",
      "  meridian torture --minutes 60 --nemesis kill,pause,split,merge,join,replace-disk",
      "  meridian torture --sql --nemesis kill,partition",
      "  meridian torture --federation 4",
      "  meridian torture --federation 4 --peer 7",
      "  meridian torture --network",
      "  meridian torture --gateways --nemesis kill,pause",
      "  meridian torture --gateways --workload etcd --nemesis kill,partition,clock,split",
      "  meridian torture --upgrade-from ../meridian-0.5.0/lib",
      "  meridian torture --in-process 5 --nemesis partition,clock --workload bank,list-append",
      "  meridian torture --connect 127.0.0.1:7101 --seconds 20 --expect snapshot",
      "  meridian torture --jdbc jdbc:meridian://localhost:7101 --duration 2s",
      "  meridian torture --jdbc jdbc:postgresql://localhost/test --level snapshot",
      "  meridian torture --jdbc jdbc:mariadb://db1/test --driver mariadb.jar \\",
      "      --replica jdbc:mariadb://db2/test --user test --password-file password \\",
      "      --fault-command ./partition.sh --heal-command ./heal.sh --duration 1m"
    })
public final class TortureCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private TortureOptions options;
  @Mixin private JdbcOptions jdbc;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    StatusLine progress = StatusLine.onStandardError(err);
    jdbc.refuseInapplicable();
    if (jdbc.isSelected()) {
      return jdbc.run(options.shared(), progress);
    }
    options.checkCluster();
    Settings settings = options.settings();
    List<Settings> rounds = options.rounds(settings);
    Path firstHistory = rounds.getFirst().history();
    try {
      if (options.hasNetwork() && !Namespaces.isInside()) {
        return Namespaces.runInside(arguments());
      }
      Files.createDirectories(settings.out());
      if (Files.exists(settings.history()) || Files.exists(firstHistory)) {
        throw new ParameterException(
            spec.commandLine(), settings.out() + " has the history of another run");
      }
      Logging.toFile(settings.out().resolve("torture.log"));
      progress.show("starting the cluster");
      try (ClusterUnderTest target = start(settings)) {
        return run(target, rounds, progress);
      }
    } catch (ClusterUnreachableException unreachable) {
      progress.clear();
      deleteIfEmpty(firstHistory);
      err.println("meridian: " + unreachable.getMessage());
      err.flush();
      return ExitCode.UNAVAILABLE;
    } catch (IOException | UncheckedIOException failure) {
      progress.clear();
      return ProcessFailure.report(failure, err);
    }
  }

  /// Returns the command line of this run, from `torture` on.
  private List<String> arguments() {
    List<String> given = spec.commandLine().getParseResult().expandedArgs();
    return Stream.concat(
            Stream.of("torture"), given.stream().dropWhile(word -> !word.startsWith("-")))
        .toList();
  }

  private ClusterUnderTest start(Settings settings)
      throws ClusterUnreachableException, InterruptedException {
    try {
      return options.target(settings.out().resolve("cluster"));
    } catch (IOException | MeridianException failure) {
      throw new ClusterUnreachableException(String.valueOf(failure.getMessage()));
    }
  }

  /// Runs and checks the rounds in sequence, stopping at the first violation.
  private int run(ClusterUnderTest target, List<Settings> rounds, StatusLine progress)
      throws ClusterUnreachableException, IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Map<ReconfigurationKind, Integer> made = new EnumMap<>(ReconfigurationKind.class);
    InvariantStatus all = InvariantStatus.HOLDS;
    for (int i = 0; i < rounds.size() && all != InvariantStatus.VIOLATED; i++) {
      Settings round = rounds.get(i);
      Files.createDirectories(round.out());
      TortureResult result = record(target, round, progress);
      progress.show("checking");
      Verdict verdict = Verdict.of(round.history(), round.out(), round.levels());
      JepsenExport.write(round.history(), round.out());
      Files.writeString(round.out().resolve("workloads.json"), Json.text(result.asJson(round)));
      progress.clear();
      if (rounds.size() > 1) {
        out.printf("%nround %d of %d%n", i + 1, rounds.size());
      }
      target.measurements().forEach(out::println);
      all = all.and(Summary.round(round, result, verdict, out));
      result.changes().forEach(change -> made.merge(change.kind(), 1, Integer::sum));
    }
    return Summary.run(all, rounds.getFirst().changes(), made, out);
  }

  private static TortureResult record(
      ClusterUnderTest target, Settings settings, StatusLine progress)
      throws ClusterUnreachableException, InterruptedException {
    try (Recorder recorder = Recorder.to(settings.history())) {
      return new Torture(target, settings, progress, recorder).run();
    } catch (MeridianException failure) {
      throw new ClusterUnreachableException(String.valueOf(failure.getMessage()));
    }
  }

  /// Deletes an empty history, so that the same command can be retried.
  private static void deleteIfEmpty(Path history) {
    try {
      if (Files.exists(history) && Files.size(history) == 0) {
        Files.delete(history);
      }
    } catch (IOException stays) {
      // The next run in this directory reports the leftover file.
    }
  }
}
