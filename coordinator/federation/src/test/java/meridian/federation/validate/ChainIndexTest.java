package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;
import org.junit.jupiter.api.Test;

class ChainIndexTest {
  private final BufferedRecords records =
      new BufferedRecords(new MemoryRecordDisk(new WireRecordFormat()).open());

  private static Key receipt(long millis) {
    return ChainIndex.receipt(new TxnId(Timestamp.ofMillis(millis), 1, 1, 0));
  }

  @Test
  void findsEveryRowWhateverTheOrderOfIdsAndRestarts() {
    var random = new SplittableRandom(1);
    Map<Key, ChainIndex.Row> model = new TreeMap<>();
    var index = new ChainIndex(records, S1);
    for (int step = 1; step <= 5_000; step++) {
      Key name = receipt(step + random.nextInt(3_000));
      assertEquals(Optional.ofNullable(model.get(name)), index.get(name));
      var row = new ChainIndex.Row(name, step, BOTH);
      index.put(row);
      model.put(name, row);
      if (step == 3_000) {
        index = new ChainIndex(records, S1);
      }
    }
  }

  /// Only a row from another writer shows whether the index reads its table.
  @Test
  void looksForANewIdInMemory() {
    var index = new ChainIndex(records, S1);
    var note = new ChainIndex.Row(ChainIndex.note(Hash.ZERO), 1, List.of());
    index.put(new ChainIndex.Row(receipt(2), 1, BOTH));
    var other = new ChainIndex(records, S1);
    other.put(new ChainIndex.Row(receipt(1), 1, BOTH));
    other.put(note);
    assertEquals(Optional.empty(), index.get(receipt(1)));
    assertEquals(Optional.of(note), index.get(note.name()));
  }
}
