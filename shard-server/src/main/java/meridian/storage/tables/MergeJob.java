package meridian.storage.tables;

import java.util.Comparator;
import java.util.List;
import meridian.model.Loops;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// The merge of some runs into the first of them. It advances through its span in steps, and
/// commits after each, so it needs little free space.
///
/// @param runs the ids of the runs
/// @param rest the span that remains
/// @param bytes the size of the runs at the start
record MergeJob(Purpose purpose, List<Long> runs, RowSpan rest, long bytes) {
  enum Purpose {
    /// Reduces the number of runs or slices.
    COMBINE,

    /// Drops old versions and deletions.
    COLLECT,
    /// The same without the largest runs, whose rows some deletions must go on hiding.
    COLLECT_PART,

    /// Drops all garbage from all runs, including the rows that trimmed slices have left behind.
    COMPACT,

    /// Drops settled outcomes.
    SETTLE;

    boolean collects() {
      return this == COLLECT || this == COLLECT_PART || this == COMPACT;
    }
  }

  /// Creates a job whose destination is the largest of the runs.
  static MergeJob of(Purpose purpose, List<Run> runs, RowSpan span) {
    List<Long> ids =
        runs.stream().sorted(Comparator.comparingLong(run -> -run.bytes())).map(Run::id).toList();
    return new MergeJob(purpose, ids, span, Loops.sum(runs, Run::bytes));
  }

  boolean includes(Run run) {
    return runs.contains(run.id());
  }

  MergeJob from(RowPosition next) {
    return new MergeJob(purpose, runs, new RowSpan(next, rest.to()), bytes);
  }
}
