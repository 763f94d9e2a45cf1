package meridian.sql.engine.schema;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.random.RandomGenerator;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;

/// The context in which stored texts are read and their constants are written. Nothing in them
/// depends on a clock, a time zone or a setting.
public enum NeutralContext implements Context {
  INSTANCE;

  @Override
  public ZoneId zone() {
    return ZoneOffset.UTC;
  }

  /// The parsers of times ask for the present even if their text does not depend on it.
  @Override
  public Instant transactionTime() {
    return Instant.EPOCH;
  }

  @Override
  public Instant statementTime() {
    return Instant.EPOCH;
  }

  @Override
  public Instant clockTime() {
    return Instant.EPOCH;
  }

  @Override
  public RandomGenerator random() {
    throw refusal();
  }

  @Override
  public RandomGenerator secureRandom() {
    throw refusal();
  }

  @Override
  public Optional<String> setting(String name) {
    return Optional.empty();
  }

  @Override
  public void checkCanceled() {}

  private static SqlError refusal() {
    return SqlError.unsupported("a random constant in a stored text", "call a function");
  }
}
