package meridian.cli.federation;

import java.nio.file.Path;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.federation.membership.Server;
import meridian.net.HostPort;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Option;

/// The options for connecting to a server of the operator's organization.
final class ServerOptions implements NewPeerCheck.Access {
  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The client address or health address of a server of your organization."
              + " Separate several with commas.")
  private String at = "";

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `federation init`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).")
  private String tls = System.getenv().getOrDefault("MERIDIAN_TLS", "");

  AdminClient client() {
    return AdminClient.of(at, tls);
  }

  /// Connects as a client, which needs the server's client address.
  @Override
  public Database database() {
    return Meridian.connect(at, Options.defaults().withTls(TlsFiles.parse(tls, Path.of(""))));
  }

  @Override
  public FederationStatus status() throws AdminException, InterruptedException {
    return statusAt(at);
  }

  @Override
  public FederationStatus statusOf(Server other) throws AdminException, InterruptedException {
    return statusAt(new HostPort(other.host(), other.port()).toString());
  }

  private FederationStatus statusAt(String address) throws AdminException, InterruptedException {
    try (AdminClient client = AdminClient.of(address, tls)) {
      return client.send(Routes.FEDERATION);
    }
  }
}
