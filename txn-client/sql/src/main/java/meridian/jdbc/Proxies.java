package meridian.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/// Helpers for dynamic proxies that implement some methods of an interface and delegate the rest.
final class Proxies {
  private static final Object[] NO_ARGUMENTS = {};

  /// Implements the methods other than `equals` and `hashCode`.
  interface Handler {
    @Nullable Object invoke(Method method, Object[] given) throws SQLException;
  }

  private Proxies() {}

  @SuppressWarnings("ReferenceEquality") // calling `equals` on a proxy would recurse
  static <T> T of(Class<T> type, Handler handler) {
    InvocationHandler calls =
        (self, method, arguments) -> {
          Object[] given = arguments == null ? NO_ARGUMENTS : arguments;
          if (method.getDeclaringClass() == Wrapper.class
              && ((Class<?>) given[0]).isInstance(self)) {
            return method.getName().equals("unwrap") ? self : true;
          }
          return switch (method.getName()) {
            case "equals" -> self == given[0];
            case "hashCode" -> System.identityHashCode(self);
            default -> handler.invoke(method, given);
          };
        };
    return type.cast(
        Proxy.newProxyInstance(Proxies.class.getClassLoader(), new Class<?>[] {type}, calls));
  }

  /// Returns a proxy for the application, whose errors have JDBC's classes.
  static <T extends Wrapper> T outer(Class<T> type, Handler handler) {
    return of(
        type,
        (method, given) -> {
          try {
            return handler.invoke(method, given);
          } catch (SQLException error) {
            throw Errors.classified(error);
          }
        });
  }

  /// Delegates a call to another object.
  static @Nullable Object delegate(Method method, Object to, @Nullable Object[] arguments)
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
