package meridian.watch.replica;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.ChangeJournal;
import meridian.state.VersionCursor;
import meridian.state.VersionStore;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Indexes the changes of a watched range after a cursor, by position: timestamp, then key (rule
/// W11). Versions are stored by key, so a catch-up scan finds the existing ones, while new ones are
/// added as they are applied. If memory runs out, the index drops its latest positions. When the
/// reader gets there, it finds them again by rescanning the key ranges in a [ZoneMap], or through
/// the [ChangeJournal] (rule W19).
final class ChangeIndex {
  private static final int POSITION_BYTES = 160;

  private static final int ZONES_MIN = 8;
  private static final int ZONES_MAX = 1024;
  private static final int SCANS_MAX = 2 * ZONES_MAX;

  /// Reading this much of a value counts as visiting one key.
  private static final int BYTES_PER_VISIT = 1024;

  /// The memory that the indexes of a replica share.
  static final class Budget {
    private final LongSupplier bytesMax;
    private final IndexMemory node;

    /// An index may always hold this many positions, so that each scan makes some progress.
    private final int positionsMin;

    private long limit;
    private long bytes;

    /// How many indexes are not empty.
    private int indexes;

    Budget(LongSupplier bytesMax, IndexMemory node, int positionsMin) {
      this.positionsMin = positionsMin;
      this.node = node;
      this.bytesMax = bytesMax;
    }

    /// Returns whether an index of this size must drop positions. An index within its fair share
    /// may grow even if a stalled reader holds all other memory.
    private boolean isExceededBy(long ownBytes) {
      return node.isFull() && bytes > limit && ownBytes > limit / indexes;
    }
  }

  private final KeyRange range;
  private final VersionStore versions;
  private final Budget budget;
  private final NavigableSet<ChangeCursor> positions = new TreeSet<>();
  private long bytes;
  private ChangeCursor after;

  /// Changes after this position were dropped from the index for lack of memory.
  private ChangeCursor limit = ChangeCursor.MAX;

  /// Summarizes the dropped positions; present from an overflow until the reader has caught up.
  private Optional<ZoneMap> dropped = Optional.empty();

  /// A pending scan of a key range for its versions at or after `from`.
  ///
  /// @param resumeAt the timestamp at which the scan of the range's first key resumes
  private record Scan(KeyRange keys, Timestamp from, Timestamp resumeAt) {}

  private final Deque<Scan> scans = new ArrayDeque<>(1);

  /// The pending scans of the [ChangeJournal]'s key lists, one per flush, oldest first.
  private final Deque<JournalScan> listed = new ArrayDeque<>(0);

  private Timestamp refilledAt = Timestamp.ZERO;

  /// The number of keys and versions visited since the index last began to rescan dropped key
  /// ranges.
  private long scanVisits;

  private long zoneRefills;

  ChangeIndex(KeyRange range, ChangeCursor after, VersionStore versions, Budget budget) {
    this.range = range;
    this.after = after;
    this.versions = versions;
    this.budget = budget;
    scanLater(range, after.timestamp());

    budget.limit = budget.bytesMax.getAsLong();
  }

  ChangeCursor after() {
    return after;
  }

  boolean isScanning() {
    return !scans.isEmpty() || !listed.isEmpty();
  }

  /// The cursor up to which no applied version is missing.
  ChangeCursor completeThrough() {
    Timestamp missing = listed.isEmpty() ? Timestamp.MAX : listed.getFirst().from();
    for (Scan scan : scans) {
      missing = Timestamp.min(missing, scan.from());
    }
    return isScanning()
        ? ChangeCursor.min(
            limit, ChangeCursor.after(new Timestamp(Math.max(0, missing.packed() - 1))))
        : limit;
  }

  /// Schedules a scan of `keys`, whose versions at or after `from` may be missing from the index.
  void scanLater(KeyRange keys, Timestamp from) {
    KeyRange watched = keys.intersect(range);
    Timestamp oldest = from;
    if (scans.size() >= SCANS_MAX) {
      watched = hull(watched, scans.getLast().keys());
    }
    // Merge the last queued scans into the new one if it covers their keys, so that repeated
    // deletions of a range share one scan. Leave the head of the queue alone, since it may be
    // partly done.
    while (scans.size() > 1 && watched.covers(scans.getLast().keys())) {
      oldest = Timestamp.min(oldest, scans.removeLast().from());
    }
    scans.add(new Scan(watched, oldest, oldest));
  }

  private static KeyRange hull(KeyRange a, KeyRange b) {
    return new KeyRange(
        Collections.min(List.of(a.start(), b.start())),
        a.end().filter(b::isBelowEnd).isPresent() ? b.end() : a.end());
  }

  NavigableSet<ChangeCursor> positions() {
    return positions;
  }

  void add(Key key, Timestamp ts) {
    ChangeCursor position = ChangeCursor.after(ts, key);
    if (endsAt(position)) {
      drop(KeyRange.point(key), ts);
    } else if (after.isBefore(position) && positions.add(position)) {
      count(position, 1);
      while (positions.size() > budget.positionsMin && budget.isExceededBy(bytes)) {
        ChangeCursor latest = positions.removeLast();
        count(latest, -1);
        drop(KeyRange.point(latest.key().orElseThrow()), latest.timestamp());
        limit = positions.last();
      }
    }
  }

  private void drop(KeyRange keys, Timestamp from) {
    if (dropped.isEmpty()) {
      versions.journal().retain();
      dropped = Optional.of(new ZoneMap(Math.clamp(positions.size(), ZONES_MIN, ZONES_MAX)));
    }
    dropped.get().add(keys, from);
  }

  /// Discards the positions up to `cursor`, which the reader has received.
  void advanceTo(ChangeCursor cursor) {
    after = cursor;
    while (!positions.isEmpty() && !after.isBefore(positions.first())) {
      count(positions.removeFirst(), -1);
    }
    if (endsAt(after)) {
      refill();
    } else if (completeThrough().equals(ChangeCursor.MAX)) {
      forgetDropped();
    }
  }

  private void forgetDropped() {
    dropped.ifPresent(_ -> versions.journal().release());
    dropped = Optional.empty();
  }

  /// Returns whether the index ends at or before `cursor`, so that finding later changes needs
  /// another scan.
  boolean endsAt(ChangeCursor cursor) {
    return !cursor.isBefore(limit);
  }

  private void refill() {
    scans.forEach(scan -> drop(scan.keys(), scan.from()));
    scans.clear();
    dropListed();
    limit = ChangeCursor.MAX;
    List<ZoneMap.Zone> zones = dropped.map(ZoneMap::drain).orElse(List.of());
    Timestamp from = after.timestamp();
    var generations = versions.journal().since(from).filter(this::areCheaperThanZones);
    refilledAt = from;
    if (generations.isPresent()) {
      generations.get().forEach(one -> listed.add(new JournalScan(one, range, from)));
      versions.tombstones().stream()
          .filter(one -> !one.ts().isBefore(from) && one.range().overlaps(range))
          .forEach(one -> scanLater(one.range(), one.ts()));
    } else {
      scanVisits = 0;
      zoneRefills++;
      zones.forEach(zone -> scanLater(zone.keys(), Timestamp.max(zone.oldest(), from)));
    }
  }

  /// Returns whether dropped changes are cheaper to find through the journal's key lists than by
  /// rescanning their key ranges (zones).
  ///
  /// The first two refills always use zones: the first splits large zones, and the second measures
  /// the cost of scanning them. Zones are also used if the reader is still at the timestamp of the
  /// last refill, or if the first key list is large. A key list is always read from its start,
  /// whereas a scan by zones can skip changes that were already delivered.
  private boolean areCheaperThanZones(List<ChangeJournal.Generation> generations) {
    return zoneRefills >= 2
        && after.timestamp().isAfter(refilledAt)
        && (generations.isEmpty() || 2 * generations.getFirst().versions() < scanVisits);
  }

  private void dropListed() {
    if (!listed.isEmpty()) {
      drop(range, listed.getFirst().from());
      listed.clear();
    }
  }

  private void scanListed(int visitsMax) {
    JournalScan first = listed.getFirst();
    if (limit.timestamp().isBefore(first.from())) {
      dropListed();
      return;
    }
    switch (first.step(versions, new ScanBudget(visitsMax), this::add)) {
      case UNFINISHED -> {}
      case FINISHED -> listed.removeFirst();
      case FAILED -> {
        listed.clear();
        scanLater(range, first.from());
      }
    }
  }

  /// Continues the catch-up scan, and returns whether more remains.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  boolean scan(int visitsMax) {
    if (!listed.isEmpty()) {
      scanListed(visitsMax);
      return isScanning();
    }
    int visits = 0;
    while (isScanning() && visits < visitsMax) {
      Scan scan = scans.removeFirst();
      var step = new ScanStep(scan, visitsMax - visits);
      if (!step.stopsAt(scan.keys().start())) {
        versions.scanSince(scan.keys(), scan.from(), step);
      }
      visits += 1 + step.visits;
    }
    scanVisits += visits;
    return isScanning();
  }

  void close() {
    forgetDropped();
    resize(0);
  }

  private void count(ChangeCursor position, long times) {
    resize(bytes + times * (POSITION_BYTES + position.key().orElseThrow().size()));
  }

  private void resize(long newBytes) {
    budget.indexes += Long.signum(newBytes) - Long.signum(bytes);
    budget.bytes += newBytes - bytes;
    budget.node.add(newBytes - bytes);
    bytes = newBytes;
  }

  private final class ScanStep implements VersionStore.Visitor {
    private final Scan scan;
    private final int visitsMax;
    private int visits;

    ScanStep(Scan scan, int visitsMax) {
      this.scan = scan;
      this.visitsMax = visitsMax;
    }

    @Override
    public void readHidden(int valueBytes) {
      visits += valueBytes / BYTES_PER_VISIT;
    }

    @Override
    public boolean visit(Key key, Version newest) {
      if (stopsAt(key)) {
        return false;
      }
      dropped.ifPresent(zones -> zones.visited(key));
      Timestamp next = key.equals(scan.keys().start()) ? scan.resumeAt() : scan.from();
      var history = new VersionCursor(versions, key, next);
      do {
        boolean hasMore = !next.isAfter(Timestamp.min(newest.ts(), limit.timestamp()));
        Optional<Version> version = hasMore ? history.next() : Optional.empty();
        visits += 1 + version.orElse(newest).value().map(Value::size).orElse(0) / BYTES_PER_VISIT;
        if (version.isEmpty()) {
          if (!hasMore && !next.isAfter(newest.ts())) {
            drop(KeyRange.point(key), next);
          }
          return visits < visitsMax || pauseAt(key.next(), scan.from());
        }
        add(key, version.get().ts());
        next = version.get().ts().next();
      } while (visits < visitsMax);
      return pauseAt(key, next);
    }

    /// Defers the keys from `key` on to a later scan if their versions lie beyond the index's
    /// limit, and returns whether it did.
    boolean stopsAt(Key key) {
      boolean isBeyond = endsAt(ChangeCursor.after(scan.from(), key));
      if (isBeyond) {
        drop(new KeyRange(key, scan.keys().end()), scan.from());
      }
      return isBeyond;
    }

    private boolean pauseAt(Key key, Timestamp ts) {
      scans.addFirst(new Scan(new KeyRange(key, scan.keys().end()), scan.from(), ts));
      return false;
    }
  }
}
