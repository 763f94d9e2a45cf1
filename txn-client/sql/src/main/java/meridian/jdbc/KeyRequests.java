package meridian.jdbc;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import meridian.sql.engine.bind.GeneratedKeys;
import org.jspecify.annotations.Nullable;

/// Makes `RETURN_GENERATED_KEYS` return only keys. pgjdbc would return all columns, so that
/// `getLong(1)` could read another column without an error.
final class KeyRequests {
  private static final List<Class<?>> WITH_FLAG = List.of(String.class, int.class);

  private KeyRequests() {}

  /// Calls a method that prepares or executes a statement.
  static @Nullable Object delegate(Method method, Object target, Object[] given)
      throws SQLException {
    if (!List.of(method.getParameterTypes()).equals(WITH_FLAG)
        || (int) given[1] != Statement.RETURN_GENERATED_KEYS) {
      return Proxies.delegate(method, target, given);
    }
    try {
      Method byNames =
          method.getDeclaringClass().getMethod(method.getName(), String.class, String[].class);
      return Proxies.delegate(
          byNames, target, new Object[] {given[0], new String[] {GeneratedKeys.NAME}});
    } catch (NoSuchMethodException notInJdbc) {
      throw new IllegalStateException(notInJdbc);
    }
  }
}
