package meridian.sql.engine.types;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Everything outside its arguments on which a function or a text form can depend. The engine has
/// no other access to clocks, chance or the session.
public interface Context {
  /// The session's `TimeZone`.
  ZoneId zone();

  /// The start of the transaction, in whole microseconds like the other times.
  Instant transactionTime();

  Instant statementTime();

  /// The current time, which advances during a statement.
  Instant clockTime();

  RandomGenerator random();

  /// The source of UUIDs, which applications use as secrets. It must not be predictable.
  RandomGenerator secureRandom();

  /// Returns the value of a run-time parameter, given its name in lower case.
  Optional<String> setting(String name);

  /// Whether a parameter is a text if its type cannot be inferred. PostgreSQL reports an error.
  default boolean assumesText() {
    return false;
  }

  /// The setting `extra_float_digits`. If it is positive, floats are written exactly.
  default int extraFloatDigits() {
    return 1;
  }

  /// Whether the running transaction has added a label to an enum.
  default boolean isNewLabel(EnumType type, String label) {
    return false;
  }

  /// Throws if the statement has been canceled. Every long loop calls it now and then.
  void checkCanceled();
}
