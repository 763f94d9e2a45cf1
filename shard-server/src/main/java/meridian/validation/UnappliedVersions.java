package meridian.validation;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.state.BlockMerger;
import meridian.state.DisjointBlocks;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// The newest version of each key that some unapplied log entries write.
final class UnappliedVersions {
  private final NavigableMap<Key, Version> singles = new TreeMap<>();

  /// Bulk data. A later write to one of its keys moves a whole block to `singles`.
  private final DisjointBlocks<VersionBlock> blocks = new DisjointBlocks<>(VersionBlock::puts);

  void put(Key key, Version version) {
    if (!blocks.isEmpty()) {
      blocks.remove(key, _ -> true).ifPresent(block -> block.forEach(singles::put));
    }
    singles.put(key, version);
  }

  /// Adds a block unless other versions lie within its span, and returns whether it did.
  boolean tryPut(VersionBlock block) {
    return LockTable.within(singles, block.puts().span()).isEmpty() && blocks.tryAdd(block);
  }

  /// Removes the versions of an applied entry, except those that later entries have replaced.
  <T> void applied(long slot, List<T> rows, Function<T, Key> keyOf) {
    for (T row : rows) {
      Key key = keyOf.apply(row);
      Version pending = singles.get(key);
      if (pending != null && pending.slot() <= slot) {
        singles.remove(key);
      } else if (blocks.remove(key, block -> block.slot() == slot).isPresent()) {
        return; // The block had all the rows.
      }
    }
  }

  Optional<Version> get(Key key) {
    Optional<VersionBlock> block = blocks.withKey(key);
    return block.isPresent()
        ? Optional.of(block.get().versionOf(key))
        : Optional.ofNullable(singles.get(key));
  }

  boolean containsKey(Key key) {
    return singles.containsKey(key) || blocks.withKey(key).isPresent();
  }

  boolean hasAnyIn(KeyRange range) {
    return range.isPoint() ? containsKey(range.start()) : within(range).iterator().hasNext();
  }

  /// Returns the versions in a range, in key order.
  Iterable<Map.Entry<Key, Version>> within(KeyRange range) {
    return () ->
        BlockMerger.of(LockTable.within(singles, range), blocks, range, false, Function.identity());
  }
}
