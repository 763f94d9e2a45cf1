package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.config.FederationKeys;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.audit.AuditException;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.FederatedExport;
import picocli.CommandLine.Option;

/// Selects a federation's ledger, and names the keys to trust.
public final class FederationOption {
  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description = "Required for a federation: its original cluster file.")
  private Optional<Path> file = Optional.empty();

  public boolean isPresent() {
    return file.isPresent();
  }

  public ConfigurationHistory trusted() {
    Path path = file.orElseThrow();
    try {
      return new ConfigurationHistory(
          FederationKeys.of(ClusterFile.read(path))
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          path + " does not describe a federation: omit --cluster")),
          SignatureScheme.ED25519);
    } catch (BadConfig bad) {
      throw new AuditException(ExitCode.CONFIG, String.join("\n", bad.errors()));
    }
  }

  FederatedExport export(Path directory) {
    return new FederatedExport(new Export(directory), trusted());
  }

  Optional<CertifiedHeads> heads(Optional<Path> headFile) throws IOException {
    return headFile.isEmpty()
        ? Optional.empty()
        : Optional.of(AuditFiles.readHeads(headFile.get(), trusted()));
  }
}
