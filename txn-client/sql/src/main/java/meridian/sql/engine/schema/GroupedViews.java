package meridian.sql.engine.schema;

import java.util.List;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.types.Ascii;
import meridian.sql.syntax.SqlError;

/// Finds the views that depend on a primary key, because they group by it and select the table's
/// other columns.
public final class GroupedViews {
  private GroupedViews() {}

  public static List<ViewDefinition> needing(
      BoundCatalog catalog, TableDefinition table, Unique key) {
    List<ViewDefinition> grouped =
        catalog.stored().all(ViewDefinition.class).stream()
            .filter(view -> view.tables().contains(table.number()))
            .filter(view -> Ascii.toLowerCase(view.query()).contains("group"))
            .toList();
    if (grouped.isEmpty()) {
      return grouped;
    }
    TableDefinition keyless =
        table
            .constrained(List.of())
            .with(table.indexes().stream().filter(index -> index.number() != key.index()).toList());
    BoundCatalog without = catalog.with(catalog.stored().with(keyless));
    return grouped.stream().filter(view -> binds(catalog, view) && !binds(without, view)).toList();
  }

  private static boolean binds(BoundCatalog catalog, ViewDefinition view) {
    try {
      var _ = catalog.view(view);
      return true;
    } catch (SqlError _) {
      return false;
    }
  }
}
