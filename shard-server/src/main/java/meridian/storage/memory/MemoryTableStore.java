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
import meridian.storage.tables.GarbageSurvey;
import meridian.storage.tables.Merge;
import meridian.storage.tables.Scrub;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// A [TableStore] on a simulated disk. It surveys and merges after each flush, and scrubs when its
/// replicas ask for damage.
final class MemoryTableStore extends TableStore {
  /// The store has no clock, so each flush counts as this much time.
  private static final long MICROS_PER_FLUSH = 3_000_000;

  /// Decides whether to leave a merge uncommitted until after the next flush.
  private final BooleanSupplier pauses;

  private boolean isMerging;
  private boolean needsScrub;
  private boolean failsNextMerge;
  private final MemoryTableFiles files;
  private final GarbageSurvey survey = newSurvey(0);
  private long nowMicros;

  MemoryTableStore(
      Cells catalog,
      MemoryTableFiles files,
      RecordFormat format,
      TableOptions options,
      BooleanSupplier pauses) {
    super(catalog, files, BlockCodec.PLAIN, files, format, options);
    this.pauses = pauses;
    this.files = files;
  }

  @Override
  public void flush(StateFlush flush) {
    super.flush(flush);
    replenishReserve();
    nowMicros += MICROS_PER_FLUSH;
    survey.step(nowMicros).forEach(this::reclaim);
    do {
      if (isMerging) {
        var _ = endMerge();
      }
      Optional<Merge> step = beginMerge();
      isMerging = step.isPresent() && write(step.get());
    } while (isMerging && (isBehind(flush.shard()) || !pauses.getAsBoolean()));
  }

  /// Writes a step, or ends it for lack of space. The next flush then tries again.
  private boolean write(Merge step) {
    files.failSyncs(failsNextMerge);
    try {
      step.write(() -> {});
      return true;
    } catch (LogStore.NoSpace full) {
      failsNextMerge = false;
      var _ = endMerge();
      return false;
    } finally {
      files.failSyncs(false);
    }
  }

  void failNextMergeSync() {
    failsNextMerge = true;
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
