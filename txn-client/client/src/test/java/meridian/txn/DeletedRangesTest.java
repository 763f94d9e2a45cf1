package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.client.fake.FakeStore;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ReservedKeys;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

/// Tests that a transaction sees its own range deletions (rule S2), by comparison with a sorted
/// map.
class DeletedRangesTest {
  private final Random random = new Random(1);

  @Test
  void readsSavepointsAndCommitsAgreeWithAMap() {
    for (int run = 0; run < 300; run++) {
      var store = new FakeStore(3, "m");
      NavigableMap<Key, Value> model = new TreeMap<>();
      Stream.generate(this::key).limit(15).forEach(key -> model.put(key, Value.number(5)));
      model.keySet().forEach(key -> store.set(key.toUtf8(), "5"));
      var buffer = new TxnBuffer();
      change(buffer, model, store);
      int mark = buffer.mark();
      change(buffer, new TreeMap<>(model), store);
      buffer.undoTo(mark);
      change(buffer, model, store);
      store.commit(
          new ClientMessage.Commit(
              1,
              new TxnId(Timestamp.ZERO, 1, 1, 0),
              List.of(),
              buffer.writes(),
              Timestamp.ZERO,
              1,
              Isolation.SERIALIZABLE,
              Timestamp.ZERO),
          Timestamp.ZERO);
      assertScan(new TxnBuffer(), KeyRange.ALL, model, store);
    }
  }

  @Test
  void aDeletedRangeIsNotRead() {
    var buffer = new TxnBuffer();
    KeyRange range = KeyRange.prefix(key());
    delete(buffer, range);
    assertEquals(Optional.empty(), buffer.missing(range.start()));
    assertEquals(Optional.empty(), buffer.scan(range, 0, true).advance());
  }

  @Test
  void aRangeBeyondTheLimitChangesNothing() {
    var buffer = new TxnBuffer();
    IntStream.range(0, Limits.TXN_DELETED_RANGES_MAX)
        .forEach(i -> delete(buffer, KeyRange.tuple(i)));
    long before = buffer.digest();
    assertThrows(InvalidRequest.class, () -> delete(buffer, KeyRange.tuple("more")));
    assertEquals(before, buffer.digest());
  }

  private void change(TxnBuffer buffer, NavigableMap<Key, Value> model, FakeStore store) {
    for (int step = 0; step < 6; step++) {
      Key key = key();
      Key end = key();
      KeyRange range = key.compareTo(end) > 0 ? KeyRange.from(key) : KeyRange.of(key, end);
      switch (random.nextInt(4)) {
        case 0 -> {
          delete(buffer, range);
          model.keySet().removeIf(range::contains);
        }
        case 1 -> {
          buffer.put(key, Value.number(step));
          model.put(key, Value.number(step));
        }
        case 2 -> {
          buffer.add(key, 1);
          model.merge(
              key, Value.number(1), (old, one) -> Value.number(old.asNumber().orElseThrow() + 1));
        }
        default -> assertScan(buffer, range, model, store);
      }
    }
  }

  private void assertScan(
      TxnBuffer buffer, KeyRange range, NavigableMap<Key, Value> model, FakeStore store) {
    boolean reverse = random.nextBoolean();
    int limit = random.nextInt(1, 20);
    Scan scan = buffer.scan(range, limit, reverse);
    for (var missing = scan.advance(); missing.isPresent(); missing = scan.advance()) {
      store.read(missing.get(), store.slot()).pages().forEach(buffer::learn);
    }
    assertEquals(
        (reverse ? model.descendingMap() : model)
            .entrySet().stream().filter(row -> range.contains(row.getKey())).limit(limit).toList(),
        scan.take().stream().map(row -> Map.entry(row.key(), row.value())).toList());
  }

  private Key key() {
    return Key.utf8(Character.toString('a' + random.nextInt(26)));
  }

  private static void delete(TxnBuffer from, KeyRange range) {
    from.deleteRange(range, ReservedKeys.outside(range));
  }
}
