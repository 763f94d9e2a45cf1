package meridian.sql.h2;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.syntax.SqlError;
import org.h2.engine.SessionLocal;
import org.h2.util.DateTimeUtils;

/// Keeps `now()` and `current_timestamp` at the start of the transaction. H2 reads the clock for
/// each of its own transactions, and those end with every statement.
public final class TransactionTime {
  private static final H2Field<Object> CURRENT = H2Field.of(SessionLocal.class, "currentTimestamp");

  private final Engine engine;
  private Optional<Instant> start = Optional.empty();

  /// The start of the statement whose pieces are running, which all their transactions share.
  private Optional<Instant> shared = Optional.empty();

  TransactionTime(Engine engine) {
    this.engine = engine;
  }

  public void begin() {
    begin(shared.orElseGet(Instant::now));
  }

  /// Runs work in which every transaction has the same start.
  public <T> T sharing(Instant at, SqlError.Checked<T> work) throws SQLException {
    shared = Optional.of(at);
    try {
      return work.get();
    } finally {
      shared = Optional.empty();
    }
  }

  public void begin(Instant at) {
    start = Optional.of(at);
  }

  public Optional<Instant> start() {
    return start;
  }

  public void end() {
    start = Optional.empty();
    CURRENT.set(engine.session(), null);
  }

  /// Sets H2's current timestamp to the transaction's start time. H2 keeps that value only until
  /// its own next commit.
  void apply() {
    if (start.isPresent()) {
      SessionLocal session = engine.session();
      CURRENT.set(session, DateTimeUtils.currentTimestamp(session.currentTimeZone(), start.get()));
    }
  }
}
