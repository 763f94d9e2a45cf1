package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.FederationRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.config.MapFile;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `meridian federation depose`: requests a change of a shard's leader.
@Command(
    name = "depose",
    description = {
      "Asks for another leader of a shard.",
      "The leader changes once f + 1 members have asked: two of four."
    },
    footer = "  meridian federation depose s1 --at 127.0.0.1:7101 --tls acme/admin")
final class DeposeCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Parameters(paramLabel = "SHARD", description = "The shard, such as s1.")
  private String shard = "";

  @Override
  int run() throws AdminException, InterruptedException {
    var request = new FederationRequest.Depose(MapFile.shard(shard).number());
    try (AdminClient client = server.client()) {
      String result = client.send(Routes.FEDERATION_DEPOSE, request);
      format.print(JsonObject.of("result", result).encode(), List.of(List.of(result)), spec);
      return ExitCode.OK;
    }
  }
}
