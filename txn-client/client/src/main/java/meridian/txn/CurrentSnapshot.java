package meridian.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;

/// Keeps the reads of an attempt at one timestamp, and lets it use only rows that miss no commit
/// that was acknowledged before it began (rules S20 to S22). Its results are therefore right
/// without a commit, and whatever the clocks say.
///
/// The first read takes its timestamp from the [Ceiling] of its own shards, since asking all shards
/// would reach other regions. A later read may come to a shard with a higher ceiling. The snapshot
/// then *advances* to that ceiling, if everything read so far is the same there. Otherwise the new
/// rows are usable only if they are still current, and the attempt aborts if they are not.
///
/// Only one such step runs at a time. Reads and replies wait for it, so that no page of an earlier
/// timestamp enters the read set while the snapshot advances.
final class CurrentSnapshot {
  /// How long to wait for a ceiling. It may involve shards that the attempt will never read.
  private static final long CEILING_WAIT_MICROS = 3_000_000;

  /// What becomes of a read's reply.
  enum Verdict {
    USE,
    READ_AGAIN
  }

  private final Attempt attempt;
  private final TxnRetryLoop run;
  private final Moment.Current terms;

  /// The answers of the leaders, including those that prove nothing.
  private final List<Ceiling> ceilings = new ArrayList<>();

  /// The proofs for the keys that no ceiling covers.
  private final FreshReads validated;

  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private boolean isBusy;

  /// Whether the snapshot stays at its timestamp, because a row that was read has changed since, or
  /// because others read that timestamp too.
  private boolean isFixed;

  private boolean needsCeiling = true;

  /// The timestamp of the newest version that the attempt has found under one of its locks.
  private Timestamp locked = Timestamp.ZERO;

  CurrentSnapshot(Attempt attempt, TxnRetryLoop run, Moment.Current terms) {
    this.attempt = attempt;
    this.run = run;
    this.terms = terms;
    this.validated = new FreshReads(attempt, run);
  }

  boolean isStrict() {
    return terms.isStrict();
  }

  /// Nearby leaders close a recent timestamp sooner than a follower would learn of it.
  Reading.Mode mode() {
    return Loops.any(ceilings, Ceiling::isDistant) ? Reading.Mode.NEAREST : Reading.Mode.LEADER;
  }

  /// Makes the next read try to advance to the present, unless one request cannot repeat the reads
  /// so far. A long transaction would otherwise take quadratic time.
  void preferPresent() {
    TxnBuffer read = attempt.buffer();
    needsCeiling |=
        isStrict()
            && read.coverage().size() <= Limits.PAGE_ROWS_MAX
            && read.bytesRead() <= Limits.PAGE_BYTES_MAX
            && Loops.sum(read.tallied(), one -> 1 + one.tally().rows()) <= Limits.PAGE_ROWS_MAX;
  }

  /// Makes later reads include the commits that have been acknowledged by now.
  void requirePresent() {
    if (isStrict()) {
      needsCeiling = true;
      ceilings.clear();
      validated.clear();
    }
  }

  /// Keeps the timestamp from now on, because the rows that an advance would compare are gone.
  void stay() {
    isFixed = true;
  }

  /// Notes the version of a row that the attempt has locked.
  void sawUnderLock(Timestamp version) {
    if (isStrict()) {
      locked = Timestamp.max(locked, version);
    }
  }

  /// Whether the snapshot shows an outdated version of a locked row.
  boolean isBehindLocks() {
    return locked.isAfter(attempt.snapshot());
  }

  /// Chooses the timestamp for a read, or only catches up with the locks if there are no ranges.
  void prepare(List<KeyRange> ranges, Runnable whenReady, Consumer<RuntimeException> whenFailed) {
    this.<Boolean>exclusively(
        step -> {
          if (needsCeiling && !isFixed && !ranges.isEmpty()) {
            needsCeiling = false;
            askCeiling(ranges, at -> advance(at, step::finish, step));
          } else if (isBehindLocks() && !attempt.snapshot().equals(Timestamp.ZERO)) {
            advance(locked, step::finish, step);
          } else {
            step.finish(true);
          }
        },
        _ -> whenReady.run(),
        whenFailed);
  }

