package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.SortedRuns;
import meridian.sql.engine.table.WriteLog.Write;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// The part of a [WriteLog] that has moved to temporary files.
final class SpilledWrites {
  /// The first write of each key from a position on.
  ///
  /// @param covered the keys for which they are complete
  record Found(Map<Key, Write> writes, KeyRange covered) {}

  private final Memory.Account recent;
  private final SortedRuns runs;

  /// The end of each stretch of positions that have been undone, by its start.
  private final NavigableMap<Long, Long> undone = new TreeMap<>();

  SpilledWrites(Memory memory, Context context) {
    this.recent = memory.open();
    this.runs = new SortedRuns(memory.open(), context);
  }

  /// Accounts for a write that is still in memory, and returns whether all such must now spill.
  boolean isFullWith(Write write) {
    recent.borrow(row(write));
    return recent.isFull();
  }

  /// @param writes in the order of their keys, and then of their positions
  void add(Stream<Write> writes) {
    runs.add(writes.map(SpilledWrites::row).iterator());
    recent.release();
  }

  void undo(long from, long to) {
    undone.tailMap(from, true).clear();
    undone.put(from, to);
  }

  /// Visits about a page of keys in each run, from the start of a range or from its end.
  Found first(KeyRange range, long position, boolean isReversed) {
    var writes = new TreeMap<Key, Write>();
    KeyRange covered = range;
    for (SortedRuns.Run run : runs.from(position)) {
      covered = collect(run, covered, position, isReversed, writes);
    }
    return new Found(writes.subMap(covered.start(), covered.end().orElseThrow()), covered);
  }

  /// Returns the part of the range that it has visited.
  private KeyRange collect(
      SortedRuns.Run run, KeyRange range, long position, boolean isReversed, Map<Key, Write> into) {
    KeyRange left = range;
    for (int visited = 0; visited < Limits.PAGE_ROWS_MAX; visited++) {
      long index =
          isReversed
              ? run.search(left.end().orElseThrow().unsafeBytes(), 0) - 1
              : run.search(left.start().unsafeBytes(), 0);
      if (index < 0 || index == run.size()) {
        return range;
      }
      Key key = Key.wrap(SortedRuns.keyOf(run.get(index)));
      if (!left.contains(key)) {
        return range;
      }
      first(run, key, position).ifPresent(write -> into.putIfAbsent(key, write));
      left = isReversed ? KeyRange.of(left.start(), key) : new KeyRange(key.next(), left.end());
    }
    return isReversed
        ? new KeyRange(left.end().orElseThrow(), range.end())
        : KeyRange.of(range.start(), left.start());
  }

  private Optional<Write> first(SortedRuns.Run run, Key key, long position) {
    long index = run.search(key.unsafeBytes(), position);
    if (index == run.size()
        || !Arrays.equals(SortedRuns.keyOf(run.get(index)), key.unsafeBytes())) {
      return Optional.empty();
    }
    @Nullable Object[] row = run.get(index);
    long found = SortedRuns.positionOf(row);
    Map.Entry<Long, Long> stretch = undone.floorEntry(found);
    if (stretch != null && found < stretch.getValue()) {
      return first(run, key, stretch.getValue());
    }
    Optional<Value> before = Optional.ofNullable((byte[]) row[2]).map(Value::wrap);
    return Optional.of(new Write(found, key, before, (Long) requireNonNull(row[3])));
  }

  private static @Nullable Object[] row(Write write) {
    return new @Nullable Object[] {
      write.key().unsafeBytes(),
      write.position(),
      write.before().map(Value::unsafeBytes).orElse(null),
      write.command()
    };
  }
}
