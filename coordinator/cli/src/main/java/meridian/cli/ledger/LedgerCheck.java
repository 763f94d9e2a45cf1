package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import meridian.audit.AuditFiles;
import meridian.chain.InvalidChain;
import meridian.chain.Proof;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger check`.
@Command(
    name = "check",
    description = {
      "Checks a proof against a trusted head, offline, and prints what it proves.",
      "Exits with 1 unless the proof is authentic."
    },
    footer = "  meridian ledger check a.proof --head may.head")
final class LedgerCheck extends LedgerSubcommand {
  @Mixin private TrustOptions trust = new TrustOptions();

  @Parameters(paramLabel = "FILE", description = "The proof.")
  private Path file = Path.of("");

  @Option(
      names = "--head",
      required = true,
      paramLabel = "HEAD",
      description = "A head file that you trust, not one that came with the proof.")
  private Path headFile = Path.of("");

  @Option(
      names = "--strict",
      description =
          "Require that the head itself commits to the record. Signatures are not enough.")
  private boolean isStrict;

  @Override
  void run() throws IOException {
    Proof proof = AuditFiles.readProof(file);
    Proof.Basis basis = proof.check(trust.with(Optional.of(headFile)));
    if (isStrict && basis != Proof.Basis.HEAD) {
      throw new InvalidChain(
          proof.header().shard(),
          proof.header().height(),
          "the proof is signed, but does not lead to the trusted head: request one made with --head");
    }
    show(Fields.of(proof).put("basis", basis.name().toLowerCase(Locale.ROOT)));
  }
}
