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
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.RetriableException;
import meridian.exit.ExitCode;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Option;

/// The command-line options for connecting to a cluster.
final class ClusterConnectionOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = {"-c", "--connect"},
      paramLabel = "HOST:PORT,...",
      description = "Coordinators to use, the nearest first; or MERIDIAN_CONNECT.")
  private Optional<String> endpoints = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "Certificates for TLS: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE; or MERIDIAN_TLS.",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  /// @throws BackupException if no address was given
  /// @throws meridian.client.MeridianException if no coordinator answers for two minutes
  Database open(PrintWriter err) {
    String where = where();
    try {
      return open(where, TlsFiles.parse(tls, Path.of("")), err);
    } catch (IllegalArgumentException wrong) {
      throw new BackupException(ExitCode.USAGE, String.valueOf(wrong.getMessage()));
    }
  }

  /// Connects with another login, whose user and password need no escaping.
  static Database openAs(Address cluster, PrintWriter err) {
    Login login = cluster.login().orElseThrow();
    return open(login.user() + ":" + login.password() + "@" + cluster, cluster.tls(), err);
  }

  private static Database open(String where, TlsFiles files, PrintWriter err) {
    Options options = Options.defaults().withTls(files).withTimeout(TIMEOUT);
    var progress = new ProgressReporter(err, "connected");
    return new RequestRetrier()
        .retry(
            () -> {
              try {
                return Meridian.connect(where, options);
              } catch (RetriableException notYet) {
                progress.warnOnce(notYet.getMessage() + "; retrying for two minutes");
                throw notYet;
              }
            });
  }

  /// Returns the address that [#open] has accepted.
  Address address() {
    return Address.parse(where(), TlsFiles.parse(tls, Path.of("")));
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
