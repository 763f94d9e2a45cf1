package meridian.participant.vote;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.storage.RangeTombstone;

/// The `Sweep` entries that a leader has in its log and has not applied (rule X13).
final class PendingTombstoneSweeps {
  private record Deletion(RangeTombstone.Id tombstone, Key key) {}

  private final NavigableMap<Long, Command.Sweep> bySlot = new TreeMap<>();
  private final Set<Deletion> deletions = new LinkedHashSet<>();
  private final Map<RangeTombstone.Id, Long> lastSlots = new LinkedHashMap<>();

  void logged(long slot, Command.Sweep sweep) {
    bySlot.put(slot, sweep);
    lastSlots.put(RangeTombstone.Id.of(sweep), slot);
    sweep.keys().forEach(key -> deletions.add(new Deletion(RangeTombstone.Id.of(sweep), key)));
  }

  void appliedThrough(long slot) {
    while (!bySlot.isEmpty() && bySlot.firstKey() <= slot) {
      Map.Entry<Long, Command.Sweep> applied = bySlot.pollFirstEntry();
      Command.Sweep sweep = applied.getValue();
      lastSlots.remove(RangeTombstone.Id.of(sweep), applied.getKey());
      sweep.keys().forEach(key -> deletions.remove(new Deletion(RangeTombstone.Id.of(sweep), key)));
    }
  }

  /// Returns whether a pending `Sweep` entry already deletes `key` on behalf of this tombstone.
  boolean deletes(RangeTombstone tombstone, Key key) {
    return deletions.contains(new Deletion(tombstone.id(), key));
  }

  /// Returns the range of a tombstone that remains to be swept once these entries are applied.
  KeyRange unswept(RangeTombstone tombstone) {
    return Optional.ofNullable(lastSlots.get(tombstone.id()))
        .map(bySlot::get)
        .map(Command.Sweep::unswept)
        .orElse(tombstone.unswept());
  }
}
