package meridian.sql.catalog;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;

/// The names and numbers of temporary objects. They exist only in the memory of one session, which
/// adds them to its copy of the [Catalog]. Neither they nor their keys ever reach the store, so all
/// sessions can use the same names and numbers.
public final class Temporary {
  /// The name by which a statement names the session's temporary schema.
  public static final String ALIAS = "pg_temp";

  /// The name of that schema in the system catalogs, which has PostgreSQL's form.
  public static final String SCHEMA = "pg_temp_1";

  /// The most temporary definitions of a session.
  public static final int COUNT_MAX = 50_000;

  /// Within a database, no stored definition has so high a number.
  private static final long FIRST = 1L << 35;

  private Temporary() {}

  /// Whether a number is that of a temporary definition.
  public static boolean has(long number) {
    return number > 0 && (number & FIRST) != 0;
  }

  /// Whether a key is that of a temporary table.
  public static boolean has(Key key) {
    return SqlKeyLayout.tableOf(key).filter(Temporary::has).isPresent();
  }

  public static boolean has(QualifiedName name) {
    return name.schema().equals(SCHEMA);
  }

  /// Replaces the alias of the temporary schema by its name.
  public static String resolved(String schema) {
    return schema.equals(ALIAS) ? SCHEMA : schema;
  }

  /// Returns the lowest temporary number, which is that of the schema.
  public static long first(DatabaseId database) {
    return database.base() + FIRST;
  }

  /// Returns the temporary definitions of a session's catalog.
  public static SortedMap<Long, Definition> in(Catalog catalog) {
    return catalog.definitions().tailMap(first(catalog.database()));
  }

  /// Returns a copy of a catalog that has exactly the given temporary definitions.
  public static Catalog with(Catalog catalog, Map<Long, Definition> temporary) {
    if (temporary.isEmpty() && in(catalog).isEmpty()) {
      return catalog;
    }
    var all = new TreeMap<>(catalog.definitions().headMap(first(catalog.database())));
    all.putAll(temporary);
    return new Catalog(
        catalog.version(), catalog.numberLast(), all, catalog.extent(), catalog.former());
  }

  /// Returns the part of a session's catalog that the store has.
  public static Catalog without(Catalog catalog) {
    return with(catalog, Map.of());
  }

  /// Counts the renamed labels of the enums that a table stores. Another session cannot rename them
  /// in the rows of a temporary table, which therefore has this count as its stamp.
  public static long renames(Catalog catalog, TableDefinition table) {
    return catalog.all(Definition.EnumType.class).stream()
        .filter(type -> type.renames() > 0)
        .filter(type -> catalog.containersOf(type).stream().anyMatch(one -> one.isUsedBy(table)))
        .mapToLong(Definition.EnumType::renames)
        .sum();
  }

  /// Whether a table is temporary, and its rows may have labels that have been renamed since.
  public static boolean hasOldLabels(Catalog catalog, TableDefinition table) {
    return table.isTemporary() && renames(catalog, table) > table.stamp();
  }
}