  /// Decides whether the attempt may use a reply.
  ///
  /// @param asked the ranges of the request
  void check(
      List<Reading.Page> pages,
      ClientMessage.ReadDone reply,
      List<KeyRange> asked,
      Consumer<Verdict> then,
      Consumer<RuntimeException> whenFailed) {
    exclusively(
        step -> {
          List<KeyRange> unasked =
              pages.stream()
                  .filter(
                      page -> !Loops.any(ceilings, one -> one.answersFor(page, reply.mapEpoch())))
                  .map(Reading.Page::covered)
                  .toList();
          Runnable validation = () -> validate(unproven(pages, reply.mapEpoch()), asked, step);
          if (!reply.at().equals(attempt.snapshot())) {
            step.finish(Verdict.READ_AGAIN);
          } else if (unasked.isEmpty() || isFixed) {
            validation.run();
          } else {
            askCeiling(
                Loops.map(unasked, within(asked)),
                at ->
                    advance(
                        at,
                        _ -> {
                          if (reply.at().equals(attempt.snapshot())) {
                            validation.run();
                          } else {
                            step.finish(Verdict.READ_AGAIN);
                          }
                        },
                        step));
          }
        },
        then,
        whenFailed);
  }

  /// Fixes the timestamp at one that is right for all keys of a range, so that readers outside the
  /// attempt can use it. Reports false if the reads so far do not allow that.
  void fix(KeyRange range, Consumer<Boolean> then, Consumer<RuntimeException> whenFailed) {
    exclusively(
        step -> {
          if (Loops.any(proofs(), one -> Loops.any(one.ranges(), known -> known.covers(range)))) {
            isFixed = true;
            step.finish(true);
            return;
          }
          run.awaitCeiling(
              range,
              answer -> {
                switch (answer) {
                  case CallbackResult.Failed<Ceiling>(var why) -> step.fail(why);
                  case CallbackResult.Ok<Ceiling>(Ceiling found) -> fix(found, step);
                }
              });
        },
        then,
        whenFailed);
  }

  private void fix(Ceiling found, Step<Boolean> step) {
    boolean isKnown = Loops.any(proofs(), known -> known.includes(found));
    advance(
        isKnown ? attempt.snapshot() : Timestamp.max(found.at(), run.seen()),
        isReached -> {
          if (isReached) {
            isFixed = true;
            ceilings.add(found.provenAt(attempt.snapshot()));
          }
          step.finish(isReached);
        },
        step);
  }

  /// Reports the timestamp that a read of the ranges should have. Without a proven ceiling, that is
  /// the present, at which a validation is most likely to succeed.
  private void askCeiling(List<KeyRange> ranges, Consumer<Timestamp> then) {
    List<KeyRange> scope = ranges.stream().map(terms.scope()).distinct().toList();
    run.askCeiling(
        scope,
        CEILING_WAIT_MICROS,
        answer -> {
          Ceiling found =
              answer instanceof CallbackResult.Ok<Ceiling>(var value)
                  ? value
                  : Ceiling.unknown(scope, run.clock());
          ceilings.add(found);
          Timestamp at = found.isProven() ? found.at() : Timestamp.max(found.at(), found.clock());
          then.accept(Timestamp.max(at, Timestamp.max(run.seen(), Timestamp.ZERO.next())));
        });
  }

  /// Returns the ceilings that the snapshot has reached.
  private List<Ceiling> proofs() {
    return ceilings.stream()
        .filter(one -> one.isProven() && !one.at().isAfter(attempt.snapshot()))
        .toList();
  }

  private List<ClientMessage.ShardRead> unproven(List<Reading.Page> pages, OptionalLong routedBy) {
    List<Ceiling> proofs = proofs();
    return pages.stream()
        .filter(page -> !Loops.any(proofs, one -> one.concerns(page, routedBy)))
        .map(TxnBuffer::readOf)
        .toList();
  }

