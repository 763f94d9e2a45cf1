package meridian.federation.archive;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.node.Now;

/// Limits the memory of all archives of a server together (rule J8).
///
/// Restoring a segment needs erasure-coded shares from several peers at once. With a budget per
/// peer, each budget could fill up with shares of a different segment, and no segment would
/// complete. Instead, a fetcher may keep large replies only while it holds one of a few permits,
/// for which fetchers queue.
public final class ArchiveBudget {
  static final int PERMITS = 2;
  static final long PERMIT_MICROS = 10_000_000;
  static final long WRITTEN_BYTES_MAX = 16L * 1024 * 1024;

  /// A waiting fetcher that has not retried for this long is dropped, since its replica has
  /// stopped.
  private static final long WAITER_TIMEOUT_MICROS = 1_000_000;

  /// The time at which each holder acquired its permit.
  private final SequencedMap<SegmentFetcher, Long> holders = new LinkedHashMap<>();

  /// The time of each waiting fetcher's last attempt, in order of arrival.
  private final SequencedMap<SegmentFetcher, Long> waiting = new LinkedHashMap<>();

  private long turnMicros;
  private long writtenBytes;

  /// Returns whether the fetcher holds a permit. If not, it must retry to keep its place in the
  /// queue.
  boolean acquire(SegmentFetcher fetcher, Now now) {
    if (holders.containsKey(fetcher)) {
      return true;
    }
    long micros = now.monotonicMicros();
    waiting.put(fetcher, micros);
    while (micros - waiting.firstEntry().getValue() > WAITER_TIMEOUT_MICROS) {
      waiting.pollFirstEntry();
    }
    if (!waiting.firstEntry().getKey().equals(fetcher)) {
      return false;
    }
    if (holders.size() == PERMITS) {
      if (micros - holders.firstEntry().getValue() < PERMIT_MICROS) {
        return false;
      }
      holders.pollFirstEntry().getKey().cancel();
    }
    waiting.remove(fetcher);
    holders.put(fetcher, micros);
    return true;
  }

  void release(SegmentFetcher fetcher) {
    holders.remove(fetcher);
    waiting.remove(fetcher);
  }

  /// Charges the write of a segment or share, or returns false if it must wait. The writes of an
  /// event-loop turn stay in memory until the turn ends.
  boolean tryWrite(long bytes, Now now) {
    if (now.monotonicMicros() != turnMicros) {
      turnMicros = now.monotonicMicros();
      writtenBytes = 0;
    }
    if (writtenBytes >= WRITTEN_BYTES_MAX) {
      return false;
    }
    writtenBytes += bytes;
    return true;
  }
}
