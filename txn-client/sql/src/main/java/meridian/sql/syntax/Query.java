package meridian.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A query as written.
public sealed interface Query {
  /// A SELECT, up to its ORDER BY.
  ///
  /// @param groupBy the items of GROUP BY, which stand for the grouping sets
  /// @param groupingSets none without GROUP BY, and one for a plain GROUP BY
  record Select(
      boolean isDistinct,
      List<Expr> distinctOn,
      List<Item> items,
      List<From> from,
      Optional<Expr> where,
      List<Group> groupBy,
      List<List<Expr>> groupingSets,
      Optional<Expr> having,
      Map<String, Expr.Window> windows)
      implements Query {}

  /// An item of GROUP BY.
  ///
  /// @param keyword ROLLUP, CUBE or GROUPING SETS, which have parts; empty for a list of keys
  record Group(String keyword, List<Group> parts, List<Expr> keys) {}

  /// VALUES.
  record Values(int at, List<List<Expr>> rows) implements Query {}

  /// UNION, EXCEPT or INTERSECT.
  record SetOperation(int at, String operator, boolean isAll, Query left, Query right)
      implements Query {}

  /// A query with the clauses that may follow any kind of query.
  record Ordered(
      Query body, List<Order> order, Optional<Expr> offset, Optional<Limit> limit, Lock lock)
      implements Query {}

  /// A query with a WITH clause.
  record With(List<Named> queries, Query body) implements Query {}

  /// A query or a change that WITH names.
  record Named(
      int at,
      String name,
      List<String> columns,
      boolean mayRecurse,
      boolean isMaterialized,
      Statement body) {}

  /// An item of a select list or of RETURNING.
  record Item(Expr value, Optional<String> alias) {}

  /// A sort key, whose direction includes any NULLS clause.
  record Order(Expr key, String direction) {
    public boolean isDescending() {
      return direction.startsWith(" DESC");
    }

    public boolean hasNullsFirst() {
      return direction.contains("NULLS") ? direction.endsWith("FIRST") : isDescending();
    }
  }

  /// The locking clause with the strength FOR UPDATE or FOR SHARE, and the tables after its OF.
  ///
  /// @param clauses as they were written
  record Lock(String sql, List<String> tables, List<Clause> clauses) {
    /// One clause, whose strength is such as `KEY SHARE`.
    public record Clause(String strength, List<String> tables) {}

    public static final Lock NONE = new Lock("", List.of(), List.of());

    public boolean isEmpty() {
      return sql.isEmpty();
    }
  }

  /// LIMIT or FETCH.
  record Limit(Expr count, boolean hasTies) {}
}