  /// Accepts reads that are still current. Otherwise the session has seen the timestamp that they
  /// need, and the snapshot must advance to it (rule S21).
  private void validate(
      List<ClientMessage.ShardRead> reads, List<KeyRange> asked, Step<Verdict> step) {
    validated.confirm(
        reads,
        within(asked),
        answer -> {
          switch (answer) {
            case CallbackResult.Failed<Boolean>(var why) -> step.fail(why);
            case CallbackResult.Ok<Boolean>(var isCurrent) when isCurrent ->
                step.finish(Verdict.USE);
            case CallbackResult.Ok<Boolean> _ ->
                advance(
                    run.seen(),
                    isReached -> {
                      if (isReached) {
                        step.finish(Verdict.READ_AGAIN);
                      } else {
                        step.fail(attempt.abort(conflict(reads)));
                      }
                    },
                    step);
          }
        });
  }

  /// Returns a function from the range of a page to the requested range that it belongs to.
  private static UnaryOperator<KeyRange> within(List<KeyRange> asked) {
    return page -> asked.stream().filter(range -> range.covers(page)).findFirst().orElse(page);
  }

  private static AbortReason conflict(List<ClientMessage.ShardRead> reads) {
    return AbortReason.at(
        AbortReason.Kind.READ_CONFLICT,
        reads.getFirst().observed().range().start(),
        "it has changed since the transaction's snapshot, and so has something that the transaction read before: retry the whole transaction");
  }

  /// Moves the snapshot to a timestamp if the reads so far are the same there (rule S22), and
  /// reports whether it has reached it. The reads of a statement that can run again may differ, and
  /// are then discarded.
  private void advance(Timestamp to, Consumer<Boolean> then, Step<?> step) {
    if (!to.isAfter(attempt.snapshot()) || isFixed) {
      then.accept(!to.isAfter(attempt.snapshot()));
      return;
    }
    TxnReadSet read = attempt.buffer().coverage();
    attempt.afterClaim(
        () ->
            new Rereading(attempt, to, _ -> false)
                .read(
                    Loops.map(read.since(0), TxnReadSet.ReadInterval::range),
                    Optional.empty(),
                    later ->
                        new Recount(
                                attempt,
                                to,
                                changed -> then.accept(adopt(to, later.orElseThrow(), changed)),
                                step::fail)
                            .proceed(),
                    step::fail),
        step::fail);
  }

  private boolean adopt(Timestamp to, TxnReadSet later, OptionalInt changedTally) {
    List<KeyRange> changed =
        attempt.buffer().coverage().since(0).stream()
            .filter(read -> later.differsFrom(read.page(KeyRange.ALL)))
            .map(TxnReadSet.ReadInterval::range)
            .toList();
    boolean hasChanged = !changed.isEmpty() || changedTally.isPresent();
    if (hasChanged && !attempt.discardStatementReads(changed, changedTally)) {
      isFixed = true;
      return false;
    }
    attempt.moveSnapshot(to);
    return true;
  }

  /// Runs a step once no other is running.
  private <T> void exclusively(
      Consumer<Step<T>> work, Consumer<T> then, Consumer<RuntimeException> whenFailed) {
    waiting.add(() -> work.accept(new Step<>(then, whenFailed)));
    runWaiting();
  }

  private void runWaiting() {
    if (!isBusy && !waiting.isEmpty()) {
      isBusy = true;
      waiting.remove().run();
    }
  }

  /// A running step, which must end with one call of either method.
  private final class Step<T> {
    private final Consumer<T> then;
    private final Consumer<RuntimeException> whenFailed;

    Step(Consumer<T> then, Consumer<RuntimeException> whenFailed) {
      this.then = then;
      this.whenFailed = whenFailed;
    }

    void finish(T result) {
      end(() -> then.accept(result));
    }

    void fail(RuntimeException why) {
      end(() -> whenFailed.accept(why));
    }

    private void end(Runnable report) {
      report.run();
      isBusy = false;
      runWaiting();
    }
  }
}
