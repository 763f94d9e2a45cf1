package meridian.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import org.h2.message.DbException;
import org.jspecify.annotations.Nullable;

/// Helpers for dynamic proxies that implement some methods of a JDBC interface and delegate the
/// rest.
final class Proxies {
  private static final Object[] NO_ARGUMENTS = {};

  /// Implements the methods other than `equals`, `hashCode` and those of [java.sql.Wrapper].
  interface Handler {
    @Nullable Object invoke(Object self, Method method, Object[] given) throws SQLException;

    default Object wrapped(Object self, Object type) {
      return self;
    }
  }

  private Proxies() {}

  /// Creates a proxy that converts unchecked exceptions to SQLException, which JDBC callers expect.
  @SuppressWarnings("ReferenceEquality") // calling `equals` on a proxy would recurse
  static <T> T of(Class<T> type, Handler handler) {
    ClassLoader loader = Proxies.class.getClassLoader();
    InvocationHandler checked =
        (self, method, arguments) -> {
          try {
            Object[] given = arguments == null ? NO_ARGUMENTS : arguments;
            return switch (method.getName()) {
              case "equals" -> self == given[0];
              case "hashCode" -> System.identityHashCode(self);
              case "isWrapperFor" ->
                  ((Class<?>) given[0]).isInstance(handler.wrapped(self, given[0]));
              case "unwrap" -> {
                Object wrapped = handler.wrapped(self, given[0]);
                if (!((Class<?>) given[0]).isInstance(wrapped)) {
                  throw new SQLException("not a wrapper for " + given[0], "HY000");
                }
                yield wrapped;
              }
              default -> handler.invoke(self, method, given);
            };
          } catch (RuntimeException failed) {
            if (!List.of(method.getExceptionTypes()).contains(SQLException.class)) {
              throw failed;
            }
            throw DbException.toSQLException(failed);
          }
        };
    return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, checked));
  }

  /// Delegates a call to another object.
  static @Nullable Object delegate(Method method, Object to, Object[] arguments)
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
}
