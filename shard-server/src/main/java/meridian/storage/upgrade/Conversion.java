package meridian.storage.upgrade;

import java.util.function.LongConsumer;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.TableStore;

/// Copies one kind of store from the cells of release 0.4.0 and earlier into tables (rule M30).
public interface Conversion {
  /// Copies cells into tables, which may hold the start of an earlier copy.
  ///
  /// @param progress receives the size of each stored batch
  /// @throws meridian.storage.StoreUnusable if the cells are too damaged, or the copy differs
  void upgrade(Cells source, TableStore target, LongConsumer progress);

  static Conversion ofState(RecordFormat format, long batchBytes) {
    return (source, target, progress) ->
        StateUpgrade.run(source, target, format, batchBytes, progress);
  }

  static Conversion ofRecords(long batchBytes) {
    return new RecordConversion(batchBytes);
  }
}
