package meridian.client;

import static meridian.model.Value.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that paged scans keep making progress through long runs of deleted keys (rule S15).
class PagedRangeReaderTest {
  private static final List<Key> LIVE = List.of(Key.utf8("a"), Key.utf8("l"), Key.utf8("z"));

  private final InMemoryTransport transport =
      new InMemoryTransport(new FakeStore(3, "m").countingDeletedKeys(), "oregon");
  private final Database database = Meridian.connect(transport, Options.defaults());

  /// Writes the live keys, with two runs of deleted keys between them.
  PagedRangeReaderTest() {
    var batch = new Batch();
    LIVE.forEach(key -> batch.put(key, Value.utf8("1")));
    for (int i = 0; i < 21; i++) {
      batch.delete(Key.utf8("b" + i)).delete(Key.utf8("n" + i));
    }
    database.batch(batch);
  }

  @AfterEach
  void close() {
    database.close();
  }

  private static List<Key> keys(RangeScan scan) {
    return scan.stream().map(Entry::key).toList();
  }

  @Test
  void deletedKeysEndNoScanEarly() {
    RangeScan all = database.scan(KeyRange.ALL);
    assertEquals(LIVE, keys(all));
    assertEquals(LIVE.reversed(), keys(all.reverse()));
    assertEquals(LIVE.subList(0, 2), keys(all.limit(2)));
    assertEquals(List.of(), keys(database.scan(KeyRange.prefix(Key.utf8("b")))));
  }

  @Test
  void allPagesShowOneSnapshot() {
    for (ReadOptions how : List.of(ReadOptions.STRICT, ReadOptions.SESSION)) {
      database.batch(new Batch().put(LIVE.getFirst(), number(5)).put(LIVE.getLast(), number(5)));
      Iterator<List<Entry>> pages = database.scan(KeyRange.ALL, how).pages().iterator();
      var rows = new ArrayList<>(pages.next());
      database.batch(new Batch().put(LIVE.getFirst(), number(0)).put(LIVE.getLast(), number(10)));
      pages.forEachRemaining(rows::addAll);
      assertEquals(
          List.of(number(5), number(1), number(5)), rows.stream().map(Entry::value).toList());
    }
  }

  @Test
  void eachAnswerWithoutRowsIsReportedAsProgress() {
    var answers = new AtomicInteger();
    RangeScan deleted = database.scan(KeyRange.prefix(Key.utf8("b")), ReadOptions.NEAREST);
    assertFalse(deleted.pages(answers::incrementAndGet).iterator().hasNext());
    assertTrue(answers.get() >= 7, answers + " answers for 21 keys, with three in each");
  }

  /// At most four replies arrive within one deadline, and a run of deleted keys takes seven.
  @Test
  void aRunOfDeletedKeysMayTakeLongerThanOneDeadline() {
    var reads = new AtomicInteger();
    transport.lose(
        0,
        request -> request instanceof ClientMessage.Read && reads.incrementAndGet() % 5 == 0,
        reply -> false);
    Iterator<List<Entry>> pages =
        database
            .withTimeout(Duration.ofMillis(200))
            .scan(KeyRange.ALL, ReadOptions.NEAREST)
            .pages()
            .iterator();
    var found = new ArrayList<Key>();
    for (int timeouts = 0; ; ) {
      try {
        if (!pages.hasNext()) {
          break;
        }
        pages.next().forEach(row -> found.add(row.key()));
      } catch (RetriableException late) {
        assertTrue(++timeouts < 30, "the scan is stuck after " + found);
      }
    }
    assertEquals(LIVE, found);
  }
}
