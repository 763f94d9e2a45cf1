package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.bind.Observer;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.RecordType;

/// Finds out whether a view reads a column of a table.
final class ColumnUse implements Observer {
  private final int rowType;
  private final int position;
  private final String name;
  private boolean selectsField;
  private final BitSet wanted = new BitSet();
  private final BitSet read = new BitSet();
  private final Set<NamedQuery> visited = new HashSet<>();

  private final Set<List<Scalar.Column>> aliasedJoins = new HashSet<>();

  /// What those joins compute in case the query reads it, from the outermost on.
  private final List<Relation.Definition> offers = new ArrayList<>();

  private ColumnUse(TableDescription table, int position) {
    this.rowType = table.rowType().oid();
    this.position = position;
    this.name = table.columns().get(position).field().name();
  }

  /// A view that could not be translated may read any column.
  static boolean reads(
      BoundCatalog catalog, ViewDefinition definition, TableDescription table, int place) {
    if (Completion.fields(catalog, definition).isEmpty()) {
      return true;
    }
    View view = catalog.view(definition);
    var use = new ColumnUse(table, table.position(place));
    use.visit(new Binder(view.scope(), NeutralContext.INSTANCE, use).query(view.query()).rows());
    for (Relation.Definition offer : use.offers) {
      if (use.read.get(offer.column().id())) {
        use.visit(offer.value());
      }
    }
    return use.selectsField || use.read.intersects(use.wanted);
  }

  @Override
  public void aliasedJoin(Relation rows) {
    aliasedJoins.add(rows.columns());
  }

  private void visit(Relation rows) {
    switch (rows) {
      case Relation.Scan scan -> {
        if (scan.table().rowType().oid() == rowType && scan.positions().contains(position)) {
          wanted.set(scan.columns().get(scan.positions().indexOf(position)).id());
        }
      }
      case Relation.Project join
          when join.input() instanceof Relation.Join && aliasedJoins.contains(join.columns()) -> {
        offers.addAll(join.definitions());
        visit(join.input());
      }
      // This only offers all columns and the whole row to the query.
      case Relation.Project(Relation.Scan scan, _) -> visit(scan);
      // So does this, for a function that returns the table's rows.
      case Relation.Project(Relation.Expand calls, var offered)
          when offered.stream().allMatch(one -> isPartOf(calls, one.value())) -> {
        offered.stream()
            .filter(one -> isField(one.value()))
            .forEach(one -> wanted.set(one.column().id()));
        visit(calls);
      }
      case Relation.Shared shared -> {
        if (visited.add(shared.query())) {
          visit(shared.query().rows());
        }
      }
      default -> rows.forEach(this::visit, this::visit);
    }
  }

  /// Whether a value only takes the results of some calls apart, or puts them together.
  private static boolean isPartOf(Relation.Expand calls, Scalar value) {
    return switch (value) {
      case Scalar.Column column ->
          calls.columns().contains(column) && !calls.input().columns().contains(column);
      case Scalar.Call call when call.is(Forms.FIELD) ->
          isPartOf(calls, call.arguments().getFirst());
      case Scalar.Call call when call.is(Forms.ROW) ->
          call.arguments().stream().allMatch(field -> isPartOf(calls, field));
      default -> false;
    };
  }

  private boolean isField(Scalar scalar) {
    return scalar instanceof Scalar.Call call
        && call.is(Forms.FIELD)
        && call.arguments().getFirst().type().base() instanceof RecordType row
        && row.oid() == rowType
        && call.arguments().getLast() instanceof Scalar.Constant(_, _, Integer index)
        && row.fields().orElseThrow().get(index).name().equals(name);
  }

  private void visit(Scalar scalar) {
    selectsField |= isField(scalar);
    if (scalar instanceof Scalar.Column column) {
      read.set(column.id());
    } else if (scalar instanceof Scalar.Subquery subquery) {
      visit(subquery.rows());
    }
    scalar.operands().forEach(this::visit);
  }
}
