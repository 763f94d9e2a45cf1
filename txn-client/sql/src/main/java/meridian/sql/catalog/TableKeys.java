package meridian.sql.catalog;

import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;

/// Locates the keys of a table under its placement. The keys that [SqlKeyLayout] builds from a
/// table's number are those in `pg_default`.
public record TableKeys(long table, Placement placement) {
  /// Returns the prefix of the table's stamp, rows and index entries in one tablespace.
  public Key prefix(long tablespace) {
    return SqlKeyLayout.in(tablespace, Key.wrap(SqlKeyLayout.table(table)));
  }

  public Key stamp(long tablespace) {
    return SqlKeyLayout.in(tablespace, SqlKeyLayout.stamp(table));
  }

  public Key stamp() {
    return stamp(placement.primary());
  }

  public List<Key> stamps() {
    return placement.holders().stream().map(this::stamp).toList();
  }

  /// Returns all the table's keys in each tablespace, except its notes.
  public List<KeyRange> all() {
    return placement.holders().stream()
        .map(tablespace -> SqlKeyLayout.under(prefix(tablespace).unsafeBytes()))
        .toList();
  }

  /// Returns the tablespaces that together have each row once.
  public List<Long> parts() {
    return switch (placement) {
      case Placement.Copies copies -> List.of(copies.primary());
      case Placement.ByColumn byColumn -> byColumn.holders();
    };
  }

  /// Returns the ranges that together have each entry of an index once.
  public List<KeyRange> entries(int index) {
    return parts().stream()
        .map(part -> SqlKeyLayout.in(part, SqlKeyLayout.index(table, index)))
        .map(prefix -> SqlKeyLayout.under(prefix.unsafeBytes()))
        .toList();
  }

  public List<KeyRange> rows() {
    return entries(IndexDefinition.ROWS);
  }

  /// Returns the place of a key or note in the primary tablespace.
  public Key primary(Key key) {
    return SqlKeyLayout.in(placement.primary(), key);
  }

  /// Returns the tablespaces to which every write to the primary one is repeated.
  public List<Long> mirrors() {
    return placement.holders().stream().filter(one -> !parts().contains(one)).toList();
  }
}
