package meridian.sql.catalog;

import java.util.Optional;
import meridian.model.Key;
import meridian.model.Value;

/// Reads one table's definition without the rest of the catalog, for tools that decode recorded
/// rows.
public final class StoredTable {
  private StoredTable() {}

  public static Key keyOf(TableDefinition table) {
    return SqlKeyLayout.definition(table.number());
  }

  /// Returns the table that a key and its value define, or empty if they define something else.
  ///
  /// @throws IllegalArgumentException if the definition is malformed
  public static Optional<TableDefinition> decode(Key key, Value value) {
    if (!SqlKeyLayout.definitions().contains(key)
        || key.equals(SqlKeyLayout.VERSION)
        || SqlKeyLayout.number(DatabaseId.DEFAULT, key) < 0) {
      return Optional.empty();
    }
    return DefinitionCodec.decode(SqlKeyLayout.number(DatabaseId.DEFAULT, key), value)
                instanceof TableDefinition table
            && keyOf(table).equals(key)
        ? Optional.of(table)
        : Optional.empty();
  }

  /// Returns the stored form of `table` or `schema.table`.
  public static String storedName(String name) {
    int dot = name.indexOf('.');
    return dot < 0
        ? name
        : new QualifiedName(name.substring(0, dot), name.substring(dot + 1)).stored();
  }

  /// @throws IllegalArgumentException if the table is placed, so that a row has no single key
  public static void requireUnplaced(TableDefinition table) {
    if (!table.placement().isDefault()) {
      throw new IllegalArgumentException(
          "the ledger cannot follow a row of %s, which has used a tablespace: name its keys instead"
              .formatted(table.name()));
    }
  }
}
