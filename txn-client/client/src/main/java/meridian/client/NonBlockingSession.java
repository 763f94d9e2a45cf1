package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.Reading;
import meridian.txn.Stretch;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;

/// Internal: reads and writes that need no waiting thread. They have the guarantees and the
/// exceptions of their counterparts in [Database].
///
/// A method either throws, or calls `done` once. That callback runs on any thread, with the
/// connection locked, so it must only pass the result on.
public final class NonBlockingSession {
  private final Database database;
  private final BlockingSession driver;
  private final CausalContext memory;

  NonBlockingSession(Database database, BlockingSession driver, CausalContext memory) {
    this.database = database;
    this.driver = driver;
    this.memory = memory;
  }

  /// Reads keys in one read-only transaction, and reports their entries in the same order.
  public void getAll(
      List<Key> keys, ReadOptions how, Consumer<CallbackResult<List<Optional<Entry>>>> done) {
    read(SingleOperation.reading(keys), how, done);
  }

  /// Reads the rows that one response holds from the start of a range, or from its end. There may
  /// be none although later pages have some.
  void firstPage(
      KeyRange range,
      boolean reverse,
      ReadOptions how,
      Consumer<CallbackResult<List<Entry>>> done) {
    var reader =
        new SingleOperation<List<Entry>>(
            (attempt, then) ->
                attempt.step(attempt.scan(range, Limits.PAGE_ROWS_MAX, reverse), then));
    read(reader, how, done);
  }

  /// Reads the start of a range with one request, in a read-only transaction.
  void stretch(Reading.Range range, ReadOptions how, Consumer<CallbackResult<Stretch>> done) {
    read(new SingleOperation<Stretch>((attempt, then) -> attempt.stretch(range, then)), how, done);
  }

  private <T> void read(
      SingleOperation<T> reader, ReadOptions how, Consumer<CallbackResult<T>> done) {
    transact(
        database.readingOptions(how),
        reader,
        result -> done.accept(conclude(result, false, commit -> reader.result())));
  }

  /// Sets the value of a key, and reports the commit timestamp.
  public void put(
      Key key, Value value, Optional<Duration> ttl, Consumer<CallbackResult<Timestamp>> done) {
    Lifetime lifetime = ttl.isPresent() ? Lifetime.of(ttl.get()) : Lifetime.none();
    write(attempt -> attempt.put(key, value, lifetime), done);
  }

  /// Deletes a key, and reports the commit timestamp.
  public void delete(Key key, Consumer<CallbackResult<Timestamp>> done) {
    write(attempt -> attempt.delete(key), done);
  }

  /// See [StatelessOperations#writeOnce].
  public void writeOnce(TxnId txn, Batch write, Consumer<CallbackResult<Timestamp>> done) {
    write(writingOptions().onceAs(txn), write.asSingleWrite().orElseThrow(), done);
  }

  private void write(Consumer<Attempt> change, Consumer<CallbackResult<Timestamp>> done) {
    write(writingOptions(), SingleOperation.writing(change), done);
  }

  private TxnOptions writingOptions() {
    return database.within(database.options().timeout());
  }

  private void write(
      TxnOptions options, SingleOperation<?> change, Consumer<CallbackResult<Timestamp>> done) {
    transact(
        options,
        change,
        result -> done.accept(conclude(result, true, commit -> commit.orElseThrow())));
  }

  private void transact(TxnOptions options, SingleOperation<?> body, Consumer<TxnResult> done) {
    driver.runInSession(session -> body.start(session, memory, options, done));
  }

  /// @param value computes the result of a success from its commit timestamp
  private <T> CallbackResult<T> conclude(
      TxnResult result, boolean isWrite, Function<Optional<Timestamp>, T> value) {
    return switch (result.end()) {
      case TxnEnd.Committed(var commit) -> new CallbackResult.Ok<>(value.apply(commit));
      case TxnEnd.Aborted aborted ->
          new CallbackResult.Failed<>(Runner.aborted(driver, result, aborted));
      case TxnEnd.Unknown(var token) ->
          new CallbackResult.Failed<>(
              isWrite
                  ? new UnknownOutcomeException(token)
                  : Runner.validationTimeout(driver, result));
      case TxnEnd.Failed(Throwable error) ->
          new CallbackResult.Failed<>(BlockingSession.translated((RuntimeException) error));
    };
  }
}
