package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.entry.Receipt;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.Completeness;
import meridian.ledger.audit.Export;
import meridian.ledger.format.Head;
import meridian.model.ShardId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger verify`: checks the hashes and signatures of an export offline.
@Command(
    name = "verify",
    description = {
      "Checks every hash and signature of an export, offline. In a federation it also validates every entry.",
      "States the time through which all shards are complete. Later transactions may lack parts.",
      "Exits with 1 at the first fault, and names its shard and block."
    },
    footer = "  meridian ledger verify audit --since may.head --save-head june.head")
final class LedgerVerify extends VerifyingCommand {
  @Mixin private FederationOption federation = new FederationOption();

  @Parameters(paramLabel = "DIR", description = "The export.")
  private Path directory = Path.of("");

  @Option(
      names = "--save-head",
      paramLabel = "FILE",
      description = "Write the verified heads to this file.")
  private Optional<Path> headFile = Optional.empty();

  private final Map<ShardId, Long> blocks = new TreeMap<>();

  @Override
  void run() throws IOException {
    if (federation.isPresent()) {
      verifyFederation();
    } else {
      verifyCluster();
    }
  }

  private void verifyFederation() throws IOException {
    Map<ShardId, Long> entries = new TreeMap<>();
    var verified =
        verify(
            federation,
            directory,
            (block, _) ->
                entries.merge(
                    block.header().shard(),
                    block.entries().stream().filter(leaf -> !Receipt.isReceipt(leaf)).count(),
                    Long::sum));
    finish(
        verified.heads().encode(),
        FederatedOutputFields.of(verified.heads(), "entries", entries),
        verified.completeness());
  }

  private void verifyCluster() throws IOException {
    var verified =
        verify(new Export(directory), (header, _) -> blocks.merge(header.shard(), 1L, Long::sum));
    finish(
        verified.heads().encode(),
        verified.heads().byShard().values().stream().map(head -> row(head, verified)).toList(),
        verified.completeness());
  }

  private JsonObject row(Head head, Verified verified) {
    ShardId shard = head.header().shard();
    return LedgerOutputFields.of(head)
        .put("blocks", blocks.get(shard))
        .put("commits", verified.commits().applyAsLong(shard));
  }

  private void finish(byte[] heads, List<JsonObject> rows, Completeness completeness)
      throws IOException {
    if (headFile.isPresent()) {
      AuditFiles.write(headFile.get(), heads);
    }
    String through = LedgerOutputFields.time(completeness.through());
    show(rows.stream().map(row -> row.put("complete", through)).toList());
  }
}
