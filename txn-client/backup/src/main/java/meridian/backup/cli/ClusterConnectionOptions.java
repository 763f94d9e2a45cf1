package meridian.backup.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.RequestRetrier;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.RetriableException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Option;

/// The command-line options for connecting to a cluster.
final class ClusterConnectionOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = {"-c", "--connect"},
      paramLabel = "HOST:PORT,...",
      description =
          "The client addresses of servers or coordinators, the nearest first (default:"
              + " MERIDIAN_CONNECT).")
  private Optional<String> endpoints = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  /// @throws BackupException if no address was given
  /// @throws meridian.client.MeridianException if no coordinator answers for two minutes
  Database open(PrintWriter err) {
    return open(address(), err);
  }

  /// Returns the address for a restore. It lacks the login if the cluster has no users: an operator
  /// who is logged in for a lost cluster must be able to restore its users into a new one.
  Address restoreTarget(PrintWriter err) {
    Address given = address();
    if (given.login().isEmpty() || admits(given, err)) {
      return given;
    }
    var anonymous = new Address(given.endpoints(), given.tls(), Optional.empty());
    return admits(anonymous, err) ? anonymous : given;
  }

  private static boolean admits(Address cluster, PrintWriter err) {
    try (var _ = open(cluster, err)) {
      return true;
    } catch (MeridianException failure) {
      if (failure.errorReason() != ErrorReason.UNAUTHENTICATED) {
        throw failure;
      }
      return false;
    }
  }

  static Database open(Address cluster, PrintWriter err) {
    Options options = Options.defaults().withTimeout(TIMEOUT);
    var progress = new ProgressReporter(err, "connected");
    return new RequestRetrier()
        .retry(
            () -> {
              try {
                return Meridian.connect(cluster, options);
              } catch (RetriableException notYet) {
                progress.warnOnce(notYet.getMessage() + "; retrying for two minutes");
                throw notYet;
              } catch (IllegalArgumentException unusable) {
                throw new BackupException(ExitCode.USAGE, String.valueOf(unusable.getMessage()));
              }
            });
  }

  Address address() {
    try {
      return Address.parse(where(), TlsFiles.parse(tls, Path.of("")));
    } catch (IllegalArgumentException wrong) {
      throw new BackupException(ExitCode.USAGE, String.valueOf(wrong.getMessage()));
    }
  }

  private String where() {
    return endpoints
        .or(() -> Optional.ofNullable(System.getenv("MERIDIAN_CONNECT")))
        .orElseThrow(
            () ->
                new BackupException(
                    ExitCode.USAGE, "no cluster specified: use --connect HOST:PORT"));
  }
}
