package meridian.sql.h2;

import java.lang.reflect.Field;
import java.time.Instant;
import java.util.Optional;
import meridian.sql.h2.internals.H2Internals;
import org.h2.engine.SessionLocal;
import org.h2.util.DateTimeUtils;

/// Keeps `now()` and `current_timestamp` at the start of the transaction. H2 reads the clock for
/// each of its own transactions, and those end with every statement.
public final class TransactionTime {
  private static final Field CURRENT = H2Internals.field(SessionLocal.class, "currentTimestamp");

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
    H2Internals.write(CURRENT, engine.session(), null);
  }

  /// Sets H2's current timestamp to the transaction's start time. H2 keeps that value only until
  /// its own next commit.
  void apply() {
    if (start.isPresent()) {
      SessionLocal session = engine.session();
      H2Internals.write(
          CURRENT, session, DateTimeUtils.currentTimestamp(session.currentTimeZone(), start.get()));
    }
  }
}
