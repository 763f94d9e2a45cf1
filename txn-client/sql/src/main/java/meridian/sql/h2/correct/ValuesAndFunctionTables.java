package meridian.sql.h2.correct;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.Prepared;
import org.h2.command.query.Select;
import org.h2.expression.ExpressionColumn;
import org.h2.message.DbException;
import org.h2.table.DataChangeDeltaTable;
import org.h2.table.FunctionTable;
import org.h2.table.QueryExpressionTable;
import org.h2.table.TableFilter;
import org.h2.table.TableValueConstructorTable;
import org.h2.value.Value;

/// Inspects and checks tables whose rows come from expressions: `VALUES` after FROM, and functions
/// such as `unnest`.
public final class ValuesAndFunctionTables {
  private static final H2Field<Object> FUNCTION = H2Field.of(FunctionTable.class, "function");
  private static final H2Field<Object> ROWS = H2Field.of(TableValueConstructorTable.class, "rows");

  private ValuesAndFunctionTables() {}

  /// The parts of the plan that supply a table's rows; none for other kinds of tables.
  public static List<?> parts(TableFilter filter) {
    return switch (filter.getTable()) {
      case FunctionTable table -> List.of(FUNCTION.get(table));
      case TableValueConstructorTable table -> List.of(ROWS.get(table));
      default -> List.of();
    };
  }

  /// Rejects an `unnest` whose array type H2 cannot infer, anywhere in a statement. H2 parses a
  /// subquery a second time, from regenerated SQL, to plan it. This method inspects the first
  /// parse, which determines the types of the subquery's columns.
  public static void refuseUntyped(Prepared statement) {
    for (Object part : PlanTree.parts(statement, ValuesAndFunctionTables::parsedParts)) {
      if (part instanceof TableFilter filter) {
        refuseUntyped(filter, statement);
      }
    }
  }

  static List<?> parsedParts(TableFilter filter) {
    return switch (filter.getTable()) {
      case QueryExpressionTable table when table.getQuery() != null -> List.of(table.getQuery());
      case DataChangeDeltaTable table -> List.of(PlanTree.change(table));
      default -> parts(filter);
    };
  }

  /// Rejects an `unnest` whose array type H2 cannot infer, unless the statement only lists its
  /// values. H2 gives such a column the type NULL, so aggregates, comparisons and sorts treat its
  /// values as NULL.
  public static void refuseUntyped(TableFilter filter, Prepared statement) {
    if (filter.getTable() instanceof FunctionTable table
        && Stream.of(table.getColumns()).anyMatch(c -> c.getType().getValueType() == Value.NULL)
        && !onlyLists(statement, filter)) {
      throw DbException.fromUser(
          "0A000",
          "unnest of an array of unknown type is not supported: cast it, as in unnest(array[...]::int[])");
    }
  }

  private static boolean onlyLists(Prepared statement, TableFilter filter) {
    return statement instanceof Select select
        && filter.equals(select.getTopTableFilter())
        && filter.getJoin() == null
        && select.getCondition() == null
        && !select.isGroupQuery()
        && !select.isAnyDistinct()
        && !select.hasOrder()
        && select.getExpressions().stream()
            .allMatch(output -> output.getNonAliasExpression() instanceof ExpressionColumn);
  }
}
