package meridian.sql;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.Sequences;

/// Runs an aborted transaction again, with the same `now()` and the same sequence values.
public final class TransactionReplay {
  private final Engine engine;
  private final UserTransaction transaction;
  private final Instant start;
  private final Runnable rewindLocks;
  private final LastSequenceValues lastNumbers;

  TransactionReplay(Engine engine, UserTransaction transaction) {
    this.engine = engine;
    this.transaction = transaction;
    this.rewindLocks = engine.advisoryLocks().mark();
    this.start = engine.time().start().orElseThrow();
    this.lastNumbers = new LastSequenceValues(engine);
  }

  /// Makes later runs of one statement draw the sequence values of its first run.
  public <T> SqlSession.Work<T> withSameSequenceValues(SqlSession.Work<T> statement) {
    return new SqlSession.Work<>() {
      private Optional<Sequences.ReservedValues> drawn = Optional.empty();

      @Override
      public T run() throws SQLException {
        Sequences sequences = engine.sequences();
        Optional<Sequences.ReservedValues> unused = drawn.map(sequences::exchange);
        sequences.takeDrawn(); // discard an earlier statement's values
        try {
          return statement.run();
        } finally {
          unused.ifPresentOrElse(
              sequences::exchange, () -> drawn = Optional.of(sequences.takeDrawn()));
        }
      }
    };
  }

  /// Runs statements as one transaction, and retries it after conflicts. They must not end the
  /// transaction or change the schema. If they throw, nothing commits.
  public <T> T commit(SqlSession.Work<T> statements) throws SQLException {
    AdvisoryLocks.Scope locks = engine.advisoryLocks().scope();
    try (locks) {
      return transaction.retrying(fromStart(statements));
    }
  }

  /// Runs statements like [#commit], but discards their writes. The user's transaction must still
  /// be open.
  public <T> T rehearse(SqlSession.Work<T> statements) throws SQLException {
    var present = new LastSequenceValues(engine);
    AdvisoryLocks.Scope locks = engine.advisoryLocks().scope();
    try (locks) {
      return transaction.rehearse(fromStart(statements));
    } finally {
      present.restore();
    }
  }

  private <T> SqlSession.Work<T> fromStart(SqlSession.Work<T> statements) {
    return () -> {
      engine.time().begin(start);
      lastNumbers.restore();
      rewindLocks.run();
      return statements.run();
    };
  }
}
