package meridian.state;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.WriteBlock;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// Iterates over a range of a table that has some rows in a map, and the others in blocks. No key
/// is in both.
public final class BlockMerger<V> implements Iterator<Map.Entry<Key, V>> {
  private final Iterator<Map.Entry<Key, V>> singles;
  private final Iterator<VersionBlock> blocks;
  private final KeyRange range;
  private final boolean reverse;
  private final Function<Version, V> valueOf;

  /// The next row of each source.
  private Optional<Map.Entry<Key, V>> single;

  private Optional<Map.Entry<Key, V>> packed;

  /// The current block, and the bounds of its unread rows.
  private Optional<VersionBlock> block = Optional.empty();

  private int low;
  private int high;

  /// Merges the map's rows, which must all be within the range, with the blocks' rows in that
  /// range.
  public static <V> Iterator<Map.Entry<Key, V>> of(
      NavigableMap<Key, V> map,
      DisjointBlocks<VersionBlock> blocks,
      KeyRange range,
      boolean reverse,
      Function<Version, V> valueOf) {
    var singles = (reverse ? map.descendingMap() : map).entrySet().iterator();
    var within = blocks.overlapping(range);
    return within.isEmpty()
        ? singles
        : new BlockMerger<>(
            singles, (reverse ? within.reversed() : within).iterator(), range, reverse, valueOf);
  }

  private BlockMerger(
      Iterator<Map.Entry<Key, V>> singles,
      Iterator<VersionBlock> blocks,
      KeyRange range,
      boolean reverse,
      Function<Version, V> valueOf) {
    this.singles = singles;
    this.blocks = blocks;
    this.range = range;
    this.reverse = reverse;
    this.valueOf = valueOf;
    this.single = readSingle();
    this.packed = readPacked();
  }

  @Override
  public boolean hasNext() {
    return single.isPresent() || packed.isPresent();
  }

  @Override
  public Map.Entry<Key, V> next() {
    boolean isSingle =
        packed.isEmpty()
            || (single.isPresent()
                && (single.get().getKey().compareTo(packed.get().getKey()) < 0) != reverse);
    Map.Entry<Key, V> next = (isSingle ? single : packed).orElseThrow();
    if (isSingle) {
      single = readSingle();
    } else {
      packed = readPacked();
    }
    return next;
  }

  private Optional<Map.Entry<Key, V>> readSingle() {
    return singles.hasNext() ? Optional.of(singles.next()) : Optional.empty();
  }

  private Optional<Map.Entry<Key, V>> readPacked() {
    while (low == high) {
      if (!blocks.hasNext()) {
        return Optional.empty();
      }
      block = Optional.of(blocks.next());
      WriteBlock puts = block.get().puts();
      low = puts.rowsBefore(range.start());
      high = range.end().map(puts::rowsBefore).orElse(puts.size());
    }
    int row = reverse ? --high : low++;
    return block.map(
        current -> Map.entry(current.puts().key(row), valueOf.apply(current.version(row))));
  }
}
