package meridian.sql.catalog;

import java.util.Optional;

/// A materialized view is a table with its rows, and an ordinary view with its query. That view
/// gives it its dependencies, and follows renames.
public final class MaterializedViews {
  private static final String SUFFIX = "$query";

  private MaterializedViews() {}

  public static String queryName(String table) {
    return table + SUFFIX;
  }

  /// Returns the query of a materialized view, under the names of that view and its columns.
  public static ViewDefinition query(Catalog catalog, TableDefinition table) {
    var view = (ViewDefinition) catalog.named(queryName(table.name())).orElseThrow();
    return new ViewDefinition(
        view.number(),
        table.name(),
        table.columns().stream().map(ColumnDefinition::name).toList(),
        view.query(),
        view.tables(),
        table.comment(),
        view.declared());
  }

  /// Returns the materialized view whose query a view holds.
  public static Optional<TableDefinition> owner(Catalog catalog, ViewDefinition view) {
    String name = view.name();
    return name.endsWith(SUFFIX)
        ? catalog
            .table(name.substring(0, name.length() - SUFFIX.length()))
            .filter(TableDefinition::isMaterializedView)
        : Optional.empty();
  }

  /// Whether a table is a materialized view that has its query. An earlier driver can drop the
  /// query.
  public static boolean hasQuery(Catalog catalog, TableDefinition table) {
    return table.isMaterializedView()
        && catalog.named(queryName(table.name())).orElse(null) instanceof ViewDefinition;
  }
}
