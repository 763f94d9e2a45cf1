package meridian.sql.h2;

import java.time.Instant;
import java.util.Optional;
import meridian.sql.h2.internals.H2Field;
import org.h2.engine.SessionLocal;
import org.h2.util.DateTimeUtils;

/// Keeps `now()` and `current_timestamp` at the start of the transaction. H2 reads the clock for
/// each of its own transactions, and those end with every statement.
public final class TransactionTime {
  private static final H2Field<Object> CURRENT = H2Field.of(SessionLocal.class, "currentTimestamp");

  private final Engine engine;
  private Optional<Instant> start = Optional.empty();

  TransactionTime(Engine engine) {
    this.engine = engine;
  }

  public void begin() {
    begin(Instant.now());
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
