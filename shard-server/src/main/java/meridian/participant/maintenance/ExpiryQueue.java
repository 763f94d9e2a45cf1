package meridian.participant.maintenance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.validation.ScanBudget;

/// The keys of a shard that expire next, in a leader's memory. It is only a hint: the [KeyExpirer]
/// checks each key against the log.
///
/// A background scan of the shard fills the queue. A full queue drops the latest deadlines, and
/// scans again before they are due. Scanning avoids a persistent index of deadlines, which a state
/// transfer, a repair or disk damage could leave incomplete.
final class ExpiryQueue {
  static final long BYTES_MAX = 4L * 1024 * 1024;

  private static final int KEY_OVERHEAD_BYTES = 128;
  private static final long RETRY_MILLIS = 1_000;

  private record Due(Timestamp at, Key key) {}

  private final ShardState shardState;
  private final long bytesMax;
  private final Map<Key, Due> byKey = new LinkedHashMap<>();
  private final NavigableSet<Due> byTime =
      new TreeSet<>(Comparator.comparing(Due::at).thenComparing(Due::key));
  private long bytes;

  /// The earliest deadline that the queue may lack even after the current scan. Another scan is
  /// needed by that time.
  private Timestamp missingFrom;

  private KeyRange unscanned = KeyRange.NONE;

  /// The range from the first to the last damage that a scan has passed over, and when to scan that
  /// range again.
  private KeyRange skipped = KeyRange.NONE;

  private Timestamp retryAt = Timestamp.MAX;
  private boolean isRetrying;
  private Timestamp scanStart = Timestamp.ZERO;
  private long scanMillis;

  ExpiryQueue(ShardState shardState, long bytesMax) {
    this.shardState = shardState;
    this.bytesMax = bytesMax;
    this.missingFrom = shardState.hasLifetimes() ? Timestamp.ZERO : Timestamp.MAX;
  }

  /// Replaces the time at which a key is due.
  void set(Key key, Timestamp at) {
    remove(key);
    Due due = new Due(at, key);
    byKey.put(key, due);
    byTime.add(due);
    bytes += key.size() + KEY_OVERHEAD_BYTES;
    while (bytes > bytesMax) {
      missingFrom = Timestamp.min(missingFrom, byTime.last().at());
      remove(byTime.last().key());
    }
  }

  void remove(Key key) {
    Due due = byKey.remove(key);
    if (due != null) {
      byTime.remove(due);
      bytes -= key.size() + KEY_OVERHEAD_BYTES;
    }
  }

  /// The key that has been due for longest, if any is.
  Optional<Key> firstDue(Timestamp clock) {
    return byTime.isEmpty() || byTime.first().at().isAfter(clock)
        ? Optional.empty()
        : Optional.of(byTime.first().key());
  }

  /// Requests a new scan, because the shard may have received keys.
  void rescan() {
    missingFrom = Timestamp.ZERO;
  }

  /// Whether a scan is under way or due.
  boolean needsScan(Timestamp clock) {
    return !unscanned.isEmpty() || isFullScanDue(clock) || !retryAt.isAfter(clock);
  }

  private boolean isFullScanDue(Timestamp clock) {
    return !missingFrom.minusMillis(scanMillis).isAfter(clock);
  }

  /// Continues the scan, or begins one if it is due.
  ///
  /// @throws CorruptRecord if a scanned version is damaged. The next step continues after it, since
  ///   a repair may never come (rule M33)
  void scan(KeyRange owned, ScanBudget budget, Timestamp clock) {
    if (unscanned.isEmpty()) {
      if (!needsScan(clock)) {
        return;
      }
      begin(owned, clock);
    }
    try {
      step(budget);
    } catch (CorruptRecord damaged) {
      if (damaged.extent() instanceof StateExtent.Versions(RowSpan span)) {
        skipThrough(span.keys().end(), clock);
      }
      throw damaged;
    }
    scanMillis = isRetrying ? scanMillis : Math.max(0, clock.millis() - scanStart.millis());
  }

  private void begin(KeyRange owned, Timestamp clock) {
    isRetrying = !isFullScanDue(clock);
    unscanned = isRetrying ? skipped.intersect(owned) : owned;
    missingFrom = isRetrying ? missingFrom : Timestamp.MAX;
    scanStart = clock;
    skipped = KeyRange.NONE;
    retryAt = Timestamp.MAX;
  }

  private void step(ScanBudget budget) {
    List<Key> next = new ArrayList<>(1);
    shardState.scan(
        unscanned,
        false,
        budget.metering(
            (key, version) -> {
              if (budget.isSpent()) {
                next.add(key);
                return false;
              }
              budget.visited(key, version);
              version.lifetime().deadline().ifPresent(at -> set(key, at));
              return true;
            }));
    unscanned = next.isEmpty() ? KeyRange.NONE : new KeyRange(next.getFirst(), unscanned.end());
  }

  private void skipThrough(Optional<Key> end, Timestamp clock) {
    skipped = new KeyRange(skipped.isEmpty() ? unscanned.start() : skipped.start(), end);
    unscanned = end.map(KeyRange::from).map(unscanned::intersect).orElse(KeyRange.NONE);
    retryAt = clock.plusMillis(RETRY_MILLIS);
  }
}
