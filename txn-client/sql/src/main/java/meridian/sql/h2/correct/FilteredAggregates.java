package meridian.sql.h2.correct;

import java.lang.reflect.Field;
import java.util.List;
import meridian.sql.h2.internals.H2Internals;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.Prepared;
import org.h2.command.query.Select;
import org.h2.command.query.SelectGroups;
import org.h2.expression.Expression;
import org.h2.expression.aggregate.AbstractAggregate;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.index.QueryExpressionIndex;

/// Gives an aggregate with FILTER its place in each group's state from the first row on. H2 assigns
/// the place when a row first passes the filter, and does not enlarge the earlier groups.
public final class FilteredAggregates {
  private static final Field FILTER = H2Internals.field(AbstractAggregate.class, "filterCondition");
  private static final Field SELECT = H2Internals.field(DataAnalysisOperation.class, "select");

  private FilteredAggregates() {}

  /// Corrects a query that does not pass through `PlanCorrector`.
  public static void correctAll(Prepared query) {
    for (Object part :
        PlanTree.parts(
            query,
            table ->
                table.getIndex() instanceof QueryExpressionIndex index && index.getQuery() != null
                    ? List.of(index.getQuery())
                    : List.of())) {
      if (part instanceof DataAnalysisOperation function) {
        correct(function);
      }
    }
  }

  public static void correct(DataAnalysisOperation function) {
    if (function instanceof AbstractAggregate && function.getOverCondition() == null) {
      H2Internals.<Expression>read(FILTER, function)
          .filter(filter -> !(filter instanceof MappedExpression))
          .ifPresent(filter -> H2Internals.write(FILTER, function, reserving(function, filter)));
    }
  }

  private static Expression reserving(DataAnalysisOperation aggregate, Expression filter) {
    Select select = H2Internals.<Select>read(SELECT, aggregate).orElseThrow();
    return new MappedExpression(
        filter,
        filter.getType(),
        passes -> {
          SelectGroups groups = select.getGroupDataIfCurrent(false);
          if (groups != null && groups.getCurrentGroupExprData(aggregate) == null) {
            groups.setCurrentGroupExprData(aggregate, null);
          }
          return passes;
        });
  }
}
