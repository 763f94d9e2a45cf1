package meridian.storage.upgrade;

import java.util.function.LongConsumer;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.TableStore;

/// Copies one kind of store between tables and the cells of release 0.4.0 and earlier (rule M30).
/// Each method reports the size of every stored batch to `progress`.
public interface Conversion {
  /// Copies cells into tables, which may hold the start of an earlier copy.
  ///
  /// @throws meridian.storage.StoreUnusable if the cells are too damaged, or the copy differs
  void upgrade(Cells source, TableStore target, LongConsumer progress);

  /// Copies tables into empty cells.
  ///
  /// @throws meridian.storage.CorruptRecord if a row of a state is damaged
  /// @throws meridian.storage.StoreUnusable if a record is damaged
  void downgrade(TableStore source, Cells target, LongConsumer progress);

  static Conversion ofState(RecordFormat format, long batchBytes) {
    return new Conversion() {
      @Override
      public void upgrade(Cells source, TableStore target, LongConsumer progress) {
        StateUpgrade.run(source, target, format, batchBytes, progress);
      }

      @Override
      public void downgrade(TableStore source, Cells target, LongConsumer progress) {
        StateDowngrade.run(source, target, format, batchBytes, progress);
      }
    };
  }

  static Conversion ofRecords(long batchBytes) {
    return new RecordConversion(batchBytes);
  }
}
