package meridian.sql.engine.bind;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.tree.Relation.Aggregation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.WindowSpec;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Binds the calls of aggregates and window functions, and notes them in their query's [Level].
record Aggregates(ScalarBinder scalars) {
  /// GROUPING returns a bit for each argument.
  private static final int GROUPING_ARGUMENTS_MAX = 31;

  /// @param given the arguments before their implicit casts
  Scalar bind(Expr.Call written, Scalar.Call call, List<Scalar> given) {
    Expr.Clauses clauses = written.clauses();
    checkClauses(written, call);
    Scalar filter =
        clauses
            .filter()
            .map(
                one ->
                    scalars
                        .binder()
                        .scalars(scalars.scope().in(Clause.FILTER))
                        .condition(one, "FILTER"))
            .orElse(Constant.TRUE);
    var aggregation =
        new Aggregation(
            scalars.binder().newColumn(call),
            call,
            clauses.isDistinct(),
            order(clauses, call, given),
            filter);
    var columns = new BitSet();
    var _ =
        aggregation.map(
            part -> {
              if (part.contains(Scalars::returnsSet)) {
                throw SqlError.unsupported(
                    "a set-returning function within " + written.name(),
                    "move it to a LATERAL item of FROM");
              }
              columns.or(Scalars.columns(part));
              return part;
            });
    Scope scope = scalars.scope();
    if (clauses.over().isEmpty()) {
      if (scope.hasWithBelow(scope.ownerOf(columns)) && hasSubquery(aggregation)) {
        throw SqlError.unsupported(
            "a subquery in the aggregate of an outer query, within a WITH query's scope,",
            "move the WITH to the outer query");
      }
      return Level.add(owner(columns).aggregations, aggregation);
    }
    if (!scope.clause().allowsWindows() || scope.level().hasWindowCallIn(columns)) {
      throw SqlState.WINDOWING_ERROR.error(
          "window functions are not allowed in %s",
          scope.clause().allowsWindows() ? "their own arguments" : scope.clause());
    }
    WindowSpec spec = new Windows(scalars.binder(), scope).bind(clauses.over().get());
    return Level.add(
        scope.level().windowCalls.computeIfAbsent(spec, _ -> new ArrayList<>()), aggregation);
  }

  private static boolean hasSubquery(Aggregation call) {
    return Stream.concat(
            Stream.of(call.call(), call.filter()), call.order().stream().map(Order::key))
        .anyMatch(part -> part.contains(Scalar.Subquery.class::isInstance));
  }

  Scalar grouping(List<Scalar> arguments) {
    if (arguments.size() > GROUPING_ARGUMENTS_MAX) {
      throw SqlState.TOO_MANY_ARGUMENTS.error("GROUPING must have fewer than 32 arguments");
    }
    var columns = new BitSet();
    arguments.forEach(argument -> columns.or(Scalars.columns(argument)));
    Level level = owner(columns);
    for (var earlier : level.groupings.entrySet()) {
      if (earlier.getValue().equals(arguments)) {
        return earlier.getKey();
      }
    }
    Scalar.Column result = scalars.binder().newColumn(INT4, NO_MODIFIER);
    level.groupings.put(result, arguments);
    return result;
  }

  private Level owner(BitSet columns) {
    Scope owner = scalars.scope().ownerOf(columns);
    if (owner.level().hasAggregateIn(columns) || owner.level().hasWindowCallIn(columns)) {
      throw SqlState.GROUPING_ERROR.error(
          "aggregate function calls cannot contain aggregate or window function calls");
    }
    if (!owner.clause().allowsAggregates()) {
      throw SqlState.GROUPING_ERROR.error(
          "aggregate functions are not allowed in %s", owner.clause());
    }
    return owner.level();
  }

  private static void checkClauses(Expr.Call written, Scalar.Call call) {
    Expr.Clauses clauses = written.clauses();
    Body body = call.function().body();
    boolean isSorted = !clauses.withinGroup().isEmpty();
    if (isSorted && (clauses.isDistinct() || !clauses.order().isEmpty())) {
      throw SqlState.SYNTAX_ERROR.error("cannot use DISTINCT or ORDER BY with WITHIN GROUP");
    }
    if (isSorted != (body instanceof Body.OrderedSet)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "%s %s WITHIN GROUP", written.name(), isSorted ? "cannot have" : "requires");
    }
    if (body instanceof Body.Window && clauses.over().isEmpty()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "window function %s requires an OVER clause", written.name());
    }
    if (body instanceof Body.Aggregate && call.arguments().isEmpty() && !Calls.isStar(written)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "write %s(*) to call an aggregate without arguments", written.name());
    }
    if (clauses.over().isPresent()
        && (isSorted
            || clauses.isDistinct()
            || !clauses.order().isEmpty()
            || (body instanceof Body.Window && clauses.filter().isPresent()))) {
      throw SqlError.unsupported(
          "this clause in the window function " + written.name(), "use a subquery");
    }
  }

  private List<Order> order(Expr.Clauses clauses, Scalar.Call call, List<Scalar> given) {
    List<Scalar> arguments = call.arguments();
    if (!clauses.withinGroup().isEmpty()) {
      if (clauses.withinGroup().size() > 1) {
        throw SqlState.UNDEFINED_FUNCTION.error("%s takes one sort key", call.function().name());
      }
      BitSet inputs = scalars.scope().level().inputs;
      if (arguments.subList(0, arguments.size() - 1).stream()
          .anyMatch(one -> Scalars.columns(one).intersects(inputs))) {
        throw SqlError.unsupported("a column before WITHIN GROUP", "use a constant or a parameter");
      }
      return List.of(Sorting.order(arguments.getLast(), clauses.withinGroup().getFirst()));
    }
    var order = new ArrayList<Order>();
    for (Query.Order written : clauses.order()) {
      Scalar key = scalars.bind(written.key());
      if (clauses.isDistinct() && !isArgument(key, given, arguments)) {
        throw SqlState.INVALID_COLUMN_REFERENCE.error(
            "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list");
      }
      // A key that is also an argument has its implicit cast, so `string_agg` sorts citext as text.
      int place =
          given.size() == arguments.size() && !key.type().equals(UNKNOWN) ? given.indexOf(key) : -1;
      order.add(
          Sorting.order(
              scalars.coercions().resolved(place < 0 ? key : arguments.get(place)), written));
    }
    // DISTINCT also sorts the arguments, which shows in the result of array_agg.
    for (Scalar argument : clauses.isDistinct() ? arguments : List.<Scalar>of()) {
      order.add(
          new Order(Sorting.comparable(scalars.coercions().resolved(argument)), false, false));
    }
    return List.copyOf(order);
  }

  /// A literal or a parameter without a type counts with the type that the call has given it.
  private static boolean isArgument(Scalar key, List<Scalar> given, List<Scalar> converted) {
    return IntStream.range(0, Math.min(given.size(), converted.size()))
        .mapToObj(i -> (given.get(i).type().equals(UNKNOWN) ? converted : given).get(i))
        .anyMatch(key::equals);
  }
}
