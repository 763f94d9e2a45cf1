package meridian.federation.archive;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.node.Now;

/// Limits the memory of all archives of a server together (rule J8).
///
/// A segment needs the replies of several peers at once, so a budget per peer could fill up with
/// shares of different segments. Instead, fetchers queue for a few permits to keep large replies.
public final class ArchiveBudget {
  static final int PERMITS = 2;
  static final long PERMIT_MICROS = 10_000_000;
  static final long WRITTEN_BYTES_MAX = 16L * 1024 * 1024;

  /// A fetcher that has not asked for this long belongs to a replica that has stopped.
  private static final long SILENCE_MICROS = 1_000_000;

  /// When each got its permit.
  private final SequencedMap<SegmentFetcher, Long> holders = new LinkedHashMap<>();

  /// When each last asked, in order of arrival.
  private final SequencedMap<SegmentFetcher, Long> waiting = new LinkedHashMap<>();

  private long turnMicros;
  private long writtenBytes;

  /// Returns whether the fetcher has a permit. If not, it keeps its place by asking again.
  boolean acquire(SegmentFetcher fetcher, Now now) {
    if (holders.containsKey(fetcher)) {
      return true;
    }
    long micros = now.monotonicMicros();
    waiting.put(fetcher, micros);
    while (micros - waiting.firstEntry().getValue() > SILENCE_MICROS) {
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

  /// Counts a segment or share, unless it must wait. The writes of a turn stay in memory until it
  /// ends.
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
