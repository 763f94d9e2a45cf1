package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Join.Kind;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Subquery;
import meridian.sql.engine.tree.Scalars;

/// Turns conditions with IN, EXISTS and NOT EXISTS into joins, so that the subquery is not run once
/// for each row.
final class SemiJoins {
  /// A subquery whose rows do not depend on the outer row, and what a pair of rows must satisfy.
  private record Semi(Kind kind, Relation rows, List<Scalar> conditions) {}

  private SemiJoins() {}

  /// @param early the conditions that can move down
  /// @param late those that cannot, unless they become joins
  static Relation plan(Relation relation, List<Scalar> early, List<Scalar> late) {
    BitSet columns = Scalars.ids(relation.columns());
    double rows = Estimates.rows(Pushdown.filter(relation, early));
    Relation base = relation;
    var semis = new ArrayList<Semi>();
    var rest = new ArrayList<Scalar>();
    for (Scalar condition : late) {
      Optional<Semi> semi = of(condition, columns);
      Optional<Relation> inner =
          semi.isPresent() && Estimates.rows(semi.get().rows()) < rows
              ? asInnerJoin(base, semi.get())
              : Optional.empty();
      if (inner.isPresent()) {
        base = inner.get();
      } else if (semi.isPresent()) {
        semis.add(semi.get());
      } else {
        rest.add(condition);
      }
    }
    Relation planned = Pushdown.plan(base, early);
    for (Semi semi : semis) {
      planned = Pushdown.withRight(semi.kind(), planned, semi.rows(), semi.conditions());
    }
    return Pushdown.filter(planned, rest);
  }

  private static Optional<Semi> of(Scalar condition, BitSet outer) {
    boolean isNegated = condition instanceof Scalar.Call call && call.is(Forms.NOT);
    if (!((isNegated ? condition.operands().getFirst() : condition) instanceof Subquery query)
        || query.use() != Subquery.Use.ANY
        || Scalars.isVolatile(query)
        || !Scalars.columns(query).intersects(outer)
        // NOT IN is not true if the subquery has a NULL, which an anti join would ignore.
        || (isNegated && !query.value().equals(Scalar.Constant.TRUE))) {
      return Optional.empty();
    }
    return Optional.of(
            unwrap(
                new Semi(
                    isNegated ? Kind.ANTI : Kind.SEMI,
                    query.rows(),
                    Scalars.conjuncts(query.value())),
                outer))
        .filter(semi -> !semi.rows().outerColumns().intersects(outer));
  }

  /// Moves the conditions on outer columns out of the subquery, and drops what cannot matter.
  private static Semi unwrap(Semi semi, BitSet outer) {
    return switch (semi.rows()) {
      case Relation.Sort sort ->
          unwrap(new Semi(semi.kind(), sort.input(), semi.conditions()), outer);
      case Relation.Project(var input, var definitions)
          when semi.conditions().stream()
                  .allMatch(
                      one ->
                          !Scalars.hasSubquery(one)
                              && Pushdown.staysSmall(one, Pruning.valuesOf(definitions)))
              && definitions.stream().noneMatch(one -> Scalars.hasSubquery(one.value())) -> {
        Map<Column, Scalar> values = Pruning.valuesOf(definitions);
        yield unwrap(
            new Semi(
                semi.kind(),
                input,
                Scalar.map(semi.conditions(), one -> Scalars.replace(one, values))),
            outer);
      }
      case Relation.Filter(var input, var condition) -> {
        Split correlated =
            Split.of(Scalars.conjuncts(condition), one -> Scalars.columns(one).intersects(outer));
        yield new Semi(
            semi.kind(),
            Pushdown.filter(input, correlated.failed()),
            Relation.concat(correlated.passed(), semi.conditions()));
      }
      default -> semi;
    };
  }

  /// Joins with the distinct keys of the subquery instead, so that they can drive lookups.
  private static Optional<Relation> asInnerJoin(Relation outer, Semi semi) {
    List<Joins.Equality> equalities = Joins.equalities(outer, semi.rows(), semi.conditions());
    if (semi.kind() != Kind.SEMI
        || equalities.isEmpty()
        || equalities.size() < semi.conditions().size()
        || semi.conditions().stream().anyMatch(Scalars::hasSubquery)) {
      return Optional.empty();
    }
    var keys =
        new Relation.Distinct(semi.rows(), equalities.stream().map(Joins.Equality::right).toList());
    return Optional.of(new Join(Kind.INNER, outer, keys, Scalars.and(semi.conditions())));
  }
}
