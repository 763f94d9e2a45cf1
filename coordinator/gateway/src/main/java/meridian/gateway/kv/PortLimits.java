package meridian.gateway.kv;

import java.time.Duration;

/// The resource limits of the HTTP port, across all callers.
///
/// @param calls applies separately to running calls, open pipelines, the operations of pipelines,
///   and the incomplete requests of each event loop
/// @param waiting the calls that [wait][Rpc#waits]. Their separate limit leaves room for
///   keep-alives and unlocks
/// @param transfer the timeout for receiving a request or sending a response
record PortLimits(int connections, int calls, int waiting, Duration transfer) {
  static final PortLimits DEFAULT = new PortLimits(20_480, 1_024, 16_384, Duration.ofSeconds(60));
}
