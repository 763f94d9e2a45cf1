package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;

/// An item of a FROM clause as written.
public sealed interface From {
  /// The offset in the statement.
  int at();

  /// A table, a view or a WITH query.
  ///
  /// @param isOnly whether it leaves out the table's partitions
  record Table(int at, List<String> name, Alias alias, boolean isOnly) implements From {
    public Table(int at, List<String> name, Alias alias) {
      this(at, name, alias, false);
    }
  }

  /// A subquery.
  record Derived(int at, Query query, boolean isLateral, Alias alias) implements From {}

  /// A function, or the functions of ROWS FROM.
  record Functions(int at, List<Expr> calls, boolean hasOrdinality, Alias alias) implements From {}

  /// A join. A cross join is an inner join without a condition.
  record Join(
      int at,
      Side side,
      From left,
      From right,
      boolean isNatural,
      List<String> using,
      Optional<Expr> on)
      implements From {}

  /// A join whose USING clause has an alias, which names only the columns of that clause.
  record UsingAlias(int at, Join join, String name) implements From {}

  /// A join in parentheses with an alias.
  record Renamed(int at, From join, Alias alias) implements From {}

  /// The side of a join whose unmatched rows are kept.
  enum Side {
    INNER,
    LEFT,
    RIGHT,
    FULL
  }

  /// The new names of an item and its columns, with the types of a column definition list.
  record Alias(Optional<String> name, List<String> columns, List<TypeName> types) {
    public Alias(Optional<String> name) {
      this(name, List.of(), List.of());
    }
  }
}
