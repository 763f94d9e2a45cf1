package meridian.cli.learner;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.cli.ledger.FederationOption;
import meridian.cli.ledger.TrustOptions;
import meridian.client.Login;
import meridian.exit.ExitCode;
import meridian.ledger.audit.AuditException;
import meridian.ledger.format.InvalidChain;
import meridian.net.HostPort;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.lmdb.StorageKeys;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian learner`: runs a process that keeps a verified, read-only copy of a cluster.
@Command(
    name = "learner",
    description = {
      "Keeps a verified, read-only copy of a federation, or of a cluster that has a ledger.",
      "",
      "A learner trusts no single replica, and serves snapshot reads and SQL queries to ordinary clients. It logs in with MERIDIAN_USER and MERIDIAN_PASSWORD, and requires the right to read all keys. SIGTERM stops it."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_USAGE,
      "65:the head file, the export or the stored copy is damaged",
      "69:the port is in use",
      "73:the data directory cannot be created, is in use, or is not a learner's",
      "74:a file cannot be read, or the disk is full or has failed",
      "78:the cluster file is invalid"
    },
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian learner --connect db1:7101,db2:7101,db3:7101 --head first.head --data copy",
      "  meridian learner --connect a.example:7101 --cluster first.yaml --tls acme/admin --data copy",
      "  meridian sql --connect localhost:7201"
    })
public final class LearnerCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private TrustOptions trust;
  @Mixin private FederationOption federation;

  @Option(
      names = "--connect",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Servers of the cluster. The learner finds the others through a majority of these. In a federation it uses only these.")
  private List<String> seeds = new ArrayList<>();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private Path data = Path.of("");

  @Option(
      names = "--" + StorageKeys.OPTION,
      paramLabel = "FILE",
      defaultValue = "${env:MERIDIAN_STORAGE_KEY_FILE}",
      description =
          "Encrypt a new data directory with the first key in this file, or open an encrypted one.")
  private Optional<Path> storageKeyFile = Optional.empty();

  @Option(
      names = "--head",
      paramLabel = "FILE",
      description =
          "The head file to trust, from `ledger verify --save-head`. Required on the first start, except in a federation.")
  private Optional<Path> head = Optional.empty();

  @Option(
      names = "--export",
      paramLabel = "DIR",
      description =
          "In a federation: first apply the missing blocks from this export, such as those that the members have pruned.")
  private Optional<Path> export = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates for connecting to the cluster: DIR/NAME as written by"
              + " `meridian cert`, or ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).")
  private String tls = System.getenv().getOrDefault("MERIDIAN_TLS", "");

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description =
          "The address for clients (default: 127.0.0.1:7201). Beyond loopback it requires --listen-tls.")
  private String listen = "127.0.0.1:7201";

  @Option(
      names = "--listen-tls",
      paramLabel = "FILES",
      description = "Certificates for serving clients, as written by `meridian cert gateway`.")
  private String listenTls = "";

  @Option(
      names = "--allow",
      split = ",",
      paramLabel = "IDENTITY",
      description =
          "With --listen-tls: the certificates that may read all keys, each as client/NAME or user/NAME.")
  private List<String> allowed = new ArrayList<>();

  @Override
  public Integer call() {
    // Every flush is atomic, so the process can halt immediately.
    var onSignal = new Thread(() -> Runtime.getRuntime().halt(ExitCode.OK), "meridian-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      Logging.toStandardError();
      var process = new LearnerProcess(config(), this::log);
      if (federation.isPresent()) {
        process.followFederation(federation.trusted(), export);
      } else if (export.isPresent()) {
        throw new IllegalArgumentException(
            "--export is for a federation: add --cluster, or omit it");
      } else {
        process.followLedger();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IllegalArgumentException invalid) {
      return fail(ExitCode.USAGE, invalid, "");
    } catch (AuditException invalid) {
      return fail(invalid.exitCode(), invalid, "");
    } catch (InvalidChain damaged) {
      return fail(ExitCode.DATA, damaged, "");
    } catch (CorruptRecord damaged) {
      return fail(ExitCode.DATA, damaged, ": start again with an empty data directory");
    } catch (LogStore.NoSpace full) {
      return fail(ExitCode.IO, full, "");
    } catch (NoSuchFileException missing) {
      return fail(ExitCode.IO, missing, ": no such file");
    } catch (IOException | RuntimeException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    } finally {
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
    return ExitCode.OK;
  }

  private LearnerConfig config() {
    return new LearnerConfig(
        data,
        storageKeyFile.map(StorageKeys::read),
        seeds.stream().map(HostPort::parse).toList(),
        head,
        trust.accepted(),
        Login.ofEnvironment(),
        certificates(tls),
        HostPort.parse(listen),
        certificates(listenTls),
        allowed);
  }

  private static Optional<Certificates> certificates(String files) {
    return Optional.of(TlsFiles.parse(files, Path.of("")))
        .filter(parsed -> !parsed.isNone())
        .map(Certificates::open);
  }

  private void log(String line) {
    spec.commandLine()
        .getOut()
        .printf("%s %s%n", Instant.now().truncatedTo(ChronoUnit.SECONDS), line)
        .flush();
  }

  private int fail(int exitCode, Exception failure, String remedy) {
    spec.commandLine().getErr().printf("meridian: %s%s%n", failure.getMessage(), remedy).flush();
    return exitCode;
  }
}
