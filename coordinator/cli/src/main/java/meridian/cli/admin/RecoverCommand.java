package meridian.cli.admin;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.RecordJson;
import meridian.admin.RecoveryReport;
import meridian.admin.Routes;
import meridian.backup.BackupException;
import meridian.backup.cli.StorageOptions;
import meridian.backup.format.BackupSeries;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.directory.RecoveryFinding;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.ShardId;
import meridian.terminal.DurationConverter;
import meridian.terminal.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian admin recover`: plans and carries out the recovery from a lost majority.
@Command(
    name = "recover",
    description = {
      "Recovers a cluster that has permanently lost the majority of a shard.",
      "Without --apply it only shows the plan. First start every server that still has its disk. The command can be interrupted and repeated.",
      "",
      "  meridian admin recover --backup ./backup --at localhost:7101",
      "  meridian admin recover --apply --fence n2,n3 --at localhost:7101"
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the plan is shown, or the cluster serves",
      "1:after --apply, the report lists damage",
      "64:invalid arguments, --fence omits an absent server, an absent server answers, or a backup is the better choice",
      "69:no progress within --timeout; repeat the command",
      ExitCode.HELP_NO_PERMISSION
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class RecoverCommand extends ClusterCommand {
  @Option(names = "--apply", description = "Carry out the plan.")
  private boolean applies;

  @Option(
      names = "--fence",
      split = ",",
      paramLabel = "NODE",
      description =
          "The servers whose disks are lost. --apply excludes them permanently, and gives up the commits that only they had.")
  private List<String> lost = List.of();

  @Option(
      names = "--accept-lost-keys",
      description = "Proceed even if a shard is lost or incomplete.")
  private boolean acceptsLostKeys;

  @Option(
      names = "--resume",
      description =
          "Continue a recovery after its survivors have restarted. The fenced servers must be stopped, and lose what they have committed since.")
  private boolean resumes;

  @Option(
      names = "--accept-repeats",
      description =
          "After a recovery or rebuild, stop refusing HTTP and gRPC requests that have a"
              + " request id but no firstEpoch. A request that is repeated from before the"
              + " recovery may then be applied twice.")
  private boolean acceptsRepeats;

  @Option(
      names = "--backup",
      paramLabel = "LOCATION",
      description = "A backup to compare with the survivors. If it is newer, --apply is refused.")
  private Optional<String> backup = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for each step (default: 1m).")
  private Duration timeout = Duration.ofMinutes(1);

  @Mixin private StorageOptions storage = new StorageOptions();
  @Mixin private LostServerCheck lostServers = new LostServerCheck();

  private boolean hasDamage;

  @Override
  void run() throws AdminException, InterruptedException {
    if (acceptsRepeats) {
      acceptRepeats();
      return;
    }
    Optional<Instant> restorable = backup.map(this::restorableTime);
    RecoveryReport plan = ask(new ClusterRequest.Recover(List.of(), false, false, false, true));
    if (plan.due()) {
      lostServers.require(
          plan.absent(), plan.fenced().filter(_ -> resumes).orElse(List.of()), admin, at);
    }
    var advice = new RecoveryAdvice(plan, restorable);
    if (!applies) {
      print(advice.findings(), advice.text());
      return;
    }
    if (plan.due()) {
      TableLayout.print(
          SqlKeyCells.named(table(advice.findings()), () -> admin.client(at)),
          spec.commandLine().getErr());
      spec.commandLine().getErr().flush();
      if (advice.isBackupNewer()) {
        throw new AdminException(
            ErrorReason.INVALID_ARGUMENT, advice.text() + " To recover anyway, omit --backup.");
      }
      if (!lost.containsAll(plan.absent())) {
        throw new AdminException(
            ErrorReason.INVALID_ARGUMENT,
            "nothing was changed: start each absent server that still has its disk. If all those disks are lost, use "
                + advice.options());
      }
    }
    List<RecoveryFinding> findings = new ArrayList<>(plan.due() ? apply(plan) : plan.findings());
    if (plan.due() || (plan.completeThroughMillis().isEmpty() && !findings.isEmpty())) {
      findings.addAll(checkTables(plan.address()));
    }
    hasDamage = findings.stream().anyMatch(RecoveryFinding::isDamage);
    print(
        findings,
        plan.due()
            ? "The cluster serves again. Start servers with empty disks: shards regain their replicas as they join."
            : advice.text());
  }

  private void acceptRepeats() throws AdminException, InterruptedException {
    if (applies) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT,
          "--accept-repeats cannot be combined with --apply: run it after the recovery");
    }
    print(
        ask(new ClusterRequest.Recover(List.of(), false, false, true, false)).findings(),
        "Request ids no longer need firstEpoch.");
  }

  @Override
  int exitCode() {
    return hasDamage ? ExitCode.FAILED : ExitCode.OK;
  }

  private List<RecoveryFinding> apply(RecoveryReport plan)
      throws AdminException, InterruptedException {
    var request = new ClusterRequest.Recover(plan.absent(), acceptsLostKeys, resumes, false, false);
    RecoveryReport step;
    do {
      step = ask(request);
      step.progress().ifPresent(spec.commandLine().getErr()::println);
    } while (step.due());
    // The directory could not record its own loss before it was rebuilt.
    Stream<RecoveryFinding> ofDirectory =
        plan.findings().stream().filter(one -> one.subject().equals(ShardId.DIRECTORY.toString()));
    return Stream.concat(ofDirectory, step.findings().stream()).toList();
  }

  private RecoveryReport ask(ClusterRequest.Recover request)
      throws AdminException, InterruptedException {
    return new PatientRequest(spec, timeout)
        .send(() -> admin.client(at).send(Routes.RECOVER, request));
  }

  private Instant restorableTime(String location) {
    try {
      return Instant.ofEpochMilli(
          BackupSeries.select(storage.folder(location), Optional.empty()).end().millis());
    } catch (IOException | BackupException unreadable) {
      throw new IllegalArgumentException("--backup: " + unreadable.getMessage(), unreadable);
    }
  }

  /// Checks the SQL tables through the server's own address, or else through `--at`, which may be a
  /// forwarded port.
  private List<RecoveryFinding> checkTables(String address) {
    String endpoints =
        Stream.of(address, at.replaceAll("https?://", ""))
            .distinct()
            .collect(Collectors.joining(","));
    try (Database database =
        Meridian.connect(endpoints, Options.defaults().withTls(admin.tlsFiles()))) {
      return new RecoveredTablesCheck(database, spec.commandLine().getErr()).run();
    } catch (MeridianException | SQLException | IllegalArgumentException failure) {
      return List.of(
          new RecoveryFinding(
              "unchecked",
              "SQL tables",
              failure.getMessage() + "; repeat this command with a client address"));
    }
  }

  private void print(List<RecoveryFinding> findings, String result) {
    if (isJson() || isCsv() || !findings.isEmpty()) {
      show(
          RecordJson.pretty(new TreeMap<>(Map.of("findings", findings, "result", result))),
          table(findings));
    }
    if (!isJson()) {
      (isCsv() ? spec.commandLine().getErr() : spec.commandLine().getOut()).println(result);
    }
  }

  private static List<List<String>> table(List<RecoveryFinding> findings) {
    return Stream.concat(
            Stream.of(List.of("finding", "subject", "detail")),
            findings.stream().map(one -> List.of(one.kind(), one.subject(), one.detail())))
        .toList();
  }
}
