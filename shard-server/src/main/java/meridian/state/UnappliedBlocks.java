package meridian.state;

import java.util.ArrayList;
import java.util.List;
import meridian.entry.LogEntry;
import meridian.ledger.format.ArchivedBlock;
import meridian.model.ShardId;
import meridian.storage.EmptyStateReader;
import meridian.storage.ShardMetadata;

/// Derives the ledger blocks of log entries without applying them to the replica's state. They may
/// not be chosen, and a rebuild may replace even a chosen one (rule N13).
public final class UnappliedBlocks {
  private UnappliedBlocks() {}

  /// @param entries those after the slot of `applied`, in order
  public static List<ArchivedBlock> of(
      ShardId shard, ShardMetadata applied, List<LogEntry> entries) {
    // Blocks depend on no stored version (rule T5), so damage is no obstacle.
    var scratch = new ShardState(shard, new VersionStore(shard, new EmptyStateReader()), applied);
    scratch.markPartialUntil(Long.MAX_VALUE);
    List<ArchivedBlock> blocks = new ArrayList<>();
    for (LogEntry entry : entries) {
      if (entry.slot() == scratch.slot() + 1) {
        scratch.apply(entry);
        scratch.chain().ifPresent(chain -> chain.drainTo(blocks::add));
      }
    }
    return blocks;
  }
}
