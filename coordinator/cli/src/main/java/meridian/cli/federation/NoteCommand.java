package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.FederationRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.ledger.audit.AuditFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `meridian ledger note`: records a file's hash in a federation's ledger.
@Command(
    name = "note",
    description = {
      "Records a file's SHA-256 hash in the ledger of a federation.",
      "It returns once a quorum has stored the hash: three of four. The file is not sent."
    },
    footer = "  meridian ledger note contract.pdf --at 127.0.0.1:7101 --tls acme/admin")
public final class NoteCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Parameters(paramLabel = "FILE", description = "The file to hash.")
  private Path file = Path.of("");

  @Override
  int run() throws AdminException, IOException, InterruptedException {
    if (!Files.exists(file) || Files.isDirectory(file)) {
      return fail(ExitCode.USAGE, "no such file: " + file);
    }
    String hash = AuditFiles.sha256(file).toString();
    try (AdminClient client = server.client()) {
      String result = client.send(Routes.FEDERATION_NOTE, new FederationRequest.Note(hash));
      format.print(
          JsonObject.of("sha256", hash, "result", result).encode(),
          List.of(List.of("sha256", "result"), List.of(hash, result)),
          spec);
      return ExitCode.OK;
    }
  }
}
