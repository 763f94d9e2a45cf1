package meridian.sql.h2;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.internals.SupplierCursor;
import org.h2.index.Cursor;
import org.h2.result.Row;

/// Reads a range of an index as if NULL were the highest value of one key. It is stored lowest.
///
/// @param prefix the encoding of the keys before that one, if all entries of the range share it
/// @param isNull whether that key is NULL in a row
record NullsHighestScan(KvIndex index, Optional<byte[]> prefix, Predicate<Row> isNull) {
  Cursor read(KeyRange range, boolean reverse) {
    List<Cursor> parts =
        prefix.map(known -> split(range, known, reverse)).orElseGet(() -> filtered(range, reverse));
    return SupplierCursor.concat(reverse ? parts.reversed() : parts);
  }

  private List<Cursor> split(KeyRange range, byte[] known, boolean reverse) {
    byte[] nulls = new TupleWriter().raw(known).nullValue().toBytes();
    Key firstValue = KvIndex.between(nulls, nulls).end().orElseThrow();
    return index.scan(
        List.of(
            range.intersect(KeyRange.from(firstValue)),
            range.intersect(KeyRange.of(Key.EMPTY, firstValue))),
        reverse);
  }

  private List<Cursor> filtered(KeyRange range, boolean reverse) {
    List<Cursor> twice = index.scan(List.of(range, range), reverse);
    return List.of(
        SupplierCursor.filter(twice.getFirst(), isNull.negate()),
        SupplierCursor.filter(twice.getLast(), isNull));
  }
}
