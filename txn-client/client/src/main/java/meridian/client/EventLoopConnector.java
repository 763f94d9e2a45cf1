package meridian.client;

import io.vertx.core.Context;
import meridian.tls.ForwardedCaller;

/// Internal: opens connections whose network I/O runs on a gateway's own event loop.
public final class EventLoopConnector {
  private EventLoopConnector() {}

  /// Equivalent to [Meridian#connectFor]. It blocks, so it must not be called on `loop`. Close the
  /// connection before the loop stops.
  public static Database connect(
      Context loop, ForwardedCaller caller, Address address, Options options) {
    return Meridian.connectOn(ClientLoop.borrowing(loop), caller, address, options);
  }
}
