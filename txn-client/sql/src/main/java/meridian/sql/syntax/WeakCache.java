package meridian.sql.syntax;

import java.lang.ref.WeakReference;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// A derived value that the garbage collector may drop. Tokens and trees take twenty times the
/// memory of their text, and connection pools keep thousands of statements. Not thread-safe.
public final class WeakCache<T> {
  private WeakReference<T> value;

  public WeakCache(@Nullable T initial) {
    value = new WeakReference<>(initial);
  }

  public T get(SqlError.Checked<T> derivation) throws SQLException {
    T known = value.get();
    if (known == null) {
      known = derivation.get();
      value = new WeakReference<>(known);
    }
    return known;
  }
}
