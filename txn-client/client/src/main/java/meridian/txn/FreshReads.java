package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.ClientMessage.ShardRead;

/// Proves that a statement's reads miss no commit that was acknowledged before the statement began
/// (rule L18).
///
/// A strict answer needs no further proof. A transaction without writes validates the others. That
/// could fail for ever on a busy range, so after a failure a second one reads the ranges at its
/// vote. It cannot be outdated, and its timestamp exceeds all their versions. The statement can
/// then run again on a snapshot at or after that timestamp.
///
/// Each snapshot may lead the statement to other keys. From the second failure on, the ranges are
/// therefore widened to whole indexes, of which a statement reads a bounded number.
final class FreshReads {
  /// Enough attempts for leaders to reserve the ranges against younger writers (rule L6).
  private static final int ATTEMPTS_MAX = TxnId.OFTEN + 3;

  private final Attempt attempt;
  private final TxnRetryLoop run;
  private boolean hasFailed;

  /// The ranges in which the session has seen the timestamps of all those commits. The statement's
  /// reads of them are fresh, and so are reads of any new snapshot.
  private final TxnReadSet proven = new TxnReadSet();

  FreshReads(Attempt attempt, TxnRetryLoop run) {
    this.attempt = attempt;
    this.run = run;
  }

  void add(ShardRead read) {
    proven.add(TxnReadSet.withoutRows(read));
  }

  void clear() {
    proven.truncate(0);
  }

  void forget(Predicate<KeyRange> selected) {
    List<TxnReadSet.ReadInterval> kept =
        proven.since(0).stream().filter(one -> !selected.test(one.range())).toList();
    clear();
    kept.forEach(one -> add(one.read()));
  }

  /// Reports whether reads are fresh. If not, the statement must run again on a new snapshot.
  void confirm(
      List<ShardRead> reads,
      UnaryOperator<KeyRange> widen,
      Consumer<CallbackResult<Boolean>> then) {
    int before = proven.size();
    reads.forEach(this::add);
    List<ShardRead> doubtful = Loops.map(proven.since(before), TxnReadSet.ReadInterval::read);
    proven.truncate(before);
    if (doubtful.isEmpty()) {
      then.accept(new CallbackResult.Ok<>(true));
      return;
    }
    run.validateAside(
        doubtful,
        1,
        end -> {
          if (end instanceof TxnEnd.Committed) {
            doubtful.forEach(this::add);
            then.accept(new CallbackResult.Ok<>(true));
          } else if (reason(end).kind() == AbortReason.Kind.DEADLINE) {
            then.accept(failure(end));
          } else if (hasFailed) {
            List<KeyRange> wide =
                doubtful.stream()
                    .map(read -> widen.apply(read.observed().range()))
                    .distinct()
                    .toList();
            locateAndCatchUp(wide, new TxnReadSet(), then);
          } else {
            hasFailed = true;
            catchUp(doubtful, then);
          }
        });
  }

  /// Finds the shards of the ranges by reading one row from each, and then catches up on them.
  private void locateAndCatchUp(
      List<KeyRange> ranges, TxnReadSet located, Consumer<CallbackResult<Boolean>> then) {
    List<KeyRange> left = ranges.stream().flatMap(range -> located.unread(range).stream()).toList();
    if (left.isEmpty()) {
      catchUp(located.reads(), then);
      return;
    }
    attempt
        .fetchAside(
            Loops.map(left, range -> new Reading.Range(range, 1, false)),
            Timestamp.ZERO,
            page -> located.add(TxnReadSet.withoutRows(toShardEnd(page))),
            () -> locateAndCatchUp(left, located, then),
            why -> then.accept(new CallbackResult.Failed<>(why)))
        .start(Optional.empty(), Long.MAX_VALUE);
  }

  private static ShardRead toShardEnd(Reading.Page page) {
    var range = new KeyRange(page.covered().start(), page.rest().orElse(page.covered()).end());
    return new ShardRead(page.shard(), page.generation(), new Observed(range, Observed.AT_VOTE));
  }

  private void catchUp(List<ShardRead> reads, Consumer<CallbackResult<Boolean>> then) {
    run.validateAside(
        Loops.map(reads, FreshReads::atVote),
        ATTEMPTS_MAX,
        end -> {
          if (end instanceof TxnEnd.Committed) {
            reads.forEach(this::add);
            then.accept(new CallbackResult.Ok<>(false));
          } else {
            // After a migration or a lost race for commit locks, the next run tries again.
            AbortReason.Kind kind = reason(end).kind();
            boolean isTransient =
                kind.isRetriable()
                    && kind != AbortReason.Kind.DEADLINE
                    && kind != AbortReason.Kind.OVERLOADED;
            then.accept(isTransient ? new CallbackResult.Ok<>(false) : failure(end));
          }
        });
  }

  private static ShardRead atVote(ShardRead read) {
    return new ShardRead(
        read.shard(), read.generation(), new Observed(read.observed().range(), Observed.AT_VOTE));
  }

  private static CallbackResult<Boolean> failure(TxnEnd end) {
    return new CallbackResult.Failed<>(new AttemptAbortedException(reason(end)));
  }

  /// An unknown outcome is only a timeout here, since nothing was written.
  private static AbortReason reason(TxnEnd end) {
    return end instanceof TxnEnd.Aborted aborted
        ? aborted.reason()
        : AbortReason.of(AbortReason.Kind.DEADLINE, "no majority confirmed a read in time");
  }
}
