package meridian.gateway.etcd.call;

import java.util.function.Consumer;
import meridian.client.Database;

/// Lends connections for work that no caller has asked for. A gateway has no rights of its own, so
/// it uses those of its recent callers.
@FunctionalInterface
public interface Connections {
  /// Runs blocking work on one connection after another, until it is not denied. Its other
  /// exceptions are thrown.
  ///
  /// @return false if no connection has the rights
  boolean borrow(Consumer<Database> work);
}
