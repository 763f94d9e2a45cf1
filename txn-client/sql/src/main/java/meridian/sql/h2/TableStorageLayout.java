package meridian.sql.h2;

import java.util.Optional;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableKeys;
import org.h2.value.Value;

/// The storage layout of a table: its number in the key space and the positions of its columns.
///
/// @param stamp the catalog version of its definition
/// @param places each column's position in the stored row, in column order
/// @param added each column's value in rows that predate it
/// @param isNew whether the table is being created, so that it has only this run's rows
/// @param source the table whose stored rows this table reuses, if any
public record TableStorageLayout(
    long number,
    long stamp,
    int[] places,
    int placesUsed,
    int indexesUsed,
    Value[] added,
    boolean isNew,
    Optional<KvTable> source,
    Placement placement) {
  public TableKeys keys() {
    return new TableKeys(number, placement);
  }
}
