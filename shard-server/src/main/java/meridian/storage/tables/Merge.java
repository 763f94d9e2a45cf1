package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogStore;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// One step of a [MergeJob]. It moves large slices that overlap nothing, or rewrites rows into one
/// table. This is the only place where rows are garbage-collected (rule M29).
public final class Merge {
  private static final long PACE_BYTES = 1 << 20;

  final ShardId shard;
  final Space space;
  final MergeJob job;
  final long file;

  private final RowSet rows;
  private final List<Run> inputs;
  private final long horizonSlot;
  private final Predicate<Row> isSettled;
  private final MergePolicy policy;

  /// The files up to this number are to be rewritten, so their slices are not moved.
  private final long outdatedThrough;

  private final RunReader reader;
  private final TableWriter out;

  /// The result of a step: the slices that replace the job's rows before `end`.
  record Written(List<Slice> slices, RowPosition end, long keptGarbageBytes) {}

  Optional<Written> written = Optional.empty();
  Optional<DamagedBlock> damage = Optional.empty();
  boolean lacksSpace;

  /// The spans in which the store has discarded rows since this step began.
  final List<RowSpan> discarded = new ArrayList<>();

  Merge(
      ShardId shard,
      Space space,
      MergeJob job,
      long file,
      ShardView view,
      Predicate<Row> isSettled,
      MergePolicy policy,
      long outdatedThrough,
      RunReader reader) {
    this.shard = shard;
    this.space = space;
    this.job = job;
    this.file = file;
    this.rows = view.rows(space);
    this.inputs = rows.runs().stream().filter(job::includes).toList();
    this.horizonSlot = view.horizonSlot();
    this.isSettled = isSettled;
    this.policy = policy;
    this.outdatedThrough = outdatedThrough;
    this.reader = reader;
    this.out =
        TableWriter.ofMerge(
            reader.blocks().files(), reader.blocks().codec(), policy.options(), file);
  }

  /// Writes the step's table. It uses only immutable data, so flushes can run meanwhile.
  ///
  /// @param pace is called after each megabyte, and may wait or throw
  public void write(Runnable pace) {
    try (out) {
      List<Slice> slices =
          inputs.stream()
              .flatMap(run -> run.overlapping(job.rest()).stream())
              .sorted(Comparator.comparing(slice -> slice.span().from()))
              .toList();
      List<Slice> movable = movable(slices);
      int moved = 0;
      while (moved < movable.size() && movable.get(moved).equals(slices.get(moved))) {
        moved++;
      }
      // A rewrite ends between keys, or the next step could not move the slice that follows.
      RowPosition end =
          moved < movable.size()
              ? RowPosition.before(movable.get(moved).span().from().key())
              : job.rest().to();
      Written step =
          moved > 0
              ? new Written(movable.subList(0, moved), movable.get(moved - 1).span().to(), 0)
              : rewrite(new RowSpan(job.rest().from(), end), pace);
      // The store commits any result that is set, and a full disk may show only in the sync.
      out.finish();
      written = Optional.of(step);
    } catch (DamagedBlock found) {
      damage = Optional.of(new DamageFinder(reader.uncached().blocks()).extend(found, inputs));
    } catch (LogStore.NoSpace full) {
      lacksSpace = true;
      throw full;
    }
  }

  /// Returns those of the sorted slices that need no rewriting.
  private List<Slice> movable(List<Slice> slices) {
    List<Slice> movable = new ArrayList<>();
    RowPosition covered = job.rest().from();
    for (int i = 0; i < slices.size(); i++) {
      Slice slice = slices.get(i);
      RowSpan keys = RowSpan.of(slice.span().keys());
      RowPosition following =
          i + 1 < slices.size() ? slices.get(i + 1).span().from() : job.rest().to();
      // Whole keys count, since another slice may have older versions of this one's last key.
      boolean isAlone = !keys.from().isBefore(covered) && !following.isBefore(keys.to());
      boolean isClean =
          switch (job.purpose()) {
            case COMBINE -> true;
            case COLLECT, COLLECT_PART -> hasOnlyValues(slice.table());
            case COMPACT ->
                hasOnlyValues(slice.table())
                    && slice.bytes() == slice.table().bytes()
                    && slice.table().file() > outdatedThrough;
            case SETTLE -> false;
          };
      if (isAlone && isClean && !policy.isSmall(slice)) {
        movable.add(slice);
      }
      covered = RowPosition.max(covered, slice.span().to());
    }
    return movable;
  }

  private static boolean hasOnlyValues(Table table) {
    return table.deletions() == 0 && table.historyBytes() == 0;
  }

  private Written rewrite(RowSpan span, Runnable pace) {
    List<Run> outside =
        rows.without(span, job::includes, (slice, part) -> new Slice(slice.table(), part, 1))
            .allRuns();
    RowCursor cursor = reader.uncached().allRows(inputs, span);
    TableWriter.Builder table = out.begin(job.bytes() >= policy.options().smallBytes());
    Optional<Key> key = Optional.empty();
    boolean isObsolete = false;
    long keptGarbageBytes = 0;
    long readBytes = 0;
    for (Optional<Row> next = cursor.next(); next.isPresent(); next = cursor.next()) {
      Row row = next.get();
      if (key.isEmpty() || !key.get().equals(row.key())) {
        // The limit on input lets a step that drops most rows free their space early.
        if (table.bytes() >= policy.options().tableBytes()
            || readBytes >= 4 * policy.options().tableBytes()) {
          return new Written(
              table.end(horizonSlot), RowPosition.before(row.key()), keptGarbageBytes);
        }
        key = Optional.of(row.key());
        isObsolete = false;
      }
      if (readBytes / PACE_BYTES != (readBytes + row.sizeBytes()) / PACE_BYTES) {
        pace.run();
      }
      readBytes += row.sizeBytes();
      if (isObsolete) {
        continue;
      }
      isObsolete = row.slot() <= horizonSlot;
      boolean isGarbage = isObsolete && (row.isDeletion() || isSettled.test(row));
      if (!isGarbage || hidesRow(row, outside)) {
        table.add(row);
        keptGarbageBytes +=
            isGarbage || job.purpose() == MergeJob.Purpose.SETTLE ? row.sizeBytes() : 0;
      }
    }
    return new Written(table.end(horizonSlot), span.to(), keptGarbageBytes);
  }

  /// Whether an older row of the key may exist outside this merge, and would reappear.
  private boolean hidesRow(Row row, List<Run> outside) {
    try {
      return reader.newest(outside, row.key(), new Timestamp(row.ts())).isPresent();
    } catch (DamagedBlock unknown) {
      return true;
    }
  }
}
