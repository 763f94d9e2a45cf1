package meridian.validation;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.state.RangeMaxima;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;

/// Validates the ranges that a part has read, in steps of bounded work (rule S12). A range may hold
/// millions of deleted keys. Between steps it must be told of every write that is logged.
public final class RangeValidation {
  private final List<Observed> ranges;
  private final WorkLimits budgets;

  /// The index of the range that is being scanned, and the key at which the scan resumes.
  private int current;

  private Optional<Key> resumeAt = Optional.empty();

  /// Tests whether any of the ranges contains a key. It is built on demand, since most validations
  /// end in one step and never need it.
  private Optional<Predicate<Key>> covered = Optional.empty();

  private Timestamp above = Timestamp.ZERO;
  private Optional<AbortReason> conflict = Optional.empty();

  public RangeValidation(TxnPart part, WorkLimits budgets) {
    this.budgets = budgets;
    this.ranges =
        Loops.any(part.reads(), RangeValidation::needsScan)
            ? part.reads().stream().filter(RangeValidation::needsScan).toList()
            : List.of();
  }

  private static boolean needsScan(Observed read) {
    return !read.range().isPoint();
  }

  public boolean isDone() {
    return conflict.isPresent() || current == ranges.size();
  }

  /// Continues the scan, with the budget of one read request.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  public void step(LogTail tail) {
    ScanBudget budget = new ScanBudget(budgets);
    while (!isDone() && !budget.isSpent()) {
      Observed read = ranges.get(current);
      KeyRange rest = new KeyRange(resumeAt.orElse(read.range().start()), read.range().end());
      resumeAt = tail.scan(rest, budget, (key, version) -> check(read, key, version));
      budget.visited(0); // A range without keys costs a search, too.
      current += resumeAt.isEmpty() ? 1 : 0;
    }
  }

  /// Checks a version that was logged after the first step: the scan may have passed its key.
  public void written(Key key, Version version) {
    if (covered.isEmpty()) {
      covered = Optional.of(RangeMaxima.union(ranges.stream().map(Observed::range)));
    }
    if (conflict.isPresent() || !covered.get().test(key)) {
      return;
    }
    for (Observed read : ranges) {
      if (read.range().contains(key)) {
        check(read, key, version);
      }
    }
  }

  /// Checks a range deletion that was logged after the first step. It counts as a change even if
  /// the overlap holds no value.
  public void deleted(RangeTombstone tombstone) {
    for (Observed read : ranges) {
      KeyRange overlap = read.range().intersect(tombstone.range());
      if (!overlap.isEmpty()) {
        check(read, overlap.start(), tombstone.deletion());
      }
    }
  }

  private boolean check(Observed read, Key key, Version version) {
    above = Timestamp.max(above, version.ts());
    conflict = conflict.or(() -> Validation.conflict(read, key, version));
    return conflict.isEmpty();
  }

  /// Returns the result, which is valid once [#isDone] returns true.
  public Validation.Result result() {
    return new Validation.Result(above, conflict);
  }
}
