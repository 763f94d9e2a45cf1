package meridian.sql.engine.plan;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;

/// Chooses the index and the ranges of a scan.
final class Indexes {
  private static final Map<String, String> MIRRORED =
      Map.of("=", "=", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

  /// A condition that compares a key, such as a column of the table, with a value that is known
  /// before the scan.
  private record Restriction(Scalar key, String operator, Scalar value, boolean isList) {}

  private Indexes() {}

  /// Returns the scan that reads the fewest rows, among which are all that pass the conditions.
  static Scan choose(Scan scan, List<Scalar> conditions) {
    List<Restriction> restrictions =
        conditions.stream().flatMap(one -> restrictions(scan, one)).toList();
    var options = new ArrayList<Access>();
    for (Table.Index index : scan.table().indexes()) {
      List<Scalar> keys = index.columns().stream().map(position -> column(scan, position)).toList();
      options.add(access(index, keys, restrictions));
    }
    if (scan.table() instanceof ChangeableTable table) {
      table
          .computedIndexes()
          .forEach(
              (index, terms) -> {
                List<Scalar> required =
                    terms
                        .predicate()
                        .map(one -> Scalars.conjuncts(over(scan, one)))
                        .orElse(List.of());
                if (conditions.containsAll(required)) {
                  options.add(
                      access(
                          index, Scalar.map(terms.keys(), key -> over(scan, key)), restrictions));
                }
              });
    }
    return options.stream()
        .map(access -> with(scan, access))
        .min(Comparator.comparingDouble(Estimates::cost))
        .orElseThrow();
  }

  /// Returns the scan's column for a position, or else one that equals no other.
  private static Scalar column(Scan scan, int position) {
    int place = scan.positions().indexOf(position);
    return place < 0
        ? new Column(-1, scan.table().keyType(position), NO_MODIFIER)
        : scan.columns().get(place);
  }

  /// Rewrites an expression of an index to read the scan's columns.
  private static Scalar over(Scan scan, Scalar term) {
    return term instanceof Column column
        ? column(scan, column.id())
        : term.map(part -> over(scan, part));
  }

  static Scan with(Scan scan, Access access) {
    return new Scan(scan.table(), scan.columns(), scan.positions(), access);
  }

  private static Access access(
      Table.Index index, List<Scalar> keys, List<Restriction> restrictions) {
    var prefix = new ArrayList<Access.Key>();
    for (Scalar key : keys) {
      List<Restriction> own = restrictions.stream().filter(one -> one.key().equals(key)).toList();
      Optional<Restriction> equal =
          own.stream()
              .filter(one -> one.operator().equals("="))
              .min(Comparator.comparing(Restriction::isList));
      if (equal.isEmpty()) {
        List<Restriction> bounds = key.type().base().hasOrderedKeys() ? own : List.of();
        return new Access(index, prefix, end(bounds, ">"), end(bounds, "<"), false);
      }
      prefix.add(new Access.Key(equal.get().value(), equal.get().isList()));
    }
    return new Access(index, prefix, Optional.empty(), Optional.empty(), false);
  }

  /// Whether the keys of a column are in the order of their values.
  static boolean isOrdered(Table table, int position) {
    return table.columns().get(position).type().base().hasOrderedKeys();
  }

  private static Optional<Access.End> end(List<Restriction> restrictions, String side) {
    return restrictions.stream()
        .filter(one -> one.operator().startsWith(side))
        .findFirst()
        .map(one -> new Access.End(one.value(), one.operator().endsWith("=")));
  }

  private static Stream<Restriction> restrictions(Scan scan, Scalar condition) {
    if (condition instanceof Scalar.AnyElement any
        && !any.isAll()
        && any.body() instanceof Scalar.Call test
        && test.isOperator("=")) {
      return restriction(
          scan, any.operand(), "=", any.array(), test.arguments().getLast().type(), true);
    }
    if (!(condition instanceof Scalar.Call call) || !MIRRORED.containsKey(call.function().name())) {
      return Stream.empty();
    }
    String operator = call.function().name();
    Scalar left = call.arguments().getFirst();
    Scalar right = call.arguments().getLast();
    return Stream.concat(
        restriction(scan, left, operator, right, right.type(), false),
        restriction(scan, right, requireNonNull(MIRRORED.get(operator)), left, left.type(), false));
  }

  private static Stream<Restriction> restriction(
      Scan scan, Scalar side, String operator, Scalar value, Type<?> valueType, boolean isList) {
    Scalar key = Scalars.unlabeled(side);
    return Scalars.columns(key).intersects(Scalars.ids(scan.columns()))
            && ordersAlike(key.type().base(), side.type().base())
            && ordersAlike(key.type().base(), valueType.base())
            && !Scalars.columns(value).intersects(Scalars.ids(scan.columns()))
            && !Scalars.isVolatile(value)
            && !value.contains(
                part -> part instanceof Scalar.Subquery query && hasSubquery(query.rows()))
        ? Stream.of(new Restriction(key, operator, value, isList))
        : Stream.empty();
  }

  /// A key repeats its expression, so subqueries within subqueries would double at each level.
  private static boolean hasSubquery(Relation relation) {
    boolean[] found = {false};
    relation.forEach(
        input -> found[0] |= hasSubquery(input), scalar -> found[0] |= Scalars.hasSubquery(scalar));
    return found[0];
  }

  private static boolean ordersAlike(Type<?> a, Type<?> b) {
    return (a.equals(b) && !(a instanceof RecordType))
        || (a instanceof IntegerType && b instanceof IntegerType)
        || (a instanceof TextType
            && b instanceof TextType
            && !a.equals(BPCHAR)
            && !b.equals(BPCHAR));
  }
}
