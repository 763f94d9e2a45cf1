package meridian.sql.engine.plan;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.eval.Equalities;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.IntegerType;

/// Derives conditions from others, so that more of them reach an index or a join.
final class Implications {
  private Implications() {}

  /// Takes out of each OR what all its alternatives require.
  static Scalar factored(Scalar condition) {
    if (!(condition instanceof Scalar.Logical(boolean isAnd, var operands))) {
      return condition;
    }
    if (isAnd) {
      return Scalars.and(Scalar.map(operands, Implications::factored));
    }
    List<List<Scalar>> alternatives = operands.stream().map(Scalars::conjuncts).toList();
    List<Scalar> common =
        alternatives.getFirst().stream()
            .filter(one -> alternatives.stream().allMatch(all -> has(all, one)))
            .filter(one -> !Scalars.isVolatile(one))
            .toList();
    if (common.isEmpty()) {
      return condition;
    }
    List<Scalar> rest =
        alternatives.stream()
            .map(all -> Scalars.and(all.stream().filter(one -> !has(common, one)).toList()))
            .toList();
    return Scalars.and(
        rest.contains(Scalar.Constant.TRUE)
            ? common
            : Relation.concat(common, List.of(Scalars.or(rest))));
  }

  /// Returns what the ORs over several inputs of a join require of one input.
  ///
  /// @param others the columns of the other inputs
  static List<Scalar> ofAlternatives(List<Scalar> conditions, BitSet own, BitSet others) {
    var implied = new ArrayList<Scalar>();
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Logical or && !Scalars.hasSubquery(or)) {
        List<Scalar> parts =
            Scalar.map(
                or.operands(),
                alternative ->
                    Scalars.and(
                        Scalars.conjuncts(alternative).stream()
                            .filter(one -> Joins.readsOnly(one, own, others))
                            .toList()));
        if (!parts.contains(Scalar.Constant.TRUE)) {
          implied.add(Scalars.or(parts));
        }
      }
    }
    return implied;
  }

  /// Adds `b = 1` to the conditions `a = b` and `a = 1`.
  static List<Scalar> withConstants(List<Scalar> conditions) {
    var fixed = new LinkedHashMap<Column, Call>();
    var links = new ArrayList<Call>();
    for (Scalar condition : conditions) {
      if (condition instanceof Call call && Equalities.keys(call).isPresent()) {
        List<Scalar> sides = Scalar.map(call.arguments(), Scalars::unlabeled);
        for (List<Scalar> pair : List.of(sides, sides.reversed())) {
          if (pair.getFirst() instanceof Column column
              && (pair.getLast() instanceof Scalar.Constant
                  || pair.getLast() instanceof Scalar.Parameter)) {
            fixed.putIfAbsent(column, call);
          }
        }
        if (sides.stream().allMatch(Column.class::isInstance)) {
          links.add(call);
        }
      }
    }
    var all = new ArrayList<>(conditions);
    for (var pending = new ArrayDeque<>(fixed.keySet()); !pending.isEmpty(); ) {
      Column known = pending.removeFirst();
      Call test = requireNonNull(fixed.get(known));
      for (Call link : links) {
        List<Scalar> sides = Scalar.map(link.arguments(), Scalars::unlabeled);
        var other = (Column) sides.get(sides.getFirst().equals(known) ? 1 : 0);
        if (sides.contains(known)
            && !fixed.containsKey(other)
            && other.type().equals(known.type())
            && (link.is(test.function()) || known.type() instanceof IntegerType)) {
          var derived = (Call) Scalars.replace(test, Map.of(known, other));
          fixed.put(other, derived);
          all.add(derived);
          pending.add(other);
        }
      }
    }
    return all;
  }

  /// Whether a condition is known to hold wherever some others do.
  static boolean follows(Scalar required, List<Scalar> conditions) {
    return has(conditions, required)
        || (required instanceof Scalar.Logical or
            && !or.isAnd()
            && or.operands().stream().anyMatch(one -> follows(one, conditions)))
        || (notNull(required).orElse(required) instanceof Column column
            && !column.equals(required)
            && column.id() >= 0
            && conditions.stream().anyMatch(one -> rejectsNull(one, Scalars.columns(column))));
  }

  /// Whether a condition cannot be true if all these columns are NULL.
  static boolean rejectsNull(Scalar condition, BitSet columns) {
    return switch (condition) {
      case Scalar.Logical(boolean isAnd, var operands) ->
          isAnd
              ? operands.stream().anyMatch(one -> rejectsNull(one, columns))
              : operands.stream().allMatch(one -> rejectsNull(one, columns));
      case Scalar.AnyElement(boolean isAll, var operand, _, Call test) ->
          !isAll && test.function().isStrict() && isNullWith(operand, columns);
      default -> isNullWith(notNull(condition).orElse(condition), columns);
    };
  }

  /// Returns the operand of IS NOT NULL.
  private static Optional<Scalar> notNull(Scalar condition) {
    return condition instanceof Call not
            && not.is(Forms.NOT)
            && not.arguments().getFirst() instanceof Call test
            && test.is(Forms.IS_NULL)
        ? Optional.of(test.arguments().getFirst())
        : Optional.empty();
  }

  private static boolean isNullWith(Scalar value, BitSet columns) {
    return switch (value) {
      case Column column -> columns.get(column.id());
      case Call call ->
          call.function().isStrict()
              && call.arguments().stream().anyMatch(one -> isNullWith(one, columns));
      default -> false;
    };
  }

  /// Whether a condition is in a list, perhaps as an equality with its sides exchanged.
  private static boolean has(List<Scalar> conditions, Scalar wanted) {
    return conditions.contains(wanted)
        || (wanted instanceof Call call
            && call.isOperator("=")
            && conditions.stream()
                .anyMatch(
                    one ->
                        one instanceof Call other
                            && other.isOperator("=")
                            && other.arguments().equals(call.arguments().reversed())));
  }
}
