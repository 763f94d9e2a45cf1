package meridian.gateway.etcd.kv;

import static meridian.gateway.etcd.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;
import org.junit.jupiter.api.Test;

/// Tests what reading a range costs.
class RangeReaderTest {
  private static final int KEYS = 2_000;

  private final RemainingCounts counts = new RemainingCounts();
  private final MeteredRows rows = new MeteredRows();
  private final RangeRequest.Builder request =
      RangeRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0")).setLimit(100);
  private long heldBytes;
  private long heldBytesMax;

  RangeReaderTest() {
    for (int i = 0; i < KEYS; i++) {
      rows.put(key(i), EtcdValue.created(0, ByteBuffer.allocate(1_000)).encode());
    }
  }

  private static Key key(int number) {
    return EtcdSpace.stored(bytes("%04d".formatted(number)).toByteArray());
  }

  private RangeResponse read() {
    return read(counts);
  }

  private RangeResponse read(RemainingCounts known) {
    var held = new HeldRows(bytes -> heldBytesMax = Math.max(heldBytesMax, heldBytes += bytes));
    RangeResponse page =
        new RangeReader(request.build(), held).read(rows, known).response(0).build();
    request.setKey(page.getKvsList().getLast().getKey().concat(bytes("\0")));
    return page;
  }

  @Test
  void aListingCountsItsRangeOnce() {
    for (int left = KEYS; left > 0; left -= 100) {
      assertEquals(left, read().getCount());
    }
    assertTrue(rows.visited <= 2 * KEYS + 20, "rows visited: " + rows.visited);
  }

  @Test
  void aListingThroughSeveralGatewaysCostsLinearTime() {
    List<RemainingCounts> gateways = List.of(counts, new RemainingCounts());
    request.setLimit(10);
    for (int page = 0; page < KEYS / 10; page++) {
      assertEquals(KEYS - 10 * page, read(gateways.get(page % 2)).getCount());
    }
    assertTrue(rows.visited <= 5 * KEYS, "rows visited: " + rows.visited);
  }

  @Test
  void aUserCountsNoKeyOutsideItsOwnRange() {
    read(counts.of(Optional.of("wide")));
    request.setKey(bytes("1500"));
    rows.visited = 0;
    assertEquals(500, read(counts.of(Optional.of("narrow"))).getCount());
    assertEquals(101 + 500, rows.visited);
  }

  @Test
  void aCountOfAnotherRevisionIsNotUsed() {
    read();
    rows.delete(key(KEYS - 1));
    assertEquals(KEYS - 101, read().getCount());
  }

  @Test
  void aSortWithALimitKeepsFewRows() {
    request
        .setSortTarget(RangeRequest.SortTarget.MOD)
        .setSortOrder(RangeRequest.SortOrder.DESCEND)
        .setLimit(1);
    assertEquals(bytes("1999"), read().getKvs(0).getKey());
    assertTrue(heldBytesMax < 10_000, "bytes held: " + heldBytesMax);
  }

  /// Rows that commit each write at once, and count those that are read or counted.
  private static final class MeteredRows implements Rows {
    private final NavigableMap<Key, Entry> entries = new TreeMap<>();
    private long revision;
    long visited;

    private NavigableMap<Key, Entry> in(KeyRange range) {
      return entries.subMap(range.start(), true, range.end().orElseThrow(), false);
    }

    @Override
    public Optional<Entry> get(Key key) {
      return Optional.ofNullable(entries.get(key));
    }

    @Override
    public void scan(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
      visited +=
          (reverse ? in(range).reversed() : in(range))
              .values().stream().limit(limit == 0 ? KEYS : limit).takeWhile(visitor).count();
    }

    @Override
    public long count(KeyRange range) {
      visited += in(range).size();
      return in(range).size();
    }

    @Override
    public Optional<Timestamp> snapshot() {
      return Optional.of(EtcdSpace.timestamp(revision));
    }

    @Override
    public void put(Key key, Value value) {
      revision++;
      entries.put(key, new Entry(key, value, snapshot()));
    }

    @Override
    public void delete(Key key) {
      revision++;
      entries.remove(key);
    }
  }
}
