package meridian.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.entry.Parcel;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;

/// A set of range tombstones. Each represents a deletion of every key in its range that had a value
/// just before it (rule X12).
public final class RangeTombstones {
  /// The `sweptSlot` of a purged tombstone. It no longer belongs to the shard's metadata, but hides
  /// its values until a flush has dropped them (rule M39).
  private static final long PURGED = Long.MAX_VALUE;

  /// All tombstones, in log order. For overlapping tombstones, that is also timestamp order.
  private final Map<RangeTombstone.Id, RangeTombstone> all = new LinkedHashMap<>();

  /// The newest tombstone timestamp for each key, so that reads of visible values need not search
  /// `all`.
  private final RangeMaxima<Timestamp> newest = new RangeMaxima<>(Timestamp.ZERO);

  /// How many removed tombstones `newest` still includes. Rebuilding it for each would take
  /// quadratic time.
  private int stale;

  public void add(RangeTombstone tombstone) {
    all.put(tombstone.id(), tombstone);
    newest.raise(tombstone.range(), tombstone.ts());
  }

  public void removeIf(Predicate<RangeTombstone> isObsolete) {
    if (all.values().removeIf(isObsolete)) {
      reindex();
    }
  }

  private void reindex() {
    stale = 0;
    newest.clear();
    all.values().forEach(tombstone -> newest.raise(tombstone.range(), tombstone.ts()));
  }

  /// The tombstone that a sweep belongs to.
  RangeTombstone of(Command.Sweep sweep) {
    return Invariant.present(all.get(RangeTombstone.Id.of(sweep)), "no tombstone for %s", sweep);
  }

  void swept(Command.Sweep sweep, long slot) {
    RangeTombstone before = of(sweep);
    long sweptSlot = sweep.purges() ? PURGED : sweep.isComplete() ? before.sweptSlot() : slot;
    if (sweep.unswept().isEmpty() && sweptSlot == 0) {
      all.remove(before.id());
      if (++stale > all.size()) {
        reindex();
      }
    } else {
      add(
          new RangeTombstone(
              sweep.range(),
              before.ts(),
              sweep.slot(),
              sweep.unswept(),
              sweptSlot,
              sweep.ordinal()));
    }
  }

  /// Drops the swept tombstones that the horizon makes obsolete. A sweep replaces a tombstone with
  /// per-key deletions, but may skip keys that were written again after the range deletion. The
  /// tombstone must keep hiding the older values of those keys until the horizon has passed the new
  /// writes (rule X13).
  void collect(long horizonSlot) {
    removeIf(tombstone -> tombstone.unswept().isEmpty() && tombstone.sweptSlot() <= horizonSlot);
  }

  /// Returns the parts of the tombstones that can still hide a stored value within some keys.
  List<Parcel.Tombstone> within(KeyRange keys) {
    return stream()
        .filter(one -> one.range().overlaps(keys))
        .filter(one -> one.unswept().overlaps(keys) || one.sweptSlot() > 0)
        .map(
            one ->
                new Parcel.Tombstone(
                    one.range().intersect(keys),
                    one.ts(),
                    one.unswept().overlaps(keys) ? one.unswept().intersect(keys) : KeyRange.NONE,
                    one.sweptSlot() > 0))
        .toList();
  }

  /// Replaces the tombstones within a parcel's keys with its own.
  void attach(Parcel parcel, long slot) {
    removeIf(earlier -> earlier.range().overlaps(parcel.keys()));
    int ordinal = 0;
    for (Parcel.Tombstone one : parcel.tombstones()) {
      add(
          new RangeTombstone(
              one.range(), one.ts(), slot, one.unswept(), one.hasSkipped() ? slot : 0, ++ordinal));
    }
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  public Stream<RangeTombstone> stream() {
    return all.values().stream().filter(one -> one.sweptSlot() != PURGED);
  }

  /// Returns the tombstones whose hidden versions the next flush must drop.
  public List<RangeTombstone> purged() {
    return all.values().stream().filter(one -> one.sweptSlot() == PURGED).toList();
  }

  /// Whether a tombstone from this timestamp or later may cover a key.
  public boolean coversSince(Key key, Timestamp ts) {
    return !isEmpty() && !newest.at(key).isBefore(ts);
  }

  /// Whether a tombstone from this timestamp or later overlaps a range.
  public boolean overlapsSince(KeyRange range, Timestamp ts) {
    return all.values().stream()
        .anyMatch(one -> !one.ts().isBefore(ts) && one.range().overlaps(range));
  }

  /// Returns the version that a reader sees at a timestamp, given the newest stored version up to
  /// it.
  public Version mask(Key key, Version stored, Timestamp at) {
    return deletionOf(key, stored).filter(deletion -> !deletion.ts().isAfter(at)).orElse(stored);
  }

  /// Returns the deletion implied by the first tombstone over a stored value, if any. It takes
  /// effect only if no other stored version lies between the two.
  public Optional<Version> deletionOf(Key key, Version stored) {
    return firstOver(key, stored).map(RangeTombstone::deletion);
  }

  /// The first tombstone that hides a stored value.
  public Optional<RangeTombstone> firstOver(Key key, Version stored) {
    if (stored.value().isPresent() && newest.at(key).isAfter(stored.ts())) {
      for (RangeTombstone tombstone : all.values()) {
        if (tombstone.ts().isAfter(stored.ts()) && tombstone.range().contains(key)) {
          return Optional.of(tombstone);
        }
      }
    }
    return Optional.empty();
  }

  /// Masks a version for a scan, and charges the size of a hidden value to the scan.
  public Version mask(Key key, Version stored, Timestamp at, VersionStore.Metered scan) {
    Version shown = mask(key, stored, at);
    if (shown.value().isEmpty()) {
      stored.value().ifPresent(value -> scan.readHidden(value.size()));
    }
    return shown;
  }
}
