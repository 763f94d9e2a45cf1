package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.TxnRecord;

/// The merges in progress in one space of one shard. Volatile: after a restart, the policy chooses
/// again among the partly merged runs.
final class MergeQueue {
  /// Each flush repays this fraction of a table's size of the debt.
  private static final int FLUSHES_PER_TABLE = 32;

  /// One of this many steps goes to the job that has waited longest.
  private static final int STEPS_PER_FAIR_STEP = 3;

  /// With more runs, combinations make no allowance for collection, since flushes would soon have
  /// to wait.
  private static final int FEW_RUNS_MAX = 20;

  private final MergePolicy policy;

  /// In the order of their last steps.
  private final List<MergeJob> jobs = new ArrayList<>();

  private long steps;

  /// The size of what collections expected to drop, but had to keep. No further one starts until
  /// flushes have repaid it, so that such rows are not rewritten in a loop.
  private long debtBytes;

  /// Identifies the outcomes that the last flush has settled.
  private Optional<Settlement> settlement = Optional.empty();

  /// The outcomes that no participant needs any more (rule G3). Dropping one earlier would let a
  /// late message revive an aborted transaction.
  ///
  /// @param metadata stored metadata, so that the watermark is durable when an outcome disappears
  /// @param map identifies dissolved shards, which no longer ask for outcomes. Without one, the
  ///   store drops only the outcomes that flushes have deleted
  record Settlement(ShardId shard, ShardMetadata metadata, Optional<ShardMap> map) {
    boolean covers(TxnRecord outcome) {
      Timestamp begin = outcome.txn().begin();
      for (ShardId other : outcome.participants()) {
        boolean mayAsk =
            !other.equals(shard) && map.filter(known -> known.isDissolved(other)).isEmpty();
        if (mayAsk && metadata.resolved().getOrDefault(other, Timestamp.ZERO).isBefore(begin)) {
          return false;
        }
      }
      return map.isPresent() && !begin.isAfter(metadata.watermark());
    }
  }

  MergeQueue(MergePolicy policy) {
    this.policy = policy;
  }

  void flushed(Optional<Settlement> settled) {
    settlement = settled;
    debtBytes = Math.max(0, debtBytes - policy.options().tableBytes() / FLUSHES_PER_TABLE);
  }

  Optional<Settlement> settlement() {
    return settlement;
  }

  /// Whether a compaction may take all runs, without making flushes wait until it ends.
  static boolean hasFewRuns(RowSet rows) {
    return rows.runs().size() <= FEW_RUNS_MAX;
  }

  /// Starts a merge of all runs within a span of whole keys. It does the work of the other jobs, so
  /// it ends them instead of waiting for their runs (rule M36).
  void compact(RowSet rows, RowSpan span) {
    jobs.clear();
    if (!rows.runs().isEmpty()) {
      jobs.add(MergeJob.of(MergeJob.Purpose.COMPACT, rows.runs(), span));
    }
  }

  boolean isCompacting() {
    return jobs.stream().anyMatch(job -> job.purpose() == MergeJob.Purpose.COMPACT);
  }

  /// Starts the merges that are due, and returns the one to advance. That is mostly the smallest,
  /// so that a large one does not let runs accumulate. Were it always, a steady supply of small
  /// ones would starve the others, and their runs could never be collected.
  Optional<MergeJob> next(RowSet rows, long horizonSlot) {
    List<Run> idle =
        rows.runs().stream()
            .filter(run -> jobs.stream().noneMatch(job -> job.includes(run)))
            .toList();
    // A settlement only removes the start of each run, so it can pass between other jobs' steps.
    Optional<MergeJob> settling =
        settlement.filter(_ -> debtBytes == 0).flatMap(settled -> settling(rows, settled));
    if (settling.isPresent()) {
      return settling;
    }
    boolean mayCollect =
        debtBytes == 0
            && settlement.isEmpty()
            && jobs.stream().noneMatch(job -> job.purpose().collects());
    Optional<MergeJob> due =
        mayCollect ? policy.collection(rows.runs(), horizonSlot) : Optional.empty();
    // A collection waits for its busy runs, since it would otherwise keep the deletions that hide
    // their rows. Meanwhile no combination takes the others, or some would always be busy.
    boolean hasFewRuns = hasFewRuns(rows);
    Optional<MergeJob> reserving = due.filter(_ -> hasFewRuns);
    List<Run> free =
        idle.stream().filter(run -> reserving.filter(job -> job.includes(run)).isEmpty()).toList();
    due.filter(job -> rows.runs().stream().filter(job::includes).allMatch(idle::contains))
        .or(
            () ->
                hasFewRuns ? policy.combinationByAge(free, horizonSlot) : policy.combination(free))
        .ifPresent(jobs::add);
    return steps % STEPS_PER_FAIR_STEP == STEPS_PER_FAIR_STEP - 1
        ? jobs.stream().findFirst()
        : jobs.stream().min(Comparator.comparingLong(MergeJob::bytes));
  }

  private Optional<MergeJob> settling(RowSet rows, Settlement settled) {
    Optional<MergeJob> begun =
        jobs.stream().filter(job -> job.purpose() == MergeJob.Purpose.SETTLE).findAny();
    RowSpan span = RowKeys.begunThrough(settled.metadata().watermark());
    boolean hasWork =
        rows.runs().stream()
            .flatMap(run -> run.overlapping(span).stream())
            .anyMatch(slice -> settled.map().isPresent() || slice.table().deletions() > 0);
    if (begun.isEmpty() && hasWork) {
      jobs.add(MergeJob.of(MergeJob.Purpose.SETTLE, rows.runs(), span));
      return Optional.of(jobs.getLast());
    }
    return begun;
  }

  /// Ends all jobs, as a restart would. A job that lacks space would otherwise keep its runs for
  /// ever from the collection of later deletions, which alone can free some (rule M34).
  void abandonJobs() {
    jobs.clear();
  }

  /// Records a committed step of a job.
  ///
  /// @param keptBytes the size of the garbage that the step has kept
  void advanced(MergeJob job, RowPosition next, long keptBytes) {
    steps++;
    jobs.remove(job);
    MergeJob rest = job.from(next);
    if (!rest.rest().isEmpty()) {
      jobs.add(rest);
    }
    if (job.purpose() != MergeJob.Purpose.COMBINE) {
      // What a partial collection keeps starts no other, and must not delay the whole one.
      boolean mayRepeat = job.purpose() != MergeJob.Purpose.COLLECT_PART;
      debtBytes += (mayRepeat ? keptBytes : 0) + (rest.rest().isEmpty() ? 1 : 0);
    }
  }
}
