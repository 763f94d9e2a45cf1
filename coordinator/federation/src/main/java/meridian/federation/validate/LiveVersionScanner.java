package meridian.federation.validate;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.Version;
import meridian.validation.LogTail;

/// Scans the newest versions, skipping tombstones below the garbage collection horizon. Each
/// replica deletes those tombstones at its own pace, so counting them against the work limit would
/// make verdicts differ between replicas (rule J1). To bound their cost anyway, the scanner caches
/// long runs of tombstones, and reads each run only once per block, however many ranges cover it.
final class LiveVersionScanner {
  private static final int RUN_LENGTH_MIN = 8;
  private static final long GAP_OVERHEAD_BYTES = 128;
  static final long GAP_BYTES_MAX = 4L * 1024 * 1024;
  static final long KEPT_BYTES_MAX = 64L * 1024;

  private final ShardState state;
  private final LogTail tail;

  /// Disjoint ranges, as start and end, in which the applied state has only tombstones below the
  /// horizon.
  private final NavigableMap<Key, Key> gaps = new TreeMap<>();

  private long gapBytes;

  /// The shortest run of tombstones that is cached as a gap. It doubles whenever the gaps exceed
  /// their memory limit, so that short runs cannot displace long ones.
  private long runLengthMin = RUN_LENGTH_MIN;

  LiveVersionScanner(ShardState state, LogTail tail) {
    this.state = state;
    this.tail = tail;
  }

  void stateChanged() {
    forgetGaps(RUN_LENGTH_MIN);
  }

  /// Drops the cached gaps if they are large. A server has many shards, so each may keep a large
  /// cache only while it is executing a block.
  void blockEnded() {
    if (gapBytes > KEPT_BYTES_MAX) {
      forgetGaps(RUN_LENGTH_MIN);
    }
  }

  long gapBytes() {
    return gapBytes;
  }

  private void forgetGaps(long nextRunLengthMin) {
    gaps.clear();
    gapBytes = 0;
    runLengthMin = nextRunLengthMin;
  }

  private void addGap(Key start, Key end) {
    Map<Key, Key> covered = gaps.subMap(start, end);
    covered.forEach((from, to) -> gapBytes -= heapBytes(from, to));
    covered.clear();
    gaps.put(start, end);
    gapBytes += heapBytes(start, end);
    if (gapBytes > GAP_BYTES_MAX) {
      forgetGaps(2 * runLengthMin);
    }
  }

  private static long heapBytes(Key start, Key end) {
    return GAP_OVERHEAD_BYTES + start.size() + end.size();
  }

  /// Visits the unapplied versions, and then the applied ones.
  void scan(KeyRange range, VersionStore.Visitor visitor) {
    if (range.isPoint()) {
      tail.latest(range.start())
          .filter(this::isLive)
          .ifPresent(version -> visitor.visit(range.start(), version));
      return;
    }
    var scan = new Scan(range, visitor);
    tail.scan(range, (key, version) -> tail.unapplied(key).isPresent() && scan.offer(key, version));
    scan.visitApplied();
  }

  private boolean isLive(Version version) {
    return version.value().isPresent() || version.slot() > tail.horizonSlot();
  }

  private final class Scan {
    private final KeyRange range;
    private final VersionStore.Visitor visitor;
    private boolean wantsMore = true;
    private Key runStart = Key.EMPTY;
    private Key runEnd = Key.EMPTY;
    private long runLength;

    Scan(KeyRange range, VersionStore.Visitor visitor) {
      this.range = range;
      this.visitor = visitor;
    }

    boolean offer(Key key, Version version) {
      wantsMore = !isLive(version) || visitor.visit(key, version);
      return wantsMore;
    }

    void visitApplied() {
      Optional<Key> next = Optional.of(range.start());
      while (wantsMore && next.filter(range::isBelowEnd).isPresent()) {
        Key from = next.orElseThrow();
        Map.Entry<Key, Key> gap = gaps.floorEntry(from);
        if (gap != null && from.compareTo(gap.getValue()) < 0) {
          extendRun(gap.getKey(), gap.getValue(), runLengthMin);
          next = Optional.of(gap.getValue());
        } else {
          next = Optional.ofNullable(gaps.higherKey(from));
          state.scan(range.intersect(new KeyRange(from, next)), false, this::visit);
        }
      }
      endRun();
    }

    private boolean visit(Key key, Version version) {
      if (!isLive(version)) {
        extendRun(key, key.next(), 1);
        return true;
      }
      endRun();
      return tail.unapplied(key).isPresent() || offer(key, version);
    }

    private void extendRun(Key start, Key end, long length) {
      runStart = runLength == 0 ? start : runStart;
      runEnd = end;
      runLength += length;
    }

    private void endRun() {
      if (runLength >= runLengthMin) {
        addGap(runStart, runEnd);
      }
      runLength = 0;
    }
  }
}
