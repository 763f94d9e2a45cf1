package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ClaimProof;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.audit.FileKind;
import meridian.federation.audit.ProvenEvidence;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.RowProof;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.ledger.format.TrustedHeads;
import meridian.model.ShardId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger check`: checks a proof offline against a trusted head.
@Command(
    name = "check",
    description = {
      "Checks a proof against a trusted head, offline, and prints what it proves.",
      "Exits with 1 unless the proof is authentic."
    },
    footer = {
      "  meridian ledger check a.proof --head may.head",
      "  meridian ledger check n2.evidence --cluster first.yaml"
    })
final class LedgerCheck extends LedgerSubcommand {
  private static final String ONLY_SIGNED =
      "the proof is signed, but does not lead to the trusted head: request one made with --head";

  @Mixin private FederationOption federation = new FederationOption();
  @Mixin private TrustOptions trust = new TrustOptions();

  @Parameters(paramLabel = "FILE", description = "The proof, or a federation's evidence file.")
  private Path file = Path.of("");

  @Option(
      names = "--head",
      paramLabel = "HEAD",
      description =
          "A head file that you trust, not one that came with the proof. Optional with --cluster.")
  private Optional<Path> headFile = Optional.empty();

  @Option(
      names = "--strict",
      description =
          "Accept the proof only if hashes link it to the head that you trust. By"
              + " default, the servers' signatures also suffice.")
  private boolean isStrict;

  private Proof.Basis weakestBasis = Proof.Basis.HEAD;

  @Override
  void run() throws IOException {
    if (headFile.isEmpty() && (isStrict || !federation.isPresent())) {
      throw new IllegalArgumentException(
          isStrict ? "--strict requires --head" : "specify --head, or --cluster for a federation");
    }
    if (federation.isPresent()) {
      checkFederation();
    } else {
      checkCluster();
    }
  }

  private void checkFederation() throws IOException {
    ConfigurationHistory trusted = federation.trusted();
    Optional<CertifiedHeads> heads = federation.heads(headFile);
    JsonObject proven =
        AuditFiles.read(
            file,
            ConfigurationHistory.FILE_BYTES_MAX,
            bytes -> {
              if (RowProof.matches(bytes)) {
                return checkRow(
                    bytes,
                    part -> ProvenRecord.of(checked(ClaimProof.decode(part, trusted), heads)));
              }
              return FileKind.PROOF.matches(bytes)
                  ? withBasis(
                      FederatedOutputFields.of(checked(ClaimProof.decode(bytes, trusted), heads)))
                  : check(ProvenEvidence.decode(bytes, trusted), heads);
            });
    show(proven);
  }

  private ClaimProof checked(ClaimProof proof, Optional<CertifiedHeads> heads) {
    relyOn(
        heads.map(proof::basis).orElse(Proof.Basis.SIGNATURES),
        proof.block().shard(),
        proof.block().height());
    return proof;
  }

  private JsonObject check(ProvenEvidence proven, Optional<CertifiedHeads> heads) {
    heads.ifPresent(kept -> proven.lineage().requireConsistent(kept.lineage()));
    if (isStrict && !heads.orElseThrow().lineage().has(proven.evidence().view().configuration())) {
      throw new InvalidChain("the trusted head is older than the configuration of the evidence");
    }
    return FederatedOutputFields.of(proven);
  }

  private void checkCluster() throws IOException {
    TrustedHeads trusted = trust.with(headFile);
    Function<byte[], ProvenRecord> checker =
        bytes -> {
          Proof proof = AuditFiles.decodeProof(bytes);
          relyOn(proof.check(trusted), proof.header().shard(), proof.header().height());
          return ProvenRecord.of(proof);
        };
    JsonObject proven =
        AuditFiles.read(
            file,
            RowProof.BYTES_MAX,
            bytes ->
                RowProof.matches(bytes)
                    ? checkRow(bytes, checker)
                    : withBasis(checker.apply(bytes).fields()));
    show(proven);
  }

  private JsonObject checkRow(byte[] bytes, Function<byte[], ProvenRecord> checker) {
    RowProof proof = RowProof.decode(bytes);
    return withBasis(
        LedgerOutputFields.of(
            proof,
            checker.apply(proof.definition().unsafeBytes()).record(),
            checker.apply(proof.row().unsafeBytes()).record()));
  }

  private void relyOn(Proof.Basis basis, ShardId shard, long height) {
    if (basis != Proof.Basis.HEAD) {
      if (isStrict) {
        throw new InvalidChain(shard, height, ONLY_SIGNED);
      }
      weakestBasis = basis;
    }
  }

  private JsonObject withBasis(JsonObject claim) {
    return claim.put("basis", weakestBasis.name().toLowerCase(Locale.ROOT));
  }
}
