package meridian.state;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Write;
import meridian.model.WriteBlock;

/// Searches and packs the writes of a block: range deletions, and then single keys in order.
public final class SortedWrites {
  private SortedWrites() {}

  /// Returns a key within a range that the writes change. Among single keys, it is the first.
  public static Optional<Key> firstIn(List<Write> writes, KeyRange range) {
    if (writes instanceof WriteBlock block) {
      return block.firstIn(range);
    }
    for (KeyRange deleted : Write.deletedRanges(writes)) {
      if (deleted.overlaps(range)) {
        return Optional.of(deleted.intersect(range).start());
      }
    }
    List<Write> singles = Write.ofSingleKeys(writes);
    int found =
        Collections.binarySearch(
            singles, new Write.Delete(range.start()), Comparator.comparing(Write::key));
    int first = found < 0 ? -1 - found : found;
    return first < singles.size()
        ? Optional.of(singles.get(first).key()).filter(range::isBelowEnd)
        : Optional.empty();
  }

  /// Returns the same writes, as a [WriteBlock] if they qualify.
  public static List<Write> pack(List<Write> writes) {
    if (writes.size() < WriteBlock.ROWS_MIN
        || Loops.any(writes, write -> !(write instanceof Write.Put) || write.setsLifetime())) {
      return writes;
    }
    var builder = new WriteBlock.Builder(writes.size(), (int) Write.totalBytes(writes));
    for (Write write : writes) {
      byte[] value = ((Write.Put) write).value().unsafeBytes();
      builder.add(write.key().unsafeBytes(), 0, write.key().size());
      builder.add(value, 0, value.length);
    }
    Optional<WriteBlock> block = builder.build();
    return block.isPresent() ? block.get() : writes;
  }
}
