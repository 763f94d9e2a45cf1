package meridian.sql.bind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.sql.lower.Field;
import meridian.sql.lower.Relation;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// The names that an expression can see. Names match in any letter case.
final class Scope {
  private final Optional<Scope> parent;

  /// Whether a query in this scope is evaluated once, rather than for each row of another.
  final boolean isReadOnce;

  /// Whether H2 may evaluate a volatile subquery in FROM, because no join repeats it.
  final boolean mayBeVolatile;

  final List<Range> ranges = new ArrayList<>();

  /// The columns that `*` selects. A join with USING has fewer than its ranges.
  final List<Field> columns = new ArrayList<>();

  /// The select list, which H2 lets HAVING and QUALIFY name.
  final List<Field> aliases = new ArrayList<>();

  /// The WITH queries, each as a function that reads it under a given source.
  final Map<String, Function<Source, Relation>> queries =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /// The subqueries by their text, so that GROUP BY recognizes a repeated one.
  final Map<String, Typed> subqueries = new HashMap<>();

  /// Likewise the comparisons with a subquery, by their parts.
  final Map<List<?>, Typed> comparisons = new HashMap<>();

  Map<String, Expr.Window> windows = Map.of();

  /// The locking clause of the query whose FROM clause is being bound.
  Query.Lock lock;

  /// Present where set-returning functions are allowed.
  Optional<SetCalls.InSelectList> sets = Optional.empty();

  private Scope(Optional<Scope> parent, boolean isReadOnce, boolean mayBeVolatile) {
    this.parent = parent;
    this.lock = parent.map(outer -> outer.lock).orElse(Query.Lock.NONE);
    this.isReadOnce = isReadOnce;
    this.mayBeVolatile = mayBeVolatile;
  }

  static Scope outermost() {
    return new Scope(Optional.empty(), true, true);
  }

  /// Whether FOR UPDATE OF leaves an item out.
  boolean isUnlocked(String alias) {
    return !lock.tables().isEmpty() && lock.tables().stream().noneMatch(alias::equalsIgnoreCase);
  }

  boolean isOutermost() {
    return parent.isEmpty();
  }

  Scope child() {
    return new Scope(Optional.of(this), isReadOnce, mayBeVolatile);
  }

  Scope repeated() {
    return new Scope(Optional.of(this), false, false);
  }

  /// The scope of a subquery in a stored expression, which H2 evaluates as a whole for each use.
  Scope storedSubquery() {
    return new Scope(Optional.of(this), false, true);
  }

  Scope add(FromBinder.Item item) {
    ranges.addAll(item.ranges());
    columns.addAll(item.relation().fields());
    return this;
  }

  Optional<Function<Source, Relation>> query(String name) {
    return Optional.ofNullable(queries.get(name))
        .or(() -> parent.flatMap(outer -> outer.query(name)));
  }

  boolean hasQueryExactly(String name) {
    return queries.keySet().stream().anyMatch(name::equals)
        || parent.filter(outer -> outer.hasQueryExactly(name)).isPresent();
  }

  /// Returns the item with exactly this name, if another has it in a different letter case.
  Optional<Range> rangeByCase(String name) {
    return range(name, other -> !other.name().equals(name))
        .flatMap(other -> range(name, one -> one.name().equals(name)));
  }

  Optional<Range> range(String name) {
    return range(name, any -> true);
  }

  Optional<Range> range(String name, Predicate<Range> test) {
    return ranges.stream()
        .filter(range -> range.name().equalsIgnoreCase(name) && test.test(range))
        .findFirst()
        .or(() -> parent.flatMap(outer -> outer.range(name, test)));
  }

  Optional<Field> column(List<String> parts) {
    return ownColumn(parts).or(() -> parent.flatMap(outer -> outer.column(parts)));
  }

  Field require(Expr.Name name) {
    return column(name.parts()).orElseThrow(() -> noColumn(name.parts()).at(name.at()));
  }

  Optional<Field> exactColumn(String name) {
    return findExactly(columns, name).or(() -> parent.flatMap(outer -> outer.exactColumn(name)));
  }

  static Optional<Field> findExactly(List<Field> fields, String name) {
    return find(fields.stream().filter(field -> field.name().equals(name)).toList(), name);
  }

  Optional<Field> ownColumn(List<String> parts) {
    String name = parts.getLast();
    if (parts.size() == 1) {
      return find(columns, name).or(() -> find(ranges, Range::hidden, name));
    }
    List<Range> named =
        ranges.stream()
            .filter(range -> range.name().equalsIgnoreCase(parts.get(parts.size() - 2)))
            .toList();
    return find(named, Range::fields, name).or(() -> find(named, Range::hidden, name));
  }

  private static Optional<Field> find(
      List<Range> ranges, Function<Range, List<Field>> part, String name) {
    return find(ranges.stream().flatMap(range -> part.apply(range).stream()).toList(), name);
  }

  static Optional<Field> find(List<Field> fields, String name) {
    Optional<Field> found = Optional.empty();
    for (Field field : fields) {
      if (field.name().equalsIgnoreCase(name)) {
        if (found.isPresent() && !found.get().value().equals(field.value())) {
          throw new SqlError("90059", "Ambiguous column name \"" + name + '"');
        }
        found = Optional.of(field);
      }
    }
    return found;
  }

  /// Whether a column belongs to this query, rather than to an enclosing one.
  boolean owns(Sql.Column column) {
    return ranges.stream()
        .flatMap(range -> range.fields().stream())
        .anyMatch(
            field ->
                field.value().sql().freeColumns().stream()
                    .anyMatch(own -> own.source().equals(column.source())));
  }

  static SqlError noColumn(List<String> name) {
    return new SqlError("42S22", "Column \"" + String.join(".", name) + "\" not found");
  }

  static SqlError noTable(List<String> name) {
    return new SqlError("42S02", "Table \"" + name.getLast() + "\" not found");
  }
}
