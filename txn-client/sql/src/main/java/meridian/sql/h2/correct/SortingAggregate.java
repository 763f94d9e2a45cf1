package meridian.sql.h2.correct;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.PlanTree;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.aggregate.Aggregate;
import org.h2.expression.aggregate.AggregateType;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// A median or percentile that can be cancelled. H2 sorts their values without calling anything
/// that the driver could replace, but needs only one pass if they are sorted already.
public final class SortingAggregate extends Aggregate {
  private static final Set<AggregateType> SORTING =
      Set.of(AggregateType.MEDIAN, AggregateType.PERCENTILE_CONT, AggregateType.PERCENTILE_DISC);

  private SortingAggregate(Aggregate original) {
    super(
        original.getAggregateType(),
        new Expression[0],
        original.getSelect(),
        original.isDistinct());
    for (Class<?> owner = Aggregate.class; owner != Object.class; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          H2Field<Object> state = H2Field.of(owner, field.getName());
          state.set(this, state.find(original).orElse(null));
        }
      }
    }
  }

  /// Replaces such aggregates in a plan and in the list of its parts.
  public static void installAll(List<Object> parts) {
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i) instanceof Aggregate original
          && !(original instanceof SortingAggregate)
          && SORTING.contains(original.getAggregateType())) {
        var copy = new SortingAggregate(original);
        parts.set(i, copy);
        parts.forEach(part -> PlanTree.replace(part, original, copy));
      }
    }
  }

  @Override
  public Value getAggregatedValue(SessionLocal session, @Nullable Object data) {
    // The distinct values are a sorted set.
    if (data != null
        && H2Field.of(data.getClass(), "values").find(data).orElse(null)
            instanceof List<?> values) {
      values.sort(
          (one, other) -> {
            session.checkCanceled();
            return session.compare((Value) one, (Value) other);
          });
    }
    return super.getAggregatedValue(session, data);
  }
}
