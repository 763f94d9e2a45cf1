package meridian.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Objects of JDBC's types, some of whose methods are ours.
final class Proxies {
  private Proxies() {}

  static <T> T of(Class<T> type, InvocationHandler handler) {
    ClassLoader loader = Proxies.class.getClassLoader();
    return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler));
  }

  /// Has another object do what was asked for.
  static @Nullable Object pass(Method method, @Nullable Object to, Object @Nullable [] arguments)
      throws SQLException {
    try {
      return method.invoke(to, arguments);
    } catch (InvocationTargetException thrown) {
      switch (thrown.getTargetException()) {
        case SQLException e -> throw e;
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        default -> throw new IllegalStateException(thrown);
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Whether two proxies are one. To ask one of them would come back here.
  @SuppressWarnings("ReferenceEquality")
  static boolean isSame(Object one, Object other) {
    return one == other;
  }

  /// What `unwrap` gives: the object itself, where it is of that type.
  static Object unwrap(Object self, Object type) throws SQLException {
    if (!((Class<?>) type).isInstance(self)) {
      throw new SQLException("this is no " + type, "HY000");
    }
    return self;
  }
}
