package meridian.storage.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.LogWrite;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryRecordDisk;
import org.junit.jupiter.api.Test;

class BufferedRecordsTest {
  private static final ShardId SHARD = new ShardId(1);

  @Test
  void readsSeeAllWritesHoweverFarCommitsLag() {
    var random = new SplittableRandom(1);
    RecordStore store = new MemoryRecordDisk(new WireRecordFormat()).open();
    var records = new BufferedRecords(store);
    records.table(SHARD, 'a').put(1, new byte[1]);
    records.table(SHARD, 'c').put(Key.EMPTY, new byte[1]);
    RecordTable table = records.table(SHARD, 'b');
    var model = new TreeMap<Key, Byte>();
    var batches = new ArrayDeque<List<LogWrite>>();
    for (int step = 0; step < 2_000; step++) {
      Key name = RecordTable.name(random.nextInt(6));
      switch (random.nextInt(4)) {
        case 0 -> {
          table.put(name, new byte[] {(byte) step});
          model.put(name, (byte) step);
        }
        case 1 -> {
          table.delete(name);
          model.remove(name);
        }
        case 2 -> batches.add(records.drain());
        default -> Optional.ofNullable(batches.poll()).ifPresent(store::commit);
      }
      assertEquals(Optional.ofNullable(model.get(name)), table.get(name).map(bytes -> bytes[0]));
      assertEquals(List.copyOf(model.keySet()), table.names());
      assertEquals(Optional.ofNullable(model.lowerKey(name)), table.lower(name));
      assertEquals(model.keySet().stream().max(Key::compareTo), table.last());
    }
    batches.add(records.drain());
    batches.forEach(store::commit);
    assertEquals(List.copyOf(model.keySet()), new BufferedRecords(store).table(SHARD, 'b').names());
  }

  @Test
  void aRepeatedSearchReadsNothing() {
    RecordStore store = new MemoryRecordDisk(new WireRecordFormat()).open();
    var records = new BufferedRecords(store);
    RecordTable table = records.table(SHARD, 'b');
    table.put(5, new byte[1]);
    store.commit(records.drain());
    records.drain();
    List<Key> names = table.names();
    // A deletion by another writer shows whether the store is searched again.
    var other = new BufferedRecords(store);
    other.table(SHARD, 'b').delete(5);
    store.commit(other.drain());

    assertEquals(List.of(RecordTable.name(5)), names);
    assertEquals(names, table.names());
    assertEquals(Optional.of(RecordTable.name(5)), table.last());
  }

  @Test
  void aSearchPassesDeletedRecordsOnlyOnce() {
    RecordStore store = new MemoryRecordDisk(new WireRecordFormat()).open();
    var records = new BufferedRecords(store);
    RecordTable table = records.table(SHARD, 'b');
    LongStream.range(0, 100).forEach(number -> table.put(number, new byte[1]));
    store.commit(records.drain());
    assertTrue(table.deleteBelow(90, 100));
    store.commit(records.drain());
    assertEquals(Optional.empty(), table.lower(RecordTable.name(90)));
    // A record from another writer shows whether the span is searched again.
    var other = new BufferedRecords(store);
    other.table(SHARD, 'b').put(5, new byte[1]);
    store.commit(other.drain());
    records.drain();

    assertEquals(Optional.of(RecordTable.name(90)), table.ceiling(Key.EMPTY));
    assertEquals(Optional.empty(), table.lower(RecordTable.name(90)));
  }
}
