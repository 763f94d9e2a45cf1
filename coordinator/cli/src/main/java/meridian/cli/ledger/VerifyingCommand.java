package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.audit.Export;
import meridian.audit.ExportVerifier;
import meridian.chain.ChainRecord;
import meridian.chain.Header;
import meridian.chain.Heads;
import meridian.chain.InvalidChain;
import meridian.chain.Proof;
import meridian.chain.TrustedHeads;
import meridian.model.ShardId;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base of the commands that verify an export.
abstract class VerifyingCommand extends LedgerSubcommand {
  @Mixin private TrustOptions trust = new TrustOptions();

  @Option(
      names = "--since",
      paramLabel = "HEAD",
      description = "A head file that you kept earlier. The export must continue it.")
  private Optional<Path> since = Optional.empty();

  @Option(names = "--pruned", description = "Accept chains whose oldest segments were removed.")
  private boolean allowsPruned;

  @Option(
      names = "--accept-shards",
      description = "With --pruned: confirm that the export has all shards after a split or merge.")
  private boolean acceptsShards;

  private Heads kept = Heads.NONE;

  /// What a block of the verified export rests on.
  Proof.Basis basis(ShardId shard, long height) {
    return kept.of(shard).filter(head -> height <= head.header().height()).isPresent()
        ? Proof.Basis.HEAD
        : Proof.Basis.SIGNATURES;
  }

  Heads verify(Export export, BiConsumer<Header, List<ChainRecord>> visitor) throws IOException {
    TrustedHeads trusted = trust.with(since);
    kept = trusted.kept();
    var verifier =
        new ExportVerifier(
            export, trusted, allowsPruned, visitor.andThen((header, _) -> reportProgress(header)));
    Heads heads = verifier.verify();
    if (!verifier.hasAllShards() && !acceptsShards) {
      String doubt =
          "a whole shard may be missing from this pruned export: restore the archived segments, or"
              + " compare its shards with `meridian admin status` and specify --accept-shards";
      if (since.isPresent()) {
        throw new InvalidChain(doubt);
      }
      warn(doubt);
    }
    if (export.isIncomplete()) {
      warn("an export is running or was interrupted; blocks above the heads were ignored");
    }
    note(
        since
            .map(file -> "verified: the export continues " + file)
            .orElse(
                "the export is consistent with its own keys; to detect rewritten history, specify --since"));
    return heads;
  }
}
