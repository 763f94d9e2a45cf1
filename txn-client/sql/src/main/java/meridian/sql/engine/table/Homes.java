package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.SqlState;

/// Divides the keys of a table that is [placed by a column][Placement.ByColumn] among its
/// tablespaces. Other classes compute the keys that the table would have in `pg_default`.
record Homes(TableDescription table, Placement.ByColumn placement) {
  /// Moves a row's key or index entry to the row's tablespace, unless the index is global.
  Key locate(StoredIndex index, Key key, Value suffix) {
    if (isGlobal(index)) {
      return key;
    }
    Long home = placement.homes().get(new TupleReader(suffix.unsafeBytes()).text());
    if (home == null) {
      throw SqlState.CHECK_VIOLATION.error(
          "column %s of %s must name a tablespace: use one of %s",
          table.columns().get(position()).field().name(), table.name(), placement.homes().keySet());
    }
    return SqlKeyLayout.in(home, key);
  }

  /// The position of the column that names a row's tablespace.
  int position() {
    return table.position(Placement.ByColumn.column(table.definition()).orElseThrow().place());
  }

  boolean isGlobal(StoredIndex index) {
    return !index.isRows() && Placement.ByColumn.isGlobal(table.definition(), index.definition());
  }

  boolean beginsWithHome(StoredIndex index) {
    return !index.positions().isEmpty() && index.positions().getFirst() == position();
  }

  /// Returns the part of a search that can have entries in the tablespace of a name.
  KeyRange part(StoredIndex index, KeyRange range, String home) {
    KeyRange part = range;
    if (beginsWithHome(index)) {
      byte[] prefix = index.prefix().unsafeBytes();
      KeyRange own = SqlKeyLayout.under(new TupleWriter().raw(prefix).text(home).toBytes());
      // A search of all a home's rows needs no bounds, which would have to be concealed.
      part = range.covers(own) ? SqlKeyLayout.under(prefix) : range.intersect(own);
    }
    return part.isEmpty()
        ? KeyRange.NONE
        : SqlKeyLayout.in(requireNonNull(placement.homes().get(home)), part);
  }
}
