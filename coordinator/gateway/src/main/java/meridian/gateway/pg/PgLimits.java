package meridian.gateway.pg;

import java.time.Duration;
import meridian.gateway.access.MessageBudget;

/// The limits that users cannot configure.
///
/// @param login the time for startup, TLS and authentication
/// @param stall the time for which a client may neither continue its message nor read ours
/// @param retained the memory for prepared statements, portals and cursors of all connections
public record PgLimits(Duration login, Duration stall, MessageBudget retained) {
  public static PgLimits standard() {
    return new PgLimits(Duration.ofSeconds(10), Duration.ofSeconds(60), MessageBudget.ofHeap());
  }
}
