package meridian.txn;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Write;

/// The ranges that a transaction has deleted.
///
/// @param ranges in key order; none is empty, and no two overlap or adjoin
record DeletedRanges(List<KeyRange> ranges) {
  static final DeletedRanges NONE = new DeletedRanges(List.of());

  DeletedRanges with(List<KeyRange> added) {
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next :
        Stream.concat(ranges.stream(), added.stream())
            .sorted(Comparator.comparing(KeyRange::start))
            .toList()) {
      if (merged.isEmpty() || endsBefore(merged.getLast(), next.start())) {
        merged.add(next);
      } else if (!merged.getLast().covers(next)) {
        merged.add(new KeyRange(merged.removeLast().start(), next.end()));
      }
    }
    return new DeletedRanges(List.copyOf(merged));
  }

  private static boolean endsBefore(KeyRange range, Key key) {
    return range.end().filter(end -> end.compareTo(key) < 0).isPresent();
  }

  boolean contains(Key key) {
    return !ranges.isEmpty() && ranges.stream().anyMatch(range -> range.contains(key));
  }

  /// Returns the longest leading part of `scanned`, in scan direction, that is either entirely
  /// deleted or not deleted at all.
  KeyRange firstStretch(KeyRange scanned, boolean reverse) {
    if (ranges.isEmpty()) {
      return scanned;
    }
    for (KeyRange range : reverse ? ranges.reversed() : ranges) {
      KeyRange deleted = range.intersect(scanned);
      if (!deleted.isEmpty()) {
        KeyRange before =
            reverse
                ? deleted.end().map(end -> new KeyRange(end, scanned.end())).orElse(KeyRange.NONE)
                : KeyRange.of(scanned.start(), deleted.start());
        return before.isEmpty() ? deleted : before;
      }
    }
    return scanned;
  }

  Stream<Write> writes() {
    return ranges.stream().map(Write.DeleteRange::new);
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  long sizeBytes() {
    return writes().mapToLong(Write::sizeBytes).sum();
  }
}
