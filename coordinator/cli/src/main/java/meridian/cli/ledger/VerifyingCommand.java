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

  Heads verify(Export export, BiConsumer<Header, List<ChainRecord>> visitor) throws IOException {
    Heads heads =
        new ExportVerifier(
                export,
                trust.with(since),
                allowsPruned,
                visitor.andThen((header, _) -> reportProgress(header)))
            .verify();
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
