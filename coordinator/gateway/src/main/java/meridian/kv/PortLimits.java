package meridian.kv;

import java.time.Duration;

/// What callers together can make the HTTP port hold.
///
/// @param calls applies separately to incomplete requests, running calls and watches
/// @param transfer the time for a request to arrive, or a response to leave
record PortLimits(int connections, int calls, Duration transfer) {
  static final PortLimits DEFAULT = new PortLimits(4_096, 1_024, Duration.ofSeconds(60));
}
