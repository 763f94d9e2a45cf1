package meridian.sql.engine.bind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// A view through which a table can be changed. It selects rows and columns of that one table,
/// perhaps through other such views.
///
/// @param base the columns of the table, which the expressions read
/// @param values the expression of each column of the view
record ChangeableView(
    ChangeableTable table,
    RecordType rowType,
    List<Column> base,
    List<Scalar> values,
    Scalar condition) {
  static ChangeableView of(Binder binder, View view) {
    if (!isSimple(view)) {
      throw refusal(view);
    }
    Relation rows = binder.expand(view);
    List<Scalar> values = List.copyOf(rows.columns());
    List<Scalar> conditions = List.of();
    while (!(rows instanceof Relation.Scan scan)) {
      switch (rows) {
        case Relation.Project(Relation input, var definitions) -> {
          var inlined = new HashMap<Column, Scalar>();
          definitions.forEach(one -> inlined.put(one.column(), one.value()));
          values = Scalar.map(values, value -> Scalars.replace(value, inlined));
          conditions = Scalar.map(conditions, value -> Scalars.replace(value, inlined));
          rows = input;
        }
        case Relation.Filter(Relation input, Scalar condition) -> {
          conditions = Relation.concat(List.of(condition), conditions);
          rows = input;
        }
        case Relation.Sort sort -> rows = sort.input();
        default -> throw refusal(view);
      }
      // Inlining can double an expression at each level, so its size counts against the limit.
      Relation.concat(values, conditions).forEach(value -> count(value, binder));
    }
    List<Scalar> plain = values.stream().filter(Column.class::isInstance).toList();
    if (!(scan.table() instanceof ChangeableTable table)
        || table.description().definition().isMaterializedView()
        || plain.isEmpty()
        || Set.copyOf(plain).size() < plain.size()
        || Relation.concat(values, conditions).stream().anyMatch(Scalars::hasSubquery)) {
      throw refusal(view);
    }
    return new ChangeableView(
        table, view.rowType(), scan.columns(), values, Scalars.and(conditions));
  }

  /// Returns the positions of the columns that PostgreSQL could assign through a view. It is empty
  /// if PostgreSQL could not even delete rows through it.
  static Optional<List<Integer>> assignableColumns(Binder binder, View view) {
    if (!isSimple(view)) {
      return Optional.empty();
    }
    Relation rows = binder.expand(view);
    var values = new ArrayList<Scalar>(rows.columns());
    while (!(rows instanceof Relation.Scan scan)) {
      switch (rows) {
        case Relation.Project(Relation input, var definitions) -> {
          var sources = new HashMap<Scalar, Scalar>();
          definitions.forEach(one -> sources.put(one.column(), one.value()));
          values.replaceAll(value -> sources.getOrDefault(value, value));
          rows = input;
        }
        case Relation.Filter filter -> rows = filter.input();
        case Relation.Sort sort -> rows = sort.input();
        default -> {
          return Optional.empty();
        }
      }
    }
    return scan.table() instanceof ChangeableTable table
            && table.description().definition().isMaterializedView()
        ? Optional.empty()
        : Optional.of(
            IntStream.range(0, values.size())
                .filter(i -> values.get(i) instanceof Column)
                .boxed()
                .toList());
  }

  private static void count(Scalar value, Binder binder) {
    binder.enter(1);
    value.operands().forEach(operand -> count(operand, binder));
    binder.leave(1);
  }

  /// The bound rows cannot tell a view in FROM from a subquery there, which PostgreSQL rejects.
  private static boolean isSimple(View view) {
    Query query = view.query() instanceof Query.Ordered ordered ? ordered.body() : view.query();
    return query instanceof Query.Select select
        && select.from().size() == 1
        && select.from().getFirst() instanceof From.Table source
        && view.scope().view(source.name()).map(ChangeableView::isSimple).orElse(true);
  }

  private static SqlError refusal(View view) {
    return SqlError.unsupported(
        "changing the view " + view.rowType().name(),
        "a view can be changed only if it selects rows and columns of one table, without subqueries");
  }

  /// Returns one of its expressions for a row of the table.
  Scalar over(List<Column> row, Scalar value) {
    var columns = new HashMap<Column, Scalar>();
    for (int i = 0; i < base.size(); i++) {
      columns.put(base.get(i), row.get(i));
    }
    return Scalars.replace(value, columns);
  }

  /// Returns the position in the table of one of its columns.
  int position(int column) {
    if (values.get(column) instanceof Column plain) {
      return base.indexOf(plain);
    }
    throw SqlState.FEATURE_NOT_SUPPORTED.error(
        "cannot change column \"%s\" of view \"%s\": it is not a column of its table",
        rowType.fields().orElseThrow().get(column).name(), rowType.name());
  }
}
