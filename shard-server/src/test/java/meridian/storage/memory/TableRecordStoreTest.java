package meridian.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.records.RecordStore;
import meridian.storage.records.RecordTable;
import meridian.storage.tables.TableRecordStore;
import meridian.storage.tables.TableStore;
import meridian.storage.upgrade.Conversion;
import org.junit.jupiter.api.Test;

/// Rules M28 and M30 for the records of a federated server.
class TableRecordStoreTest {
  private static final int NAMES = 12;

  private final SplittableRandom random = new SplittableRandom(1);
  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final NavigableMap<Key, Value> model = new TreeMap<>();

  private void fill() {
    var store = new TableRecordStore(disk.openState());
    for (int i = 0; i < 60; i++) {
      Key name = RecordTable.name(random.nextInt(NAMES));
      byte[] content = new byte[random.nextInt(3) * 200];
      random.nextBytes(content);
      boolean deletes = random.nextInt(4) == 0;
      store.commit(List.of(new LogWrite.Put(name, Optional.of(content).filter(_ -> !deletes))));
      model.compute(name, (_, _) -> deletes ? null : Value.wrap(content));
    }
  }

  /// Compares every read with the model, and returns how many were refused.
  private int refusedReads(RecordStore store) {
    int refused = 0;
    for (int i = 0; i <= NAMES; i++) {
      Key name = RecordTable.name(i);
      for (Runnable check :
          List.<Runnable>of(
              () -> assertEquals(model.get(name), store.get(name).map(Value::wrap).orElse(null)),
              () -> assertEquals(model.ceilingKey(name), store.ceiling(name).orElse(null)),
              () -> assertEquals(model.lowerKey(name), store.lower(name).orElse(null)))) {
        try {
          check.run();
        } catch (StoreUnusable damaged) {
          refused++;
        }
      }
    }
    return refused;
  }

  @Test
  void appendedRecordsLeaveNothingToMerge() {
    var store = new TableRecordStore(disk.openState());
    for (int i = 0; i < NAMES; i++) {
      byte[] content = new byte[i % 2 * 400];
      random.nextBytes(content);
      store.append(List.of(new LogWrite.Put(RecordTable.name(i), Optional.of(content))));
      model.put(RecordTable.name(i), Value.wrap(content));
    }

    assertEquals(0, refusedReads(store));
    assertEquals(1, store.tables().usage().runsMax());
  }

  @Test
  void noFaultGivesAWrongAnswer() {
    fill();
    assertEquals(0, refusedReads(new TableRecordStore(disk.openState())));
    int refused = 0;
    List<MemoryDisk.Fault> faults = List.of(MemoryDisk.Fault.values());
    for (int trial = 0; trial < 300; trial++) {
      MemoryDisk copy = disk.copy();
      copy.damage(faults.get(trial % faults.size()), random);
      refused += refusedReads(new TableRecordStore(copy.openState()));
    }
    assertTrue(refused > 0);
  }

  @Test
  void aDamagedLargeRecordKeepsItsNameAndCanBeReplaced() {
    Key name = RecordTable.name(1);
    var put = new LogWrite.Put(name, Optional.of(new byte[1_000]));
    var store = new TableRecordStore(disk.openState());
    store.commit(List.of(put));
    Key contentKey = Key.wrap(ByteBuffer.allocate(9).put((byte) 1).put(name.unsafeBytes()).array());
    assertTrue(disk.corruptVersion(ShardId.DIRECTORY, contentKey, random));

    assertThrows(StoreUnusable.class, () -> store.get(name));
    assertEquals(Optional.of(name), store.ceiling(Key.EMPTY));
    store.commit(List.of(put));

    assertEquals(1_000, store.get(name).orElseThrow().length);
  }

  /// Returns the records as release 0.4.0 stored them.
  private Cells modelAsCells() {
    Cells cells = new MemoryCells().new Handle(true);
    cells.update(
        writer ->
            model.forEach(
                (name, content) ->
                    writer.put(
                        name.unsafeBytes(),
                        CellChecksums.seal(name.unsafeBytes(), content.unsafeBytes()))));
    return cells;
  }

  @Test
  void theRecordsAreConvertedUnlessDamaged() {
    fill();
    Conversion conversion = Conversion.ofRecords(500);
    Cells cells = modelAsCells();
    TableStore target = disk.openState();
    new TableRecordStore(target)
        .commit(List.of(new LogWrite.Put(RecordTable.name(NAMES), Optional.of(new byte[1]))));

    conversion.upgrade(cells, target, _ -> {});

    assertEquals(0, refusedReads(new TableRecordStore(target)));
    cells.update(writer -> writer.put(model.firstKey().unsafeBytes(), new byte[20]));
    assertTrue(
        assertThrows(StoreUnusable.class, () -> conversion.upgrade(cells, target, _ -> {}))
            .isDamage());
  }

  @Test
  void aRecordWithADamagedContentConvertsAndIsRefusedUntilItIsReplaced() {
    fill();
    Conversion conversion = Conversion.ofRecords(500);
    Cells cells = modelAsCells();
    Key name = model.firstKey();
    byte[] cell = CellChecksums.seal(name.unsafeBytes(), new byte[9]);
    cell[cell.length - 1] ^= 1;
    cells.update(writer -> writer.put(name.unsafeBytes(), cell));

    conversion.upgrade(cells, disk.openState(), _ -> {});

    var records = new TableRecordStore(disk.openState());
    assertTrue(assertThrows(StoreUnusable.class, () -> records.get(name)).isDamage());
    assertEquals(1, refusedReads(records));
    records.commit(List.of(new LogWrite.Put(name, Optional.of(new byte[400]))));
    model.put(name, Value.wrap(new byte[400]));
    assertEquals(0, refusedReads(records));
  }

  @Test
  void aFlippedBitInANameOrChecksumIsCorrected() {
    model.put(RecordTable.name(1), Value.utf8("vote"));
    byte[] name = model.firstKey().unsafeBytes();
    byte[] cell = CellChecksums.seal(name, Value.utf8("vote").unsafeBytes());
    for (int bit = 0; bit < Byte.SIZE * (name.length + CellChecksums.bytesBeforeBody(0)); bit++) {
      byte[] storedName = name.clone();
      byte[] storedCell = cell.clone();
      int at = bit / Byte.SIZE;
      byte mask = (byte) (1 << (bit % Byte.SIZE));
      if (at < name.length) {
        storedName[at] ^= mask;
      } else {
        storedCell[at - name.length] ^= mask;
      }
      Cells cells = modelAsCells();
      cells.update(
          writer -> {
            writer.delete(name);
            writer.put(storedName, storedCell);
          });
      TableStore target = disk.openState();

      Conversion.ofRecords(500).upgrade(cells, target, _ -> {});

      assertEquals(0, refusedReads(new TableRecordStore(target)));
    }
  }
}
