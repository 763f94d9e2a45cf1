package meridian.cli.federation;

import java.io.PrintWriter;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.terminal.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `meridian federation status`: shows the members, and the shards of one server.
@Command(
    name = "status",
    description = {
      "Shows the members, and the shards of one server.",
      "Exits with 1 if that server is unhealthy. CSV has only the shards."
    },
    footer = "  meridian federation status --at 127.0.0.1:7101 --tls acme/admin")
final class StatusCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Override
  int run() throws AdminException, InterruptedException {
    try (AdminClient client = server.client()) {
      FederationStatus status = client.send(Routes.FEDERATION);
      if (isTable()) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
            "federation %s (%.16s), configuration %d%n%n",
            status.cluster(), status.federation(), status.configuration());
        TableLayout.print(FederationTables.servers(status), out);
        out.println();
        if (!status.quotas().isEmpty()) {
          TableLayout.print(FederationTables.quotas(status), out);
          out.println();
        }
        List<FederationStatus.Peer> peers = status.peers().orElse(List.of());
        if (!peers.isEmpty()) {
          TableLayout.print(FederationTables.peers(peers), out);
          out.println();
        }
      }
      format.print(
          Routes.FEDERATION.answer().writer().apply(status), FederationTables.shards(status), spec);
      status.warnings().forEach(warning -> note("warning: " + warning));
      return status
          .trouble()
          .map(why -> fail(ExitCode.FAILED, status.node() + " is unhealthy: " + why))
          .orElse(ExitCode.OK);
    }
  }
}
