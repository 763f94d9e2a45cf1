package meridian.cli.ledger;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.audit.AuditFiles;
import meridian.audit.Export;
import meridian.chain.ChainRecord;
import meridian.chain.Head;
import meridian.chain.Header;
import meridian.chain.Heads;
import meridian.model.ShardId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian ledger verify`.
@Command(
    name = "verify",
    description = {
      "Checks every hash and signature of an export, offline.",
      "Exits with 1 at the first fault, and names its shard and block."
    },
    footer = "  meridian ledger verify audit --since may.head --save-head june.head")
final class LedgerVerify extends VerifyingCommand {
  @Parameters(paramLabel = "DIR", description = "The export.")
  private Path directory = Path.of("");

  @Option(
      names = "--save-head",
      paramLabel = "FILE",
      description = "Write the verified heads to this file.")
  private Optional<Path> headFile = Optional.empty();

  private final Map<ShardId, Long> blocks = new TreeMap<>();
  private final Map<ShardId, Long> commits = new TreeMap<>();

  @Override
  void run() throws IOException {
    Heads heads = verify(new Export(directory), this::count);
    if (headFile.isPresent()) {
      AuditFiles.write(headFile.get(), heads.encode());
    }
    show(heads.byShard().values().stream().map(this::row).toList());
  }

  private void count(Header header, List<ChainRecord> records) {
    blocks.merge(header.shard(), 1L, Long::sum);
    commits.merge(
        header.shard(),
        records.stream().filter(ChainRecord.Committed.class::isInstance).count(),
        Long::sum);
  }

  private JsonObject row(Head head) {
    ShardId shard = head.header().shard();
    return Fields.of(head).put("blocks", blocks.get(shard)).put("commits", commits.get(shard));
  }
}
