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
  private record Write(int position, Key key, Optional<Value> before, Object command) {}

  private final List<Write> writes = new ArrayList<>();
  private final NavigableMap<Key, List<Write>> byKey = new TreeMap<>();

  int position() {
    return writes.size();
  }

  /// Returns a view of the keys with writes that have not been undone.
  Set<Key> keys() {
    return byKey.keySet();
  }

  void add(Key key, Optional<Value> before, Object command) {
    var write = new Write(writes.size(), key, before, command);
    writes.add(write);
    byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(write);
  }

  /// Forgets the writes that the transaction has undone.
  void truncate(int position) {
    while (writes.size() > position) {
      Key key = writes.removeLast().key();
      List<Write> ofKey = requireNonNull(byKey.get(key));
      ofKey.removeLast();
      if (ofKey.isEmpty()) {
        byKey.remove(key);
      }
    }
  }

  /// Returns the command that was the first to write a key from a position on.
  Optional<Object> firstWriter(Key key, int position) {
    return first(byKey.getOrDefault(key, List.of()), position).map(Write::command);
  }

  /// Turns the present entries of a range into those that it had at a position.
  List<Entry> asOf(int position, KeyRange range, List<Entry> present, boolean isReversed) {
    if (position >= writes.size() || range.isEmpty()) {
      return present;
    }
    Map<Key, List<Write>> written = byKey.subMap(range.start(), range.end().orElseThrow());
    if (written.isEmpty()) {
      return present;
    }
    var entries = new TreeMap<Key, Entry>();
    present.forEach(entry -> entries.put(entry.key(), entry));
    written.forEach(
        (key, ofKey) ->
            first(ofKey, position)
                .ifPresent(
                    write ->
                        write
                            .before()
                            .ifPresentOrElse(
                                value -> entries.put(key, new Entry(key, value, Optional.empty())),
                                () -> entries.remove(key))));
    return List.copyOf((isReversed ? entries.descendingMap() : entries).values());
  }

  /// Searches from the end, because a trigger may write one key for each of many rows.
  private static Optional<Write> first(List<Write> ofKey, int position) {
    int at = ofKey.size();
    while (at > 0 && ofKey.get(at - 1).position() >= position) {
      at--;
    }
    return at < ofKey.size() ? Optional.of(ofKey.get(at)) : Optional.empty();
  }
}
