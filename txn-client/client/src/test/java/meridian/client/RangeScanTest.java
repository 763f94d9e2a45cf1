package meridian.client;

import static meridian.model.Key.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import meridian.txn.Projection;
import meridian.txn.Reading;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests counts, listings and the window of long scans. The store answers every read with whole
/// rows, as release 0.5.0 does (rule S25). One shard ends among the keys with the prefix `2/`.
class RangeScanTest {
  private static final Key SLASH = utf8("/");
  private static final Value ONE = Value.number(1);

  private final FakeStore store = new FakeStore(3, "2/2", "m").countingDeletedKeys();
  private final InMemoryTransport transport = new InMemoryTransport(store, "oregon");
  private final Database database = Meridian.connect(transport, Options.defaults());

  @AfterEach
  void close() {
    database.close();
  }

  private static Key anyKey(Random random) {
    return utf8(random.nextInt(5) + List.of("", "/", "/1", "/2", "/3/1").get(random.nextInt(5)));
  }

  private static KeyRange anyRange(Random random) {
    List<Key> bounds = IntStream.range(0, 2).mapToObj(_ -> anyKey(random)).sorted().toList();
    return KeyRange.of(bounds.getFirst(), bounds.getLast());
  }

  private static List<Key> keys(List<Entry> rows) {
    return rows.stream().map(Entry::key).toList();
  }

  private static void assertProjections(Function<KeyRange, RangeScan> scans, Random random) {
    RangeScan forward = scans.apply(random.nextBoolean() ? KeyRange.ALL : anyRange(random));
    RangeScan scan = random.nextBoolean() ? forward : forward.reverse();
    int limit = random.nextInt(30);
    RangeScan limited = limit < 8 ? scan.limit(limit) : scan;
    long count = limited.count();
    List<Entry> keysOnly = limited.keysOnly().list();
    List<Key> prefixes = limited.prefixes(Key.EMPTY, SLASH).toList();

    assertEquals(limited.list().size(), count);
    assertEquals(
        limited.stream().map(row -> new Entry(row.key(), Value.EMPTY, row.version())).toList(),
        keysOnly);
    assertEquals(
        scan.stream()
            .map(row -> utf8(row.key().toUtf8().replaceFirst("/.*", "/")))
            .distinct()
            .limit(limit < 8 ? limit : Long.MAX_VALUE)
            .toList(),
        prefixes);
  }

  @Test
  void projectionsAgreeWithTheRowsIncludingOwnWrites() {
    var random = new Random(1);
    for (int round = 0; round < 150; round++) {
      try (OpenTransaction tx = database.begin()) {
        boolean deletesRange = round % 4 == 0;
        for (int i = random.nextInt(6); i > 0; i--) {
          switch (random.nextInt(deletesRange ? 0 : 3, 12)) {
            case 0, 1, 2 -> tx.deleteRange(anyRange(random));
            case 3, 4 -> tx.delete(anyKey(random));
            case 5, 6 -> tx.increment(anyKey(random), 1);
            default -> tx.put(anyKey(random), ONE);
          }
        }
        assertProjections(tx::scan, random);
        if (!deletesRange) { // The store cannot commit those.
          tx.commit();
        }
      }
      assertProjections(database::scan, random);
    }
  }

  private int attemptsDespite(String written, Function<RangeScan, ?> read) {
    var attempts = new AtomicInteger();
    database.transact(
        tx -> {
          var _ = read.apply(tx.scan(KeyRange.prefix(utf8("1/"))));
          if (attempts.incrementAndGet() == 1) {
            database.put(utf8(written), ONE);
          }
          tx.put(utf8("z"), ONE);
        });
    return attempts.get();
  }

  @Test
  void aCommitValidatesWhatACountOrAListingDependsOn() {
    database.put(utf8("1/b/1"), ONE);
    Function<RangeScan, ?> listing = scan -> scan.prefixes(utf8("1/"), SLASH).toList();
    assertEquals(2, attemptsDespite("1/b/2", RangeScan::count));
    assertEquals(2, attemptsDespite("1/b/3", scan -> scan.keysOnly().list()));
    assertEquals(1, attemptsDespite("1/b/4", listing));
    assertEquals(2, attemptsDespite("1/a/1", listing));
    assertEquals(2, attemptsDespite("1/c", listing));
  }

  @Test
  void incrementsDoNotConflict() {
    Key counter = utf8("counter");
    Result<Boolean> result =
        database.execute(
            tx -> {
              tx.increment(counter, 2);
              database.add(counter, 5);
              return true;
            });
    assertEquals(1, result.attempts());
    assertEquals(Value.number(7), database.get(counter).orElseThrow());
  }

  @Test
  void badArgumentsAreRefused() {
    RangeScan all = database.scan(KeyRange.ALL);
    assertThrows(PermanentException.class, () -> all.prefixes(SLASH, Key.EMPTY));
    assertThrows(IllegalArgumentException.class, () -> database.splitPoints(KeyRange.ALL, 0));
    RangeScan inverted = database.scan(KeyRange.of(utf8("b"), utf8("a")));
    assertThrows(PermanentException.class, inverted::count);
  }

  /// Writes 60 rows, of which about two fill a segment.
  private List<Key> writeLargeRows() {
    List<Key> keys = IntStream.range(10, 70).mapToObj(i -> utf8(i + "k")).toList();
    keys.forEach(key -> database.put(key, Value.wrap(new byte[170_000])));
    return keys;
  }

  @Test
  void splitPointsDivideTheBytesEvenly() {
    List<Key> keys = writeLargeRows();
    assertEquals(60 * (16 + 3 + 170_000), database.estimateSize(KeyRange.ALL));
    assertEquals(List.of(keys.get(20), keys.get(40)), database.splitPoints(KeyRange.ALL, 3));
    assertEquals(List.of(), database.splitPoints(KeyRange.prefix(utf8("x")), 3));
  }

  @Test
  void aLongScanReadsABoundedWindowAhead() {
    List<Key> keys = writeLargeRows();
    transport.withStore(FakeStore::estimatingSizes);
    List<Reading.Range> asked = new CopyOnWriteArrayList<>();
    transport.lose(
        0,
        request -> {
          if (request instanceof ClientMessage.Read read
              && read.ranges().getFirst().projection() == Projection.Plain.ROWS
              && !read.asksForCeiling()) {
            asked.add(read.ranges().getFirst());
          }
          return false;
        },
        _ -> false);
    RangeScan all = database.scan(KeyRange.ALL, ReadOptions.at(database.seen()));
    Iterator<List<Entry>> pages = all.pages().iterator();
    List<Key> found = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      found.addAll(keys(pages.next()));
    }
    long requests = transport.withStore(_ -> asked.stream().distinct().count());
    assertTrue(requests >= 2 + ScanWindow.REQUESTS_MAX, requests + " requests");
    assertTrue(requests <= 3 + ScanWindow.REQUESTS_MAX, requests + " requests");
    pages.forEachRemaining(page -> found.addAll(keys(page)));
    assertEquals(keys, found);
    assertEquals(keys.reversed(), all.reverse().stream().map(Entry::key).toList());
    assertEquals(keys, all.unordered().stream().map(Entry::key).sorted().toList());
    assertEquals(keys.size(), all.count());
  }
}
