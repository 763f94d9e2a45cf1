package meridian.sql.engine.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.engine.FixedContext;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.spill.EncryptedFiles;
import meridian.txn.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares a log that spills with copies of the store.
@Tag("slow")
class WriteLogTest {
  private static final int KEYS = 3_000;
  private static final long MEMORY_BYTES = 40_000;

  /// @param writers the first command that has written each key since
  private record Point(
      long position, NavigableMap<Key, Value> store, NavigableMap<Key, Long> writers) {}

  private final Random random = new Random(1);
  private final List<Point> points = new ArrayList<>();
  private NavigableMap<Key, Value> store = new TreeMap<>();

  @Test
  void showsEveryEarlierStateInBoundedMemory(@TempDir Path folder) {
    try (var memory = new Memory(MEMORY_BYTES, new EncryptedFiles(folder, 1 << 30))) {
      var log = new WriteLog(Optional.of(new SpilledWrites(memory, new FixedContext())));
      for (int i = 0; i < KEYS; i += 2) {
        store.put(Key.tuple((long) i), Value.number(i));
      }
      for (int round = 0; round < 8; round++) {
        var writersBefore = points.stream().map(one -> new TreeMap<>(one.writers())).toList();
        points.add(new Point(log.position(), new TreeMap<>(store), new TreeMap<>()));
        write(log, round % 3 == 0 ? 2_500 : 30, round);
        if (round % 4 >= 2) {
          Point undone = points.removeLast();
          log.truncate(undone.position());
          store = undone.store();
          for (int i = 0; i < points.size(); i++) {
            points.get(i).writers().keySet().retainAll(writersBefore.get(i).keySet());
          }
        }
        assertTrue(memory.bytes() < MEMORY_BYTES);
        check(log, points.getLast());
        check(log, points.getFirst());
      }
    }
  }

  private void write(WriteLog log, int count, long command) {
    for (int i = 0; i < count; i++) {
      Key key = Key.tuple((long) random.nextInt(i % 10 == 0 ? 2 : KEYS));
      Value before = random.nextBoolean() ? store.remove(key) : store.put(key, Value.number(-i));
      log.add(key, Optional.ofNullable(before), command);
      points.forEach(point -> point.writers().putIfAbsent(key, command));
    }
  }

  private void check(WriteLog log, Point point) {
    assertEquals(point.store(), scan(log, point.position(), false));
    assertEquals(point.store(), scan(log, point.position(), true));
    for (long i = 0; i < KEYS; i += 7) {
      Key key = Key.tuple(i);
      assertEquals(
          Optional.ofNullable(point.writers().get(key)), log.firstWriter(key, point.position()));
    }
  }

  private NavigableMap<Key, Value> scan(WriteLog log, long position, boolean isReversed) {
    var found = new TreeMap<Key, Value>();
    KeyRange left = KeyRange.of(Key.EMPTY, Key.tuple((long) KEYS));
    while (!left.isEmpty()) {
      List<Entry> present =
          store.subMap(left.start(), left.end().orElseThrow()).entrySet().stream()
              .map(row -> new Entry(row.getKey(), row.getValue(), Optional.empty()))
              .toList();
      WriteLog.Past past = log.asOf(position, left, present, isReversed);
      past.entries().forEach(row -> found.put(row.key(), row.value()));
      left =
          isReversed
              ? KeyRange.of(left.start(), past.covered().start())
              : new KeyRange(past.covered().end().orElseThrow(), left.end());
    }
    return found;
  }
}
