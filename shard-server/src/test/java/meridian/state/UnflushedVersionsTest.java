package meridian.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import javax.management.JMException;
import javax.management.ObjectName;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.storage.SnapshotRow;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("measures the heap")
class UnflushedVersionsTest {
  @Test
  void agreesWithAMapOfLists() {
    var random = new Random(1);
    var packed = new UnflushedVersions();
    Map<Key, List<Version>> model = new TreeMap<>();
    for (int slot = 1; slot < 3_000; slot++) {
      Key key = collidingKey(random.nextInt(1 + random.nextInt(200)));
      byte[] bytes = new byte[random.nextInt(1 + random.nextInt(900))];
      random.nextBytes(bytes);
      var version =
          new Version(
              new Timestamp(slot),
              slot,
              Optional.of(Value.wrap(bytes)).filter(_ -> random.nextInt(9) > 0));
      packed.put(key, version);
      if (random.nextInt(4) == 0) {
        assertEquals(version, packed.takeBack(key));
      } else {
        model.computeIfAbsent(key, _ -> new ArrayList<>()).addFirst(version);
      }
      assertEquals(model.getOrDefault(key, List.of()), packed.of(key));
      if (slot % 100 == 0) {
        List<Map.Entry<Key, List<Version>>> scanned = new ArrayList<>();
        packed.within(KeyRange.ALL, false).forEachRemaining(scanned::add);
        assertEquals(List.copyOf(model.entrySet()), scanned);
      }
    }
    assertEquals(
        model,
        packed.rows().stream().collect(Collectors.toMap(SnapshotRow::key, SnapshotRow::versions)));
  }

  /// Bytes that end with their own checksum all have the same checksum. Odd numbers get such keys.
  private static Key collidingKey(int number) {
    var crc = new CRC32C();
    crc.update(number);
    return Key.wrap(
        ByteBuffer.allocate(5)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put((byte) number)
            .putInt((number % 2) * (int) crc.getValue())
            .array());
  }

  @Test
  @Tag("slow")
  void aPutRetainsNoObject() throws JMException {
    int puts = 200_000;
    var shard = new ShardId(1);
    var versions = new VersionStore(shard, new MemoryDisk(new WireRecordFormat()).openState());
    long before = liveObjects();
    for (int i = 1; i <= puts; i++) {
      var ts = new Timestamp(i);
      versions.put(Key.utf8("k" + i), new Version(ts, i, Optional.of(Value.number(i))));
      versions.remember(
          new TxnRecord(new TxnId(ts, 1, i, 0), new Decision.Commit(ts), List.of(shard)));
    }
    long retained = liveObjects() - before;
    assertTrue(retained < puts, retained + " objects");
    assertEquals(puts, versions.latest(Key.utf8("k" + puts)).orElseThrow().slot());
  }

  private static long liveObjects() throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    return Long.parseLong(histogram.substring(histogram.lastIndexOf("Total")).split(" +", -1)[1]);
  }
}
