package meridian.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import meridian.federation.audit.ChainSource;
import meridian.ledger.audit.ClusterLedger;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.Exporter;
import meridian.ledger.audit.FederatedLedger;
import meridian.ledger.format.Heads;
import meridian.model.ShardId;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian ledger export`: copies the shards' chains to a directory.
@Command(
    name = "export",
    description = {
      "Copies the chains of all shards, or the blocks that an earlier export lacks.",
      "Requires the right to read all keys. Run it again to resume."
    },
    footer = "  meridian ledger export --at localhost:7101 --out audit")
final class LedgerExport extends LedgerSubcommand {
  @Mixin private FederationOption federation = new FederationOption();
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private TrustOptions trust = new TrustOptions();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description = "A new directory, or an earlier export.")
  private Path out = Path.of("");

  @Option(
      names = "--pruned",
      description = "Start at the oldest blocks that the servers still have.")
  private boolean allowsPruned;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description =
          "How long to wait until all earlier commits are signed (default: 30s). With 0, copy what is already signed.")
  private Duration wait = Duration.ofSeconds(30);

  private final Map<ShardId, Long> copied = new TreeMap<>();

  @Override
  void run() throws IOException {
    if (federation.isPresent()) {
      exportFederation();
    } else {
      exportCluster();
    }
  }

  private void exportFederation() throws IOException {
    try (FederatedLedger ledger = cluster.federatedLedger(wait, federation.trusted())) {
      ChainSource chains = ledger.currentChains();
      federation.export(out).extend(chains, header -> count(header.shard(), header.height()));
      show(FederatedOutputFields.of(chains.heads(), "copied", copied));
    }
  }

  private void exportCluster() throws IOException {
    try (ClusterLedger ledger = cluster.ledger(wait, this::warn)) {
      Heads heads =
          new Exporter(
                  new Export(out),
                  trust.accepted(),
                  allowsPruned,
                  header -> count(header.shard(), header.height()))
              .run(ledger::alignedChains);
      show(
          heads.byShard().values().stream()
              .map(
                  head ->
                      LedgerOutputFields.of(head)
                          .put("copied", copied.getOrDefault(head.header().shard(), 0L)))
              .toList());
    }
  }

  private void count(ShardId shard, long height) {
    copied.merge(shard, 1L, Long::sum);
    reportProgress(shard, height);
  }
}
