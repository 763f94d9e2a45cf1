package meridian.sql.engine.types;

import java.util.OptionalLong;
import meridian.sql.syntax.SqlError;

/// The sequences of a session, by the numbers of their definitions.
public interface Sequences {
  /// Implements `nextval`.
  long next(long sequence);

  /// Implements `currval`.
  long current(long sequence);

  /// Implements `lastval`.
  long last();

  /// Implements `setval`.
  void set(long sequence, long value, boolean isCalled);

  /// Returns the last value that any session has reserved, unless the sequence is unused.
  OptionalLong lastReserved(long sequence);

  /// A [Context] that has sequences.
  interface Owner extends Context {
    Sequences sequences();
  }

  static Sequences of(Context context) {
    if (context instanceof Owner owner) {
      return owner.sequences();
    }
    throw SqlError.unsupported("a sequence outside a session", "use it in a statement");
  }
}
