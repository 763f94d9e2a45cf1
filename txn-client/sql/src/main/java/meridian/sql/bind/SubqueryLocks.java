package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Applies a query's FOR UPDATE to a subquery in its FROM clause.
final class SubqueryLocks {
  private SubqueryLocks() {}

  /// Returns a subquery with a limit or LATERAL as one that locks its own rows. The rows of any
  /// other are locked when H2 reads them, with the outer conditions, which cannot skip a row.
  static Optional<Query> pushedInto(
      From.Derived derived, Query.Lock lock, Environment environment) {
    Query subquery = derived.query();
    Query body =
        subquery instanceof Query.Ordered ordered && ordered.lock().isEmpty()
            ? ordered.body()
            : subquery;
    if (lock.isEmpty()
        || !(body instanceof Query.Select select)
        || mergesRows(select, environment)
        || select.from().stream().allMatch(From.Functions.class::isInstance)) {
      return Optional.empty();
    }
    var own = new Query.Lock(lock.sql(), List.of());
    if (subquery instanceof Query.Ordered ordered
        && (ordered.limit().isPresent() || derived.isLateral())) {
      return Optional.of(
          new Query.Ordered(body, ordered.order(), ordered.offset(), ordered.limit(), own));
    }
    if (derived.isLateral()) {
      return Optional.of(
          new Query.Ordered(body, List.of(), Optional.empty(), Optional.empty(), own));
    }
    if (lock.sql().matches(".*(NOWAIT|SKIP LOCKED)")) {
      throw SqlError.unsupported(
          "SKIP LOCKED or NOWAIT on a subquery without LIMIT",
          "put the clause into the subquery, or name the tables to lock with OF");
    }
    return Optional.empty();
  }

  /// Such rows cannot be locked.
  private static boolean mergesRows(Query.Select select, Environment environment) {
    return select.isDistinct()
        || !select.distinctOn().isEmpty()
        || !select.groupingSets().isEmpty()
        || select.items().stream()
            .anyMatch(
                item ->
                    item.value() instanceof Expr.Call call && environment.isAggregate(call.name()));
  }
}
