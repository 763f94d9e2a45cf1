package meridian.sql.catalog;

import java.util.TreeMap;
import meridian.client.ReadTransaction;

/// Identifies a SQL database. Each has its own catalog, below its own [key
/// prefix][SqlKeyLayout#root(DatabaseId)].
///
/// The high bits of a definition's number are the number of its database. A table's number thus
/// locates its keys, and is unique in the cluster.
///
/// @param number 0 for the default database; never reused
public record DatabaseId(long number) {
  public static final DatabaseId DEFAULT = new DatabaseId(0);

  private static final int LOCAL_BITS = 36;

  /// Keeps the numbers of definitions within the 18 digits of a [TableReplacement].
  static final long NUMBER_MAX = 14_000_000;

  /// Returns the database of a definition.
  public static DatabaseId of(long definition) {
    return (definition >> LOCAL_BITS) > 0 ? new DatabaseId(definition >> LOCAL_BITS) : DEFAULT;
  }

  public boolean isDefault() {
    return number == 0;
  }

  /// The number after which those of its definitions begin.
  public long base() {
    return number << LOCAL_BITS;
  }

  /// The highest number that one of its definitions can have.
  long last() {
    return base() + (1L << LOCAL_BITS) - 1;
  }

  /// Its catalog before the first schema change.
  public Catalog emptyCatalog() {
    return new Catalog(0, base(), new TreeMap<>());
  }

  /// Reads all its definitions.
  public Catalog catalog(ReadTransaction tx) {
    return Catalog.decodeOf(this, Catalog.rows(tx, this));
  }

  /// Reads the version of its catalog.
  public long version(ReadTransaction tx) {
    return tx.get(SqlKeyLayout.version(this)).map(Catalog::version).orElse(0L);
  }
}
