package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;

/// The values that keys had before the writes of one statement, including those of its triggers and
/// functions. A reader that began at an earlier position of the log undoes the later writes in what
/// it reads.
final class WriteLog {
  /// @param command identifies the statement or the referential action that has written
  record Write(long position, Key key, Optional<Value> before, long command) {}

  /// Entries as of a position.
  ///
  /// @param covered the keys for which they are complete
  record Past(List<Entry> entries, KeyRange covered) {}

  /// The earlier writes of a large statement.
  private final Optional<SpilledWrites> spilled;

  private final List<Write> writes = new ArrayList<>();
  private final NavigableMap<Key, List<Write>> byKey = new TreeMap<>();

  /// The position of the first write in memory.
  private long base;

  private long commands;

  WriteLog(Optional<SpilledWrites> spilled) {
    this.spilled = spilled;
  }

  long position() {
    return base + writes.size();
  }

  long newCommand() {
    return commands++;
  }

  /// Returns a view of the keys with writes that have not been undone, for a log that cannot spill.
  Set<Key> keys() {
    return byKey.keySet();
  }

  void add(Key key, Optional<Value> before, long command) {
    var write = new Write(position(), key, before, command);
    writes.add(write);
    byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(write);
    if (spilled.isPresent() && spilled.get().isFullWith(write)) {
      spilled.get().add(byKey.values().stream().flatMap(List::stream));
      forgetRecent(position());
    }
  }

  /// Forgets the writes that the transaction has undone.
  void truncate(long position) {
    if (position < base) {
      spilled.orElseThrow().undo(position, base);
      forgetRecent(base);
    }
    while (!writes.isEmpty() && position() > position) {
      Key key = writes.removeLast().key();
      List<Write> ofKey = requireNonNull(byKey.get(key));
      ofKey.removeLast();
      if (ofKey.isEmpty()) {
        byKey.remove(key);
      }
    }
  }

  private void forgetRecent(long nextPosition) {
    base = nextPosition;
    writes.clear();
    byKey.clear();
  }

  /// Returns the command that was the first to write a key from a position on.
  Optional<Long> firstWriter(Key key, long position) {
    Optional<Write> early =
        position < base
            ? spilled
                .orElseThrow()
                .first(KeyRange.point(key), position, false)
                .writes()
                .values()
                .stream()
                .findFirst()
            : Optional.empty();
    return early.or(() -> first(byKey.getOrDefault(key, List.of()), position)).map(Write::command);
  }

  /// Turns the present entries of a range into those that it had at a position. If that would undo
  /// very many writes, it covers only the beginning of the range, in the direction of the scan.
  Past asOf(long position, KeyRange range, List<Entry> present, boolean isReversed) {
    if (position >= position() || range.isEmpty()) {
      return new Past(present, range);
    }
    SpilledWrites.Found early =
        position < base
            ? spilled.orElseThrow().first(range, position, isReversed)
            : new SpilledWrites.Found(Map.of(), range);
    KeyRange covered = early.covered();
    Map<Key, List<Write>> recent = byKey.subMap(covered.start(), covered.end().orElseThrow());
    if (recent.isEmpty() && early.writes().isEmpty() && covered.equals(range)) {
      return new Past(present, range);
    }
    var entries = new TreeMap<Key, Entry>();
    present.stream()
        .filter(entry -> covered.contains(entry.key()))
        .forEach(entry -> entries.put(entry.key(), entry));
    recent.values().forEach(ofKey -> first(ofKey, position).ifPresent(one -> undo(one, entries)));
    early.writes().values().forEach(one -> undo(one, entries));
    return new Past(
        List.copyOf((isReversed ? entries.descendingMap() : entries).values()), covered);
  }

  private static void undo(Write write, Map<Key, Entry> entries) {
    Key key = write.key();
    write
        .before()
        .ifPresentOrElse(
            value -> entries.put(key, new Entry(key, value, Optional.empty())),
            () -> entries.remove(key));
  }

  /// Searches from the end, because a trigger may write one key for each of many rows.
  private static Optional<Write> first(List<Write> ofKey, long position) {
    int at = ofKey.size();
    while (at > 0 && ofKey.get(at - 1).position() >= position) {
      at--;
    }
    return at < ofKey.size() ? Optional.of(ofKey.get(at)) : Optional.empty();
  }
}
