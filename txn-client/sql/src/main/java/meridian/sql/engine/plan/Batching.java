package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;

/// Saves the round trip that a correlated subquery or a LATERAL join would take for each row. Its
/// scan reads the keys of a whole batch of outer rows into a hash table, in which each run looks up
/// its own.
final class Batching {
  /// If a key has more rows, a run that stops early costs less than its share of a batch.
  private static final double ROWS_PER_KEY_MAX = 200;

  private final BitSet outer;
  private final List<Definition> arrays = new ArrayList<>();

  private Batching(Relation input) {
    this.outer = Scalars.ids(input.columns());
  }

  /// Changes one operator of a finished plan.
  static Relation of(Relation operator) {
    Relation batched =
        switch (operator) {
          case Relation.Project(var input, _) -> subqueries(operator, input);
          case Relation.Filter(var input, _) -> subqueries(operator, input);
          case Relation.Aggregate aggregate -> subqueries(operator, aggregate.input());
          case Join(var kind, var left, var right, var condition, JoinMethod.Loop _) -> {
            var batching = new Batching(left);
            Relation changed = batching.scans(right);
            yield batching.pays(left)
                ? new Join(kind, batching.over(left), changed, condition)
                : operator;
          }
          default -> operator;
        };
    return Planner.exactly(batched, operator.columns());
  }

  private static Relation subqueries(Relation operator, Relation input) {
    var batching = new Batching(input);
    Relation changed =
        operator.map(UnaryOperator.identity(), one -> Scalars.mapSubqueries(one, batching::scans));
    return batching.pays(input) ? changed.mapInputs(batching::over) : operator;
  }

  /// It does not pay for a row that a unique key finds.
  private boolean pays(Relation input) {
    return !arrays.isEmpty() && Math.max(Estimates.rows(input), Estimates.work(input) / 2) > 1;
  }

  private Relation over(Relation input) {
    return new Relation.Batch(input, arrays);
  }

  private Relation scans(Relation plan) {
    return plan instanceof Relation.Filter(Scan scan, var condition)
        ? new Relation.Filter(batched(scan, Scalars.conjuncts(condition)).orElse(scan), condition)
        : plan.mapInputs(this::scans);
  }

  private Optional<Relation> batched(Scan scan, List<Scalar> conditions) {
    Access.Search search = scan.access().searches().getFirst();
    List<Access.Key> varying = search.prefix().stream().filter(key -> varies(key.value())).toList();
    if (scan.access().searches().size() > 1
        || varying.isEmpty()
        || !varying.stream()
            .allMatch(key -> key.kind() == Access.Key.Kind.EQUAL && canCollect(key.value()))) {
      return Optional.empty();
    }
    Optional<Access.End> low = search.low().filter(end -> !varies(end.value()));
    Optional<Access.End> high = search.high().filter(end -> !varies(end.value()));
    BitSet own = Scalars.ids(scan.columns());
    List<List<Scalar>> pairs =
        conditions.stream()
            .flatMap(one -> Joins.orientations(one).stream())
            .filter(
                pair ->
                    Joins.readsOnly(pair.getFirst(), outer, own)
                        && Scalars.isWithin(pair.getLast(), own))
            .filter(pair -> pair.stream().noneMatch(Scalars::hasSubquery))
            .toList();
    if (pairs.isEmpty()
        || Estimates.read(with(scan, search.prefix(), low, high)) > ROWS_PER_KEY_MAX) {
      return Optional.empty();
    }
    var prefix = new ArrayList<>(search.prefix());
    prefix.replaceAll(key -> varies(key.value()) ? collected(key) : key);
    var method =
        new JoinMethod.Hash(
            pairs.stream().map(List::getFirst).toList(),
            pairs.stream().map(List::getLast).toList(),
            false);
    return Optional.of(
        new Join(
            Join.Kind.INNER,
            Relation.Values.UNIT,
            with(scan, prefix, low, high),
            Scalar.Constant.TRUE,
            method));
  }

  private Access.Key collected(Access.Key key) {
    arrays.add(arrayOf(key.value()));
    return new Access.Key(arrays.getLast().column(), Access.Key.Kind.EACH);
  }

  private boolean varies(Scalar value) {
    return Scalars.columns(value).intersects(outer);
  }

  private static Scan with(
      Scan scan, List<Access.Key> prefix, Optional<Access.End> low, Optional<Access.End> high) {
    return Indexes.with(scan, scan.access().with(List.of(new Access.Search(prefix, low, high))));
  }

  /// Only a column is collected, since an expression could fail for a row that does not need it.
  static boolean canCollect(Scalar value) {
    return Scalars.unlabeled(value) instanceof Scalar.Column
        && value.type().base().hasArray()
        && !(value.type().base() instanceof ArrayType);
  }

  static Definition arrayOf(Scalar value) {
    return new Definition(Planner.newColumn(value.type().base().array()), value);
  }
}
