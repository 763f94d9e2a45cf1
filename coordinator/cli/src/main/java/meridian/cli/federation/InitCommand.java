package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.federation.config.FederationSection;
import meridian.federation.membership.Configuration;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.server.MemberFiles;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian federation init`: creates a server's data directory, key and certificate.
@Command(
    name = "init",
    description = {
      "Creates a server's data directory, key and certificate, and prints its lines for the cluster file.",
      "The first call also creates the organization's key member.key, its TLS authority and the client certificate admin. Keep member.key and ca.key off the servers."
    },
    footer = {
      "  meridian federation init --cluster-name trade --member acme \\",
      "    --node 1 --data n1 --address a.example:7101"
    })
final class InitCommand extends FederationSubcommand {
  private static final int PORT_BASE = 7_100;

  @Option(
      names = "--cluster-name",
      required = true,
      paramLabel = "NAME",
      description = "The federation's name.")
  private String cluster = "";

  @Option(
      names = "--member",
      required = true,
      paramLabel = "NAME",
      description = "Your organization's name.")
  private String member = "";

  @Option(
      names = "--node",
      required = true,
      paramLabel = "N",
      description = "The server's number, unique in the federation.")
  private int node;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The server's new data directory.")
  private Path data = Path.of("");

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "The server's client address (default: 127.0.0.1, port 7100 + N).")
  private Optional<String> address = Optional.empty();

  @Option(
      names = "--peer-port",
      paramLabel = "PORT",
      description = "The port for other organizations (default: the client port + 2000).")
  private Optional<Integer> peerPort = Optional.empty();

  @Option(
      names = "--region",
      paramLabel = "NAME",
      description = "The server's region (default: local).")
  private String region = "local";

  @Option(
      names = "--write",
      paramLabel = "PREFIX",
      description =
          "A prefix that the organization may write; may be repeated (default: its name and a slash).")
  private List<String> writable = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The directory of the organization's keys and certificates (default: its name).")
  private Optional<Path> folder = Optional.empty();

  @Override
  int run() throws IOException {
    Cluster.Member server = server();
    int port = peerPort.orElse(server.port() + FederationSection.PEER_PORT_OFFSET);
    require(
        port > 0 && port <= HostPort.PORT_MAX && port != server.port(),
        "--peer-port: expected 1 to 65535, other than the client port");
    var files = new MemberFiles(folder.orElse(Path.of(member)), cluster, member);
    require(
        !files.folder().toAbsolutePath().normalize().startsWith(data.toAbsolutePath().normalize()),
        "--dir must be outside --data: the organization's keys stay off the servers");
    FederatedDataDirectory.requireEmpty(data);
    files.certify(server);
    print(
        files.memberEntry(
            Optional.of(files.authorityFile()),
            writable.isEmpty() ? List.of(member + "/") : writable),
        files.nodeEntry(server, FederatedDataDirectory.create(data).publicKey(), port));
    note(
        "Share these lines and %s with the other members. A new federation's cluster file needs `rules: 3`. Then run:%n  meridian server --cluster FILE --node %d --data %s --tls %s"
            .formatted(files.authorityFile(), node, data, files.serverTls(server.id())));
    return ExitCode.OK;
  }

  private Cluster.Member server() {
    for (String name : List.of(cluster, member, region)) {
      require(
          FederationSection.isName(name),
          "'" + name + "' is not a valid name: expected up to 63 letters, digits, '.', '_' or '-'");
    }
    require(node >= 1 && node <= NodeId.SERVER_MAX, "--node: expected 1 to " + NodeId.SERVER_MAX);
    HostPort client = HostPort.parse(address.orElse("127.0.0.1:" + (PORT_BASE + node)));
    require(
        client.port() > 0 && !client.isAnyAddress(),
        "--address: expected the address at which others reach this server");
    return new Cluster.Member(new NodeId(node), new RegionId(region), client.host(), client.port());
  }

  private void print(String memberEntry, String nodeEntry) {
    if (isTable()) {
      spec.commandLine()
          .getOut()
          .printf(
              "federation:%n  rules: %s%n  members:%n    - %s%nnodes:%n  - %s%n",
              Configuration.RULES_LATEST, memberEntry, nodeEntry)
          .flush();
    } else {
      format.print(
          JsonObject.of("member", memberEntry, "node", nodeEntry).encode(),
          List.of(List.of("member", "node"), List.of(memberEntry, nodeEntry)),
          spec);
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
