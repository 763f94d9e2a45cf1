package meridian.sql.engine.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import meridian.client.Transaction;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.table.Isolation;
import meridian.sql.engine.table.Rerun;
import meridian.sql.syntax.SqlError;

/// The statements of a [Block], with what each has answered.
///
/// PostgreSQL's applications expect to wait for locks, and seldom retry. So a transaction that
/// loses a conflict runs again, with the same `now()`, settings and values of sequences, and
/// commits if every answer is the same. The client has then seen exactly the answers of the
/// transaction that commits, which keeps it serializable.
final class Journal {
  private static final int BYTES_MAX = 1 << 20;
  private static final int ENTRY_BYTES = 128;
  private static final int DRAW_BYTES = 32;
  private static final Duration RETRIES_MAX = Duration.ofSeconds(20);

  private sealed interface Entry {}

  private record Statement(Call<?> call, List<Attempt.Draw> draws, Answer answer)
      implements Entry {}

  private record Savepoint() implements Entry {}

  /// Keeps the first `count` savepoints, after rolling back to the last of them if asked.
  private record Unwind(int count, boolean rollsBack) implements Entry {}

  /// @param settings the values when it began
  private record Call<T>(
      Function<Running, T> work,
      boolean locksRows,
      boolean isQuery,
      Instant time,
      Settings.Values settings) {}

  /// @param outcome the result without its rows, or the error
  /// @param settings the values afterwards, which the statement may have derived from data
  private record Answer(Object outcome, String rowsHash, Settings.Values settings) {}

  /// Ends a replay that cannot give the client's answers.
  private static final class Differs extends RuntimeException {
    private static final long serialVersionUID = 1;

    Differs() {
      super("a replayed statement has another answer", null, false, false);
    }
  }

  private final Environment environment;
  private final Instant time;
  private final Runnable rewindLocks;
  private final Map<Long, Long> drawnBefore;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private boolean isComplete = true;

  /// @param time the start of the transaction
  Journal(Environment environment, Instant time) {
    this.environment = environment;
    this.time = time;
    this.rewindLocks = environment.locks.mark();
    this.drawnBefore = new LinkedHashMap<>(environment.drawn);
  }

  /// Gives up the replay of this transaction.
  void discard() {
    isComplete = false;
    entries.clear();
  }

  /// Runs a statement, and records its result or its error.
  <T> T record(StatementRunner runner, Portal portal, boolean isQuery, Function<Running, T> work) {
    if (!fits(ENTRY_BYTES + portal.binding().bytes() + portal.copiedBytes)
        || !environment.settings.isOn(Setting.REPLAY)) {
      discard();
      return runner.run(portal, isQuery, work);
    }
    var call =
        new Call<>(
            work,
            runner.isolation().isPresent(),
            isQuery,
            portal.time,
            environment.settings.values());
    TransactionState state = runner.state();
    try {
      T result = run(call, List.of(), runner, portal);
      add(call, outcome(call, result), state);
      return result;
    } catch (AdvisoryLocks.Busy | Rerun withoutAnswer) {
      throw withoutAnswer;
    } catch (RuntimeException failed) {
      if (failed instanceof SqlError error && isAboutData(error)) {
        add(call, outcome(call, error), state);
      } else {
        discard();
      }
      throw failed;
    } finally {
      state.attempt = Optional.empty();
    }
  }

  private void add(Call<?> call, Object outcome, TransactionState state) {
    List<Attempt.Draw> draws = state.attempt.map(Attempt::draws).orElse(List.of());
    if (state.isRepeatable() && fits((long) DRAW_BYTES * draws.size())) {
      entries.add(new Statement(call, draws, answer(outcome, state)));
    } else {
      discard();
    }
  }

  void setSavepoint() {
    add(new Savepoint());
  }

  /// @param count the number of savepoints that remain
  void unwind(int count, boolean rollsBack) {
    add(new Unwind(count, rollsBack));
  }

  private void add(Entry entry) {
    if (fits(ENTRY_BYTES)) {
      entries.add(entry);
    } else {
      discard();
    }
  }

  private boolean fits(long more) {
    bytes += more;
    return isComplete && bytes <= BYTES_MAX;
  }

  /// Commits a transaction that is known to have aborted, by running it again. The retries keep
  /// their start time, and so their priority.
  ///
  /// @return empty if nothing has committed
  Optional<TransactionState> commit() {
    return replay(true);
  }

  /// Whether current data gives the same answers, including the error of the last statement. That
  /// takes no locks, which the open transaction holds, and writes nothing.
  boolean isConfirmed() {
    return replay(false).isPresent();
  }

