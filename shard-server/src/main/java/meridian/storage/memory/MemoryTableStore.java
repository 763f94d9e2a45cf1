package meridian.storage.memory;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.model.ShardId;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.StateFlush;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.BlockCodec;
import meridian.storage.tables.Merge;
import meridian.storage.tables.Scrub;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// A [TableStore] on a simulated disk. It merges after each flush, and scrubs when its replicas ask
/// for damage.
final class MemoryTableStore extends TableStore {
  /// Decides whether to leave a merge uncommitted until after the next flush.
  private final BooleanSupplier pauses;

  private boolean isMerging;
  private boolean needsScrub;

  MemoryTableStore(
      Cells catalog,
      MemoryTableFiles files,
      RecordFormat format,
      TableOptions options,
      BooleanSupplier pauses) {
    super(catalog, files, BlockCodec.PLAIN, files, format, options);
    this.pauses = pauses;
  }

  @Override
  public void flush(StateFlush flush) {
    super.flush(flush);
    do {
      if (isMerging) {
        var _ = endMerge();
      }
      Optional<Merge> step = beginMerge();
      step.ifPresent(merge -> merge.write(() -> {}));
      isMerging = step.isPresent();
    } while (isMerging && (isBehind(flush.shard()) || !pauses.getAsBoolean()));
  }

  void scheduleScrub() {
    needsScrub = true;
  }

  @Override
  public List<CorruptRecord> damage(ShardId shard) {
    try {
      for (Scrub scrub = newScrub(); needsScrub; needsScrub = !scrub.isBetweenPasses()) {
        scrub.step(Long.MAX_VALUE, _ -> {}).ifPresent(this::record);
      }
    } catch (LogStore.NoSpace full) {
      // The next call scrubs again.
    }
    return super.damage(shard);
  }
}
