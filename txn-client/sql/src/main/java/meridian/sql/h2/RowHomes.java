package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Function;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.internals.SupplierCursor;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;

/// Divides the keys of a table that is [placed by a column][Placement.ByColumn] among its
/// tablespaces. Searches are planned with the keys that the table would have in `pg_default`.
record RowHomes(KvTable table, Placement.ByColumn placement) {
  /// Moves a row's key or index entry to the row's tablespace.
  ///
  /// @param rowSuffix the row's encoded primary key
  Key locate(Key key, byte[] rowSuffix) {
    if (table.primary().isEmpty()) {
      throw DbException.fromUser("42P16", Placement.ByColumn.keyRequirement(table.getName()));
    }
    return SqlKeyLayout.in(
        homeAt(rowSuffix, 0)
            .orElseThrow(
                () ->
                    DbException.fromUser(
                        "23514",
                        "column %s of %s must name a tablespace: use one of %s"
                            .formatted(
                                table.primary().orElseThrow().getColumns()[0].getName(),
                                table.getName(),
                                placement.homes().keySet()))),
        key);
  }

  /// Returns the tablespace that the tuple element at an offset names, if any.
  Optional<Long> homeAt(byte[] tuple, int offset) {
    try {
      return Optional.ofNullable(placement.homes().get(new TupleReader(tuple, offset).text()));
    } catch (IllegalArgumentException notText) {
      return Optional.empty();
    }
  }

  boolean beginsWithHome(KvIndex index) {
    return index.isRows()
        || (index.terms().isEmpty()
            && table
                .primary()
                .filter(key -> key.getColumns()[0].equals(index.getColumns()[0]))
                .isPresent());
  }

  /// See [Placement.ByColumn#isGlobal].
  boolean isGlobal(KvIndex index) {
    return index.getIndexType().isUnique() && !beginsWithHome(index);
  }

  /// Returns the home's column if an index's own bounds do not confine a search to one tablespace.
  Optional<Column> selector(KvIndex index) {
    return index.terms().isPresent() || isGlobal(index)
        ? Optional.empty()
        : table.primary().map(key -> key.getColumns()[0]).filter(home -> !beginsWithHome(index));
  }

  /// Returns the part of a search in each tablespace that may have a match.
  List<KeyRange> parts(KvIndex index, KeyRange range, Optional<String> home) {
    if (isGlobal(index) || range.isEmpty()) {
      return List.of(range);
    }
    var parts = new ArrayList<KeyRange>();
    placement
        .homes()
        .forEach(
            (name, tablespace) -> {
              KeyRange part = beginsWithHome(index) ? ofHome(name, index, range) : range;
              if (!part.isEmpty() && home.orElse(name).equals(name)) {
                parts.add(SqlKeyLayout.in(tablespace, part));
              }
            });
    return parts;
  }

  /// A search of all a home's rows needs no bounds, which [SearchBounds] would have to conceal.
  private static KeyRange ofHome(String name, KvIndex index, KeyRange range) {
    KeyRange home = SqlKeyLayout.under(new TupleWriter().raw(index.prefix()).text(name).toBytes());
    return range.covers(home) ? SqlKeyLayout.under(index.prefix()) : range.intersect(home);
  }

  /// Merges the cursors of the [#parts] in the order of the index.
  Cursor merged(KvIndex index, List<Cursor> parts, boolean reverse) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    record Head(Key key, Cursor cursor) {}
    Function<Row, Key> keyOf =
        row -> {
          byte[] suffix = table.format().suffix(row);
          return index.isRows()
              ? Key.wrap(suffix)
              : SqlKeyLayout.unplaced(index.entry(row, suffix));
        };
    Comparator<Head> order = Comparator.comparing(Head::key);
    var heads = new PriorityQueue<>(reverse ? order.reversed() : order);
    var behind = new ArrayList<>(parts);
    return new SupplierCursor(
        () -> {
          for (Cursor cursor : behind) {
            if (cursor.next()) {
              heads.add(new Head(keyOf.apply(cursor.get()), cursor));
            }
          }
          behind.clear();
          Optional<Cursor> first = Optional.ofNullable(heads.poll()).map(Head::cursor);
          first.ifPresent(behind::add);
          return first.map(Cursor::get);
        });
  }
}
