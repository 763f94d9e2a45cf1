package meridian.shell;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.Version;
import meridian.exit.ExitCode;
import meridian.history.Recorder;
import meridian.terminal.DurationConverter;
import meridian.tls.TlsFiles;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian shell`: a shell on a cluster that runs elsewhere.
@Command(
    name = "shell",
    description = "Opens a shell on a running cluster, or runs a script on it.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:a command failed permanently and had no effect",
      " 2:a transaction was aborted by a conflict or timeout and had no effect",
      " 3:the outcome of a transaction is unknown",
      " 4:all commands succeeded, but a cas found an unexpected value and wrote nothing",
      "64:invalid arguments or syntax",
      "69:no coordinator could be reached",
      "74:output or a file could not be written",
      ExitCode.HELP_LOGIN_REFUSED
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian shell --connect localhost:7101",
      "  meridian shell --connect eu-1:7101,us-1:7101 -e 'put a 1; get a'",
      "  meridian shell --connect localhost:7101 --format json < script.txt",
      "  meridian shell --connect eu-1:7101 --tls certs/ana"
    })
public final class ShellCommand implements Callable<Integer> {
  @Option(
      names = {"-c", "--connect"},
      paramLabel = "HOST:PORT,...",
      required = true,
      description =
          "The client addresses of servers or coordinators, the nearest first (default:"
              + " MERIDIAN_CONNECT).",
      defaultValue = "${env:MERIDIAN_CONNECT}")
  private String endpoints = "";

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
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description =
          "How long to wait for the first connection, and for each transaction (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "10s")
  private Duration timeout = Duration.ofSeconds(10);

  @Mixin private ShellOptions shell = new ShellOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Optional<Recorder> recorder;
    Address address;
    Database database;
    try {
      recorder = shell.recorder();
      Options options = options(recorder);
      address = Address.parse(endpoints, options.tls());
      database = Meridian.connect(endpoints, options);
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()));
    } catch (MeridianException failed) {
      return fail(ExitCode.of(failed), failed);
    } catch (UncheckedIOException unwritable) {
      return fail(ExitCode.IO, unwritable);
    }
    try (database) {
      String greeting =
          "Meridian " + Version.CURRENT + ", connected to " + address + ". \\help shows commands.";
      CommandLine line = spec.commandLine();
      return ShellRunner.run(
          database, new Listings(address), shell, greeting, line.getOut(), line.getErr());
    } finally {
      recorder.ifPresent(Recorder::close);
    }
  }

  private Options options(Optional<Recorder> recorder) {

    Options options =
        Options.defaults()
            .withTimeout(timeout)
            .withConnectTimeout(timeout)
            .withTls(TlsFiles.parse(tls, Path.of("")));
    return recorder.map(options::withRecorder).orElse(options);
  }

  private int fail(int exitCode, RuntimeException why) {
    spec.commandLine().getErr().println("error: " + why.getMessage());
    return exitCode;
  }
}
