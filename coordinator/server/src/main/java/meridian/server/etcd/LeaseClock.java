package meridian.server.etcd;

import meridian.model.EtcdLeaseRows;

/// One server's count of the time that leases have used up (rule X31). The count grows no faster
/// than the monotonic clock, and is never far ahead of the stored row. So the row cannot gain more
/// than the real time plus that lead, whoever writes it, and it stands still during an outage.
final class LeaseClock {
  private static final long LEAD_MICROS_MAX = 1_000 * EtcdLeaseRows.CLOCK_LAG_MILLIS_MAX;

  private long countMicros;

  /// Initially so low that the first observation counts no time.
  private long storedMicros = -LEAD_MICROS_MAX;

  private long observedMicros;

  /// Returns the value that the row may take now.
  ///
  /// @param storedMillis a value of the row that has just been read or committed
  long observe(long storedMillis, long monotonicMicros) {
    // Until this moment, a renewal may have read the previous value.
    long counted =
        Math.min(countMicros + monotonicMicros - observedMicros, storedMicros + LEAD_MICROS_MAX);
    storedMicros = 1_000 * storedMillis;
    observedMicros = monotonicMicros;
    countMicros = Math.clamp(counted, storedMicros, storedMicros + LEAD_MICROS_MAX);
    return countMicros / 1_000;
  }
}
