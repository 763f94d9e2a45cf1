package meridian.gateway.kv;

import java.time.Duration;

/// The resource limits of the HTTP port, across all callers.
///
/// @param calls applies separately to running calls, open streams, the operations of pipelines, and
///   the incomplete requests of each event loop
/// @param transfer the timeout for receiving a request or sending a response
record PortLimits(int connections, int calls, Duration transfer) {
  static final PortLimits DEFAULT = new PortLimits(4_096, 1_024, Duration.ofSeconds(60));
}