  private Optional<TransactionState> replay(boolean commits) {
    if (!isComplete || !environment.settings.isOn(Setting.REPLAY)) {
      return Optional.empty();
    }
    Runnable restoreSettings = environment.settings.savepoint();
    Runnable undoEffects = environment.rerunPoint();
    AdvisoryLocks.Scope locks = environment.locks.scope();
    try (locks) {
      return Optional.of(
          environment
              .kv
              .withTimeout(RETRIES_MAX)
              .<TransactionState, RuntimeException>execute(tx -> attempt(tx, commits))
              .value());
    } catch (Differs | AdvisoryLocks.Busy different) {
      return Optional.empty();
    } finally {
      restoreSettings.run();
      undoEffects.run();
    }
  }

  private TransactionState attempt(Transaction tx, boolean commits) {
    rewindLocks.run();
    environment.drawn.clear();
    environment.drawn.putAll(drawnBefore);
    var state = new TransactionState(time, environment.catalogs.confirmed(), environment.temporary);
    Transaction.Mark start = tx.mark();
    var savepoints = new ArrayList<Runnable>();
    for (Entry entry : entries) {
      switch (entry) {
        case Statement statement -> repeat(statement, tx, state, commits);
        case Savepoint() -> savepoints.add(savepoint(tx, state));
        case Unwind(int count, boolean rollsBack) -> {
          savepoints.subList(count, savepoints.size()).clear();
          if (rollsBack) {
            savepoints.getLast().run();
          }
        }
      }
    }
    if (commits) {
      checkDeferred(tx, state);
      state.finish(tx);
      environment.beforeCommit(tx);
    } else {
      tx.undoTo(start);
    }
    return state;
  }

  private Runnable savepoint(Transaction tx, TransactionState state) {
    Transaction.Mark mark = tx.mark();
    Runnable restoreState = state.savepoint();
    int holds = environment.locks.transactionHolds();
    return () -> {
      tx.undoTo(mark);
      restoreState.run();
      environment.locks.keepTransactionHolds(holds);
    };
  }

  private void repeat(Statement first, Transaction tx, TransactionState state, boolean locksRows) {
    Call<?> call = first.call();
    environment.settings.restore(call.settings());
    Object outcome;
    try (Portal portal = scratchPortal(call.time())) {
      outcome =
          outcome(
              call,
              run(call, first.draws(), runner(tx, state, locksRows && call.locksRows()), portal));
    } catch (SqlError failed) {
      if (failed.state().startsWith("57")) {
        throw failed;
      }
      outcome = outcome(call, failed);
    }
    if (!state.isRepeatable() || !answer(outcome, state).equals(first.answer())) {
      throw new Differs();
    }
  }

  private void checkDeferred(Transaction tx, TransactionState state) {
    if (!state.deferred.isEmpty()) {
      try (Portal portal = scratchPortal(time)) {
        runner(tx, state, false)
            .run(
                portal,
                false,
                running -> {
                  state.deferred.check(true, running);
                  return true;
                });
      }
    }
  }

  private StatementRunner runner(Transaction tx, TransactionState state, boolean locksRows) {
    Settings settings = environment.settings;
    var isolation =
        new Isolation(
            false, settings.duration(Setting.LOCK_TIMEOUT), false, settings.isStronger(), false);
    return new StatementRunner(
        environment,
        state,
        tx,
        settings.isOn(Setting.TRANSACTION_READ_ONLY) ? Optional.empty() : Optional.of(tx),
        Optional.of(isolation).filter(_ -> locksRows));
  }

  private Portal scratchPortal(Instant statementTime) {
    var portal = new Portal(environment, new HashSet<>(), Portal.Binding.NONE);
    portal.time = statementTime;
    return portal;
  }

  private static <T> T run(
      Call<T> call, List<Attempt.Draw> earlierDraws, StatementRunner runner, Portal portal) {
    return runner.run(
        portal,
        call.isQuery(),
        running -> {
          running.state.attempt = Optional.of(new Attempt(earlierDraws));
          return call.work().apply(running);
        });
  }

  private Answer answer(Object outcome, TransactionState state) {
    return new Answer(
        outcome, state.attempt.map(Attempt::rowsHash).orElse(""), environment.settings.values());
  }

  /// The rows of a utility statement are not hashed, so its result equals no other.
  private static Object outcome(Call<?> call, Object resultOrError) {
    return switch (resultOrError) {
      case StatementResult result when call.locksRows() || result.fields().isEmpty() ->
          List.of(result.command(), result.fields(), result.count());
      case SqlError error ->
          List.of(
              error.state(), String.valueOf(error.getMessage()), error.part(SqlError.Part.DETAIL));
      default -> resultOrError;
    };
  }

  /// Whether an error stems from the statement or its data, rather than from the cluster, a lack of
  /// memory or a cancellation.
  private static boolean isAboutData(SqlError error) {
    return !error.state().matches("(08|40|53|57|58)...|55P03");
  }
}
