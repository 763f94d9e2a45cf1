package meridian.sql.engine.define;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;

/// Finds out whether a view reads a column of a table.
final class ColumnUse {
  private final int rowType;
  private final int position;
  private final BitSet wanted = new BitSet();
  private final BitSet read = new BitSet();
  private final Set<NamedQuery> visited = new HashSet<>();

  private ColumnUse(int rowType, int position) {
    this.rowType = rowType;
    this.position = position;
  }

  /// A view that could not be translated may read any column.
  static boolean reads(
      BoundCatalog catalog, ViewDefinition definition, TableDescription table, int place) {
    if (Completion.fields(catalog, definition).isEmpty()) {
      return true;
    }
    View view = catalog.view(definition);
    var use = new ColumnUse(table.rowType().oid(), table.position(place));
    use.visit(
        new Binder(view.scope(), NeutralContext.INSTANCE, List.of()).query(view.query()).rows());
    return use.read.intersects(use.wanted);
  }

  private void visit(Relation rows) {
    switch (rows) {
      case Relation.Scan scan -> {
        if (scan.table().rowType().oid() == rowType && scan.positions().contains(position)) {
          wanted.set(scan.columns().get(scan.positions().indexOf(position)).id());
        }
      }
      // This only offers all columns and the whole row to the query.
      case Relation.Project(Relation.Scan scan, _) -> visit(scan);
      case Relation.Shared shared -> {
        if (visited.add(shared.query())) {
          visit(shared.query().rows());
        }
      }
      default -> rows.forEach(this::visit, this::visit);
    }
  }

  private void visit(Scalar scalar) {
    if (scalar instanceof Scalar.Column column) {
      read.set(column.id());
    } else if (scalar instanceof Scalar.Subquery subquery) {
      visit(subquery.rows());
    }
    scalar.operands().forEach(this::visit);
  }
}
