package meridian.cli.ledger;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import meridian.admin.client.AdminClient;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.federation.audit.ConfigurationHistory;
import meridian.ledger.audit.ClusterLedger;
import meridian.ledger.audit.FederatedLedger;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Option;

/// The options for connecting to the cluster.
final class ClusterOptions {
  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The client address of any server. Separate several with commas.")
  private String at = "";

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).")
  private String tls = System.getenv().getOrDefault("MERIDIAN_TLS", "");

  ClusterLedger ledger(Duration wait, Consumer<String> warnings) {

    return new ClusterLedger(AdminClient.of(at, tls), checked(wait), warnings);
  }

  FederatedLedger federatedLedger(Duration wait, ConfigurationHistory trusted) {
    return new FederatedLedger(at, tls, checked(wait), trusted);
  }

  private static Duration checked(Duration wait) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("--wait must not be negative");
    }
    return wait;
  }

  Database database() {
    return Meridian.connect(
        at.replaceAll("https?://", ""),
        Options.defaults().withTls(TlsFiles.parse(tls, Path.of(""))));
  }
}
