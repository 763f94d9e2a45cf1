package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.block.Block;
import meridian.ledger.audit.Completeness;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.ExportVerifier;
import meridian.ledger.audit.FederatedExport;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.ledger.format.TrustedHeads;
import meridian.model.ShardId;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base of the commands that verify an export.
abstract class VerifyingCommand extends LedgerSubcommand {
  @Mixin private TrustOptions trust = new TrustOptions();
  @Mixin private CompletenessOptions extent = new CompletenessOptions();

  @Option(
      names = "--since",
      paramLabel = "HEAD",
      description = "A head file that you kept earlier. The export must continue it.")
  private Optional<Path> since = Optional.empty();

  @Option(names = "--pruned", description = "Accept chains whose oldest segments were removed.")
  private boolean allowsPruned;

  @Option(
      names = "--accept-shards",
      description = "Confirm that the export has the right shards after a split or merge.")
  private boolean acceptsShards;

  private Heads kept = Heads.NONE;
  private final Map<ShardId, Long> keptHeights = new TreeMap<>();

  /// A verified export of an ordinary cluster.
  ///
  /// @param commits the number of each shard's commits up to the time through which it is complete
  record Verified(Heads heads, Completeness completeness, ToLongFunction<ShardId> commits) {}

  /// Returns what authenticates a block of the verified export: the trusted head, or only
  /// signatures.
  Proof.Basis basis(ShardId shard, long height) {
    return height <= keptHeights.getOrDefault(shard, -1L)
        ? Proof.Basis.HEAD
        : Proof.Basis.SIGNATURES;
  }

  FederatedExport.Verified verify(
      FederationOption federation, Path directory, BiConsumer<Block, List<ChainRecord>> visitor)
      throws IOException {
    Optional<CertifiedHeads> trusted = federation.heads(since);
    trusted.ifPresent(
        all ->
            all.heads()
                .forEach(head -> keptHeights.put(head.header().shard(), head.header().height())));
    var verified =
        federation
            .export(directory)
            .verify(
                trusted,
                visitor.andThen(
                    (block, _) -> reportProgress(block.header().shard(), block.height())));
    Completeness completeness = extent.check(verified.completeness());
    note(
        "verified: every signature and entry is valid"
            + since.map(file -> ", and the export continues " + file).orElse(""));
    CompletenessOptions.report(completeness, this);
    return verified;
  }

  Verified verify(Export export, BiConsumer<Header, List<ChainRecord>> visitor) throws IOException {
    TrustedHeads trusted = trust.with(since);
    kept = trusted.kept();
    kept.byShard().forEach((shard, head) -> keptHeights.put(shard, head.header().height()));
    var verifier =
        new ExportVerifier(
            export, trusted, allowsPruned, visitor.andThen((header, _) -> reportProgress(header)));
    Heads heads = verifier.verify();
    if (!verifier.omittedShards().isEmpty()) {
      String doubt =
          "the trusted head does not cover the earlier transactions of the merged shards "
              + verifier.omittedShards();
      if (!acceptsShards) {
        throw new InvalidChain(
            doubt
                + ": their chains were unavailable then, or were forged since. Confirm them"
                + " by other means and specify --accept-shards");
      }
      warn(doubt);
    }
    checkShardNumbers(heads);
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
    Completeness completeness = extent.check(verifier.completeness(heads));
    note(
        since
            .map(file -> "verified: the export continues " + file)
            .orElse(
                "the export is consistent with its own keys; to detect rewritten history, specify --since"));
    CompletenessOptions.report(completeness, this);
    return new Verified(heads, completeness, shard -> verifier.wholeCommits(shard, completeness));
  }

  /// Checks for gaps in the shard numbers. A shard that was split off and later merged away owns no
  /// keys, so if its chain is omitted from the export, the missing number is the only sign (rule
  /// T25).
  private void checkShardNumbers(Heads heads) {
    int expected = 1;
    for (ShardId shard : heads.byShard().keySet()) {
      if (shard.number() > expected) {
        String doubt =
            "the export has no chain of shard "
                + new ShardId(expected)
                + ": history is missing unless that shard has owned no keys since the ledger was turned on";
        if (since.isPresent() && kept.byShard().tailMap(shard).isEmpty() && !acceptsShards) {
          throw new InvalidChain(doubt + ". Export again, or specify --accept-shards");
        }
        warn(doubt);
      }
      expected = shard.number() + 1;
    }
  }
}
