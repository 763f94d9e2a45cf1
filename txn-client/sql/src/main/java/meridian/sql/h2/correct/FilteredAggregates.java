package meridian.sql.h2.correct;

import java.util.List;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.Prepared;
import org.h2.command.query.Select;
import org.h2.command.query.SelectGroups;
import org.h2.expression.Expression;
import org.h2.expression.aggregate.AbstractAggregate;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.index.QueryExpressionIndex;
import org.h2.value.Value;

/// Gives an aggregate with FILTER its place in each group's state from the first row on. H2 assigns
/// the place when a row first passes the filter, and does not enlarge the earlier groups.
public final class FilteredAggregates {
  private static final H2Field<Expression> FILTER =
      H2Field.of(AbstractAggregate.class, "filterCondition");
  private static final H2Field<Select> SELECT = H2Field.of(DataAnalysisOperation.class, "select");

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
    if (function instanceof AbstractAggregate
        && function.getOverCondition() == null
        && FILTER
            .find(function)
            .filter(filter -> !(filter instanceof MappedExpression))
            .isPresent()) {
      MappedExpression.install(FILTER, function, passes -> reserve(function, passes));
    }
  }

  private static Value reserve(DataAnalysisOperation aggregate, Value passes) {
    SelectGroups groups = SELECT.get(aggregate).getGroupDataIfCurrent(false);
    if (groups != null && groups.getCurrentGroupExprData(aggregate) == null) {
      groups.setCurrentGroupExprData(aggregate, null);
    }
    return passes;
  }
}
