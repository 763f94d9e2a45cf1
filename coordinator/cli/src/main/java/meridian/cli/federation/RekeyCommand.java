package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.exit.ExitCode;
import meridian.federation.config.FederatedConfig;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.federation.server.FederatedDataDirectory;
import meridian.model.NodeId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian federation rekey`: creates a new key and data directory for a lost or compromised
/// server.
@Command(
    name = "rekey",
    description = {
      "Creates a new data directory and key for a server whose disk is lost or compromised.",
      "When the server starts, it presents the key to the other members and fetches their state. A member may change one key in 10 minutes."
    },
    footer = {
      "  meridian federation rekey --cluster cluster.yaml --node 1 \\",
      "    --data n1-new --key acme/member.key"
    })
final class RekeyCommand extends FederationSubcommand {
  @Mixin private MemberKeyOption key = new MemberKeyOption();

  @Option(
      names = "--cluster",
      required = true,
      paramLabel = "FILE",
      description = "The current cluster file.")
  private Path cluster = Path.of("");

  @Option(
      names = "--first-cluster",
      paramLabel = "FILE",
      description = "The federation's first cluster file (default: --cluster).")
  private Optional<Path> firstCluster = Optional.empty();

  @Option(names = "--node", required = true, paramLabel = "N", description = "The server's number.")
  private int node;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The server's new data directory.")
  private Path data = Path.of("");

  @Override
  int run() throws IOException {
    Configuration current = FederatedConfig.configurationIn(cluster);
    Member member = key.ownerIn(current);
    List<Long> own = member.servers().stream().map(server -> server.id().number()).toList();
    if (!own.contains((long) node)) {
      throw new IllegalArgumentException(
          "--node: expected a server of %s: %s".formatted(member.name(), own));
    }
    Configuration first = FederatedConfig.configurationIn(firstCluster.orElse(cluster));
    Rekey rekey =
        FederatedDataDirectory.replace(
            data,
            new SigningDomain(first.hash(), SignatureScheme.ED25519),
            new NodeId(node),
            key.signer());
    String id = rekey.server().toString();
    String publicKey = rekey.key().toString();
    format.print(
        JsonObject.of("node", id, "key", publicKey).encode(),
        List.of(List.of("node", "key"), List.of(id, publicKey)),
        spec);
    note(
        "The key takes effect when the server starts with --data %s. Put it into later cluster files, and leave the first one unchanged."
            .formatted(data));
    note(
        "The new disk will trust the members in its --cluster file. Check that these are the current ones: "
            + String.join(", ", current.members().stream().map(Member::name).toList()));
    return ExitCode.OK;
  }
}
