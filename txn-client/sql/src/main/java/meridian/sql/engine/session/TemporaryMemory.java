package meridian.sql.engine.session;

import java.util.concurrent.atomic.AtomicLong;
import meridian.sql.engine.types.SqlState;

/// One session's share of the memory that the temporary tables of this process may take.
final class TemporaryMemory {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
  private static final long STEP_BYTES = 64 << 10;
  private static final AtomicLong TAKEN = new AtomicLong();

  private long reserved;

  /// Reserves memory for tables of some size, or throws.
  void require(long bytes) {
    if (bytes <= reserved) {
      return;
    }
    long more = bytes - reserved + STEP_BYTES;
    if (TAKEN.addAndGet(more) > BYTES_MAX) {
      TAKEN.addAndGet(-more);
      throw SqlState.OUT_OF_MEMORY.error(
          "the temporary tables of this process would exceed %d MiB, an eighth of its heap: drop some, or use a permanent table",
          BYTES_MAX >> 20);
    }
    reserved += more;
  }

  /// Gives back what tables of some size do not need.
  void shrinkTo(long bytes) {
    if (bytes < reserved) {
      TAKEN.addAndGet(bytes - reserved);
      reserved = bytes;
    }
  }
}
