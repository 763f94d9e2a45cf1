package meridian.storage.upgrade;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.Value;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.tables.TableRecordStore;
import meridian.storage.tables.TableStore;

/// Converts a federated server's records, each of which had a cell of the same name.
record RecordConversion(long batchBytes) implements Conversion {
  @Override
  public void upgrade(Cells source, TableStore target, LongConsumer progress) {
    var records = new TableRecordStore(target);
    records.clear();
    List<Key> damaged = new ArrayList<>();
    forEachBatch(
        source,
        damaged::add,
        batch -> {
          records.append(List.copyOf(batch));
          batch.forEach(put -> verify(records, put));
          progress.accept(Loops.sum(batch, LogWrite.Put::sizeBytes));
        });
    damaged.forEach(records::addDamaged);
  }

  private static void verify(TableRecordStore records, LogWrite.Put put) {
    if (!records.get(put.name()).map(Value::wrap).equals(put.content().map(Value::wrap))) {
      throw new StoreUnusable(
          "The converted records differ from the original ones, which are unchanged. Check the disk.");
    }
  }

  /// @param damaged receives the verified names of the records whose content is damaged
  private void forEachBatch(
      Cells source, Consumer<Key> damaged, Consumer<List<LogWrite.Put>> visitor) {
    source.read(
        reader -> {
          List<LogWrite.Put> batch = new ArrayList<>();
          long bytes = 0;
          long count = 0;
          Key last = Key.EMPTY;
          for (boolean more = reader.first(); more; more = reader.next()) {
            byte[] cell = reader.content().clone();
            Key name = correct(reader.name(), cell).orElseThrow(() -> damaged(source));
            requireIntact(name.compareTo(last) > 0, source);
            Optional<byte[]> content = CellChecksums.body(name.unsafeBytes(), cell);
            if (content.isPresent()) {
              batch.add(new LogWrite.Put(name, content));
              bytes += batch.getLast().sizeBytes();
            } else {
              damaged.accept(name);
            }
            if (bytes >= batchBytes) {
              visitor.accept(batch);
              batch.clear();
              bytes = 0;
            }
            last = name;
            count++;
          }
          requireIntact(count == reader.count(), source);
          visitor.accept(batch);
          return count;
        });
  }

  /// Returns a cell's true name, and corrects its checksums in place, if at most one of their bits
  /// has flipped (rule D20).
  private static Optional<Key> correct(byte[] name, byte[] cell) {
    byte[] start = Arrays.copyOf(cell, Math.min(cell.length, CellChecksums.bytesBeforeBody(0)));
    Optional<CellNameVerifier.Head> head =
        CellNameVerifier.corrected(
            name, start, (one, its) -> CellChecksums.isHeadIntact(one, its, 0));
    head.ifPresent(found -> System.arraycopy(found.start(), 0, cell, 0, start.length));
    return head.map(found -> Key.wrap(found.name()));
  }

  private static void requireIntact(boolean isIntact, Cells source) {
    if (!isIntact) {
      throw damaged(source);
    }
  }

  /// A record without a name may be a vote, which the server must not forget (rule A9).
  private static StoreUnusable damaged(Cells source) {
    return StoreUnusable.damaged("The records in " + source.location() + " are damaged");
  }
}
