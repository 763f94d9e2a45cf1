package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import meridian.federation.audit.CertifiedHeads;
import meridian.ledger.audit.ClusterLedger;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.FederatedLedger;
import meridian.ledger.audit.Pruner;
import meridian.model.Timestamp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian ledger prune`: deletes old blocks from the servers once a verified export has them.
@Command(
    name = "prune",
    description = {
      "Verifies an export, and deletes old blocks that it has from the servers.",
      "Requires an administrator. The export is then the only copy of those blocks.",
      "In a federation, a quorum of members must run it with the same --before."
    },
    footer = {
      "  meridian ledger prune --at localhost:7101 --archive audit \\",
      "      --before 2026-01-01T00:00:00Z"
    })
final class LedgerPrune extends VerifyingCommand {
  @Mixin private FederationOption federation = new FederationOption();

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--archive",
      required = true,
      paramLabel = "DIR",
      description = "The export that keeps the blocks.")
  private Path directory = Path.of("");

  @Option(
      names = "--before",
      required = true,
      paramLabel = "TIME",
      description = "Delete blocks older than this, such as 2026-01-01T00:00:00Z.")
  private Instant before = Instant.EPOCH;

  @Option(names = "--dry-run", description = "Show the plan without changing anything.")
  private boolean isDryRun;

  @Override
  void run() throws IOException {
    if (before.isBefore(Instant.EPOCH) || before.isAfter(Instant.now())) {
      throw new IllegalArgumentException("--before must be between 1970 and now");
    }
    if (federation.isPresent()) {
      pruneFederation();
    } else {
      pruneCluster();
    }
  }

  private void pruneFederation() throws IOException {
    try (FederatedLedger ledger = cluster.federatedLedger(Duration.ZERO, federation.trusted())) {
      CertifiedHeads verified = verify(federation, directory, (_, _) -> {}).heads();
      List<Pruner.Step> steps =
          ledger.planPruning(
              federation.export(directory).chains(verified),
              Timestamp.ofMillis(before.toEpochMilli()));
      show(
          steps.stream()
              .map(step -> row(step).put("state", isDryRun ? "planned" : ledger.consent(step)))
              .toList());
      if (isDryRun || steps.isEmpty()) {
        note("nothing was deleted");
      }
    }
  }

  private void pruneCluster() throws IOException {
    var export = new Export(directory);
    try (ClusterLedger ledger = cluster.ledger(Duration.ZERO, this::warn)) {
      var pruner = new Pruner(ledger, export);
      List<Pruner.Step> steps =
          pruner.plan(
              verify(export, (_, _) -> {}).heads(), Timestamp.ofMillis(before.toEpochMilli()));
      show(steps.stream().map(LedgerPrune::row).toList());
      if (isDryRun || steps.isEmpty()) {
        note("nothing was deleted");
      } else {
        steps.forEach(pruner::execute);
        note("the servers are deleting these blocks");
      }
    }
  }

  private static JsonObject row(Pruner.Step step) {
    return JsonObject.of(
        "shard",
        step.shard().toString(),
        "server",
        step.server(),
        "first",
        step.from(),
        "last",
        step.below() - 1);
  }
}
