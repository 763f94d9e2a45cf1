package meridian.cli.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.files.DirectorySync;
import meridian.server.ProcessFailure;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian init`: creates a cluster from servers whose disks are empty.
@Command(
    name = "init",
    description = {
      "Creates a new, empty cluster from servers whose disks are empty.",
      "It waits for all servers of the cluster file and of --join, and changes nothing if one has data.",
      "",
      "  meridian init --at localhost:7101"
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the cluster exists",
      ExitCode.HELP_USAGE,
      "69:a server is unreachable",
      ExitCode.HELP_NO_PERMISSION
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class InitClusterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The health address or client address of a server that the cluster file lists."
              + " Separate several with commas.")
  private String at = "";

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the servers (default: 2m).")
  private Duration timeout = Duration.ofMinutes(2);

  @Option(
      names = "--ignore-unreachable",
      description =
          "Do not wait for --join addresses outside the cluster file, such as a load balancer without healthy servers.")
  private boolean ignoresUnreachable;

  @Option(
      names = "--await-empty",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Servers outside the cluster file that might still hold an existing cluster."
              + " The command waits until each has shown that it is empty, by asking the server"
              + " of --at to let it join.")
  private List<String> awaited = List.of();

  @Option(
      names = "--once",
      paramLabel = "FILE",
      description =
          "Do nothing if this file exists, and create it once the cluster does. For scripts that"
              + " run at every start: keep the file apart from the servers' data.")
  private Optional<Path> record = Optional.empty();

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description =
          "Do nothing after this time, such as 2030-01-31T12:00:00Z. For jobs that can run again"
              + " after a loss, and have no place for the file of --once.")
  private Optional<Instant> deadline = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    if (deadline.filter(Instant.now()::isAfter).isPresent()) {
      spec.commandLine()
          .getOut()
          .printf(
              "no cluster is created after %s: to create one, run `meridian init` without --until%n",
              deadline.get());
      return ExitCode.OK;
    }
    if (record.filter(Files::exists).isPresent()) {
      spec.commandLine()
          .getOut()
          .println("the cluster was created earlier: to create another, delete " + record.get());
      return ExitCode.OK;
    }
    Optional<Path> folder = record.map(file -> file.toAbsolutePath().getParent());
    if (folder.filter(one -> !Files.isDirectory(one) || !Files.isWritable(one)).isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "--once: %s is not a writable directory".formatted(folder.get()));
    }
    int code =
        FailureReporter.report(
            spec,
            () ->
                spec.commandLine()
                    .getOut()
                    .println(new PatientRequest(spec, timeout).send(this::create)));
    return code == ExitCode.OK && record.isPresent() ? remember(record.get()) : code;
  }

  private int remember(Path file) {
    try {
      Files.writeString(file, "", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
      DirectorySync.sync(file.toAbsolutePath().resolveSibling(""));
      return ExitCode.OK;
    } catch (IOException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }

  private String create() throws AdminException, InterruptedException {
    // A new client for each attempt, which chooses among the addresses that answer by then.
    try (AdminClient client = AdminClient.of(at, tls)) {
      return client.send(
          Routes.INIT, new ClusterRequest.Init(ignoresUnreachable, awaited), client.tokenHeaders());
    } catch (AdminException failure) {
      if (FailureReporter.needsLogin(failure)) {
        return "the cluster exists, and has users";
      }
      throw failure;
    }
  }
}
