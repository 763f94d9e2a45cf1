package meridian.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.LockResult;
import meridian.txn.StatementReads;
import meridian.txn.Turns;

/// Internal: gives the SQL layer blocking access to [StatementReads], which documents the
/// operations.
public final class StatementScope {
  private final BlockingSession driver;
  private final StatementReads reads;
  private final Optional<HistoryRecording.AttemptJournal> journal;
  private final int opsBefore;

  StatementScope(
      BlockingSession driver,
      StatementReads reads,
      Optional<HistoryRecording.AttemptJournal> journal) {
    this.driver = driver;
    this.reads = reads;
    this.journal = journal;
    this.opsBefore = journal.map(HistoryRecording.AttemptJournal::size).orElse(0);
  }

  /// Runs an operation that does not wait.
  public void run(Consumer<StatementReads> operation) {
    driver.runEvenIfClosed(session -> operation.accept(reads));
  }

  /// Answers a question that needs no request.
  public <T> T query(Function<StatementReads, T> question) {
    return driver.query(session -> question.apply(reads));
  }

  /// Locks keys. An interrupt withdraws the claim.
  ///
  /// @param timeout zero for none
  public LockResult lock(List<Key> keys, Turns.Terms terms, Duration timeout) {
    try {
      return driver.await(then -> reads.lock(keys, terms, timeout.toNanos() / 1_000, then));
    } finally {
      run(StatementReads::stopWaiting);
    }
  }

  /// See [StatementReads#requireHeld].
  public void requireHeld(Collection<Key> keys) {
    driver.<Boolean>await(then -> reads.requireHeld(keys, then));
  }

  /// See [StatementReads#requireRereadable].
  public void requireRereadable(Collection<Key> changed) {
    driver.<Boolean>await(then -> reads.requireRereadable(changed, then));
  }

  /// Returns whether the statement's reads show a single point in time.
  public boolean isConsistent(Predicate<KeyRange> selected) {
    return driver.<Boolean>await(then -> reads.checkConsistency(selected, then));
  }

  /// Ends a run, and returns whether it stands; see [StatementReads#settle].
  public boolean settle() {
    boolean stands = driver.<Boolean>await(reads::settle);
    if (!stands) {
      journal.ifPresent(to -> to.truncate(opsBefore));
    }
    return stands;
  }

  /// See [StatementReads#checkFreshness].
  public boolean isFresh(
      Predicate<KeyRange> selected,
      Collection<KeyRange> validated,
      Predicate<KeyRange> isShown,
      UnaryOperator<KeyRange> widen) {
    return driver.<Boolean>await(
        then -> reads.checkFreshness(selected, validated, isShown, widen, then));
  }

  /// See [StatementReads#readMarks].
  public void readMarks() {
    driver.<Boolean>await(reads::readMarks);
  }

  /// Discards the statement's reads of the selected ranges before it runs again. Its writes must be
  /// undone.
  public void restart(Predicate<KeyRange> selected) {
    driver.runInSession(session -> reads.forget(selected, List.of(), List.of()));
    journal.ifPresent(to -> to.truncate(opsBefore));
  }

  /// Exempts reads from validation, as in [StatementReads#forget].
  public void skipValidation(
      Predicate<KeyRange> selected, Collection<KeyRange> kept, Collection<Key> checked) {
    driver.runInSession(session -> reads.forget(selected, kept, checked));
    journal.ifPresent(HistoryRecording.AttemptJournal::weakenToReadCommitted);
  }
}
