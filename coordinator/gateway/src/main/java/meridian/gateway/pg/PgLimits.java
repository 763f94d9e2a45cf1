package meridian.gateway.pg;

import java.time.Duration;
import meridian.gateway.access.MessageBudget;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.types.SqlState;

/// The limits that users cannot configure.
///
/// @param login the time for startup, TLS and authentication
/// @param stall the time for which a client may neither continue its message nor read ours
/// @param retained the memory for prepared statements, portals, cursors and incomplete rows of COPY
///   of all connections
public record PgLimits(Duration login, Duration stall, MessageBudget retained) {
  /// For the prepared statements of one connection, and for its cursors.
  static final int NAMES_MAX = 1_000;

  public static PgLimits standard() {
    return new PgLimits(Duration.ofSeconds(10), Duration.ofSeconds(60), MessageBudget.ofHeap());
  }

  Quota quota() {
    return new Quota(NAMES_MAX, this::reserve);
  }

  private Runnable reserve(long bytes) {
    MessageBudget.Reservation memory = retained.reserve();
    if (!memory.grow(bytes)) {
      throw SqlState.OUT_OF_MEMORY.error(
          "the prepared statements, cursors and incomplete rows of COPY in this gateway exceed %d MiB: close some, or increase its heap",
          retained.limitBytes() >> 20);
    }
    return memory::close;
  }
}
