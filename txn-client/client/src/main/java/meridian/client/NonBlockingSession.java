package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.TxnBody;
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
    var reader = new KeyReader(keys);
    transact(
        database.readingOptions(how),
        reader,
        result -> done.accept(conclude(result, false, commit -> reader.entries)));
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

  private void write(Consumer<Attempt> change, Consumer<CallbackResult<Timestamp>> done) {
    TxnBody body =
        attempt -> {
          try {
            change.accept(attempt);
          } catch (RuntimeException refused) {
            attempt.fail(refused);
            return;
          }
          attempt.commit();
        };
    transact(
        database.within(database.options().timeout()),
        body,
        result -> done.accept(conclude(result, true, commit -> commit.orElseThrow())));
  }

  private void transact(TxnOptions options, TxnBody body, Consumer<TxnResult> done) {
    driver.runInSession(session -> session.transact(memory, options, body, done));
  }

  /// @param value computes the result of a success from its commit timestamp
  private <T> CallbackResult<T> conclude(
      TxnResult result, boolean isWrite, Function<Optional<Timestamp>, T> value) {
    return switch (result.end()) {
      case TxnEnd.Committed(var commit) -> new CallbackResult.Ok<>(value.apply(commit));
      case TxnEnd.Aborted(var reason, var errorReason) ->
          new CallbackResult.Failed<>(Runner.aborted(driver, result, reason, errorReason));
      case TxnEnd.Unknown(var token) ->
          new CallbackResult.Failed<>(
              isWrite
                  ? new UnknownOutcomeException(token)
                  : Runner.validationTimeout(driver, result));
      case TxnEnd.Failed(Throwable error) ->
          new CallbackResult.Failed<>(BlockingSession.translated((RuntimeException) error));
    };
  }

  private static final class KeyReader implements TxnBody {
    private final List<Key> keys;

    /// What the latest attempt has read. It is valid only if that attempt commits.
    private List<Optional<Entry>> entries = List.of();

    KeyReader(List<Key> keys) {
      this.keys = keys;
    }

    @Override
    public void run(Attempt attempt) {
      attempt.getAll(
          keys,
          answer -> {
            switch (answer) {
              case CallbackResult.Ok<List<Optional<Entry>>>(var found) -> {
                entries = found;
                attempt.commit();
              }
              case CallbackResult.Failed<List<Optional<Entry>>>(var why) -> attempt.fail(why);
            }
          });
    }
  }
}
