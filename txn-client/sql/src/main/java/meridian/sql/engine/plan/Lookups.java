package meridian.sql.engine.plan;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;

/// Plans a join that reads only the right rows for the keys of its left rows, a batch at a time.
///
/// @param rest the conditions other than the `keys`
record Lookups(
    Join.Kind kind, Relation left, double leftRows, List<Joins.Equality> keys, List<Scalar> rest) {

  /// A subquery is planned a second time, so the time grows exponentially with this.
  private static final int NESTED_JOINS_MAX = 3;

  /// It is empty if reading the whole input costs less.
  Optional<Relation> into(Joins.Input right) {
    return right.written() instanceof Scan scan ? intoTable(scan, right) : intoQuery(right);
  }

  private Optional<Relation> intoTable(Scan scan, Joins.Input right) {
    List<Scalar> between =
        Stream.concat(keys.stream().map(Joins.Equality::condition), rest.stream())
            .filter(one -> !Scalars.hasSubquery(one))
            .toList();
    Scan lookup = Indexes.choose(scan, Relation.concat(between, right.own()));
    if (!lookup.outerColumns().intersects(Scalars.ids(left.columns()))
        || leftRows * (Estimates.LOOKUP + Estimates.read(lookup)) >= Estimates.work(right.plan())) {
      return Optional.empty();
    }
    return Optional.of(
        new Join(
            kind, left, lookup, Scalars.and(Relation.concat(right.own(), rest)), method(true)));
  }

  /// Moves the condition that a key is among those of the batch into a view or a subquery.
  private Optional<Relation> intoQuery(Joins.Input right) {
    double whole = Estimates.work(right.plan());
    if (keys.isEmpty()
        || leftRows * Estimates.LOOKUP >= whole
        || right.written().isVolatile()
        || right.own().stream().anyMatch(Scalars::hasSubquery)
        || joins(right.written()) > NESTED_JOINS_MAX) {
      return Optional.empty();
    }
    var equality = (Scalar.Call) keys.getFirst().condition();
    boolean isLeftFirst =
        !Scalars.columns(equality.arguments().getFirst()).intersects(right.columns());
    List<Scalar> sides = isLeftFirst ? equality.arguments() : equality.arguments().reversed();
    if (!Batching.canCollect(sides.getFirst()) || Scalars.hasSubquery(equality)) {
      return Optional.empty();
    }
    Relation.Definition array = Batching.arrayOf(sides.getFirst());
    List<Scalar> locals =
        List.of(
            new Scalar.Local(1, sides.getFirst().type(), NO_MODIFIER),
            new Scalar.Local(0, sides.getLast().type(), NO_MODIFIER));
    var test =
        new Scalar.Call(
            equality.function(), isLeftFirst ? locals : locals.reversed(), BOOL, NO_MODIFIER);
    Scalar isInBatch = new Scalar.AnyElement(false, sides.getLast(), array.column(), test);
    Relation narrowed =
        Pushdown.plan(right.written(), Relation.concat(right.own(), List.of(isInBatch)));
    double perBatch = Estimates.work(narrowed);
    if (Math.max(2 * perBatch, leftRows * (Estimates.LOOKUP + perBatch / Estimates.UNKNOWN_SET))
        >= whole) {
      return Optional.empty();
    }
    var join =
        new Join(
            kind,
            new Relation.Batch(left, List.of(array)),
            narrowed,
            Scalars.and(rest),
            method(false));
    return Optional.of(
        Planner.exactly(
            join, join.columns().stream().filter(one -> !one.equals(array.column())).toList()));
  }

  private JoinMethod method(boolean isLookup) {
    return new JoinMethod.Hash(
        keys.stream().map(Joins.Equality::left).toList(),
        keys.stream().map(Joins.Equality::right).toList(),
        isLookup);
  }

  /// Counts the joins in a query, and the subqueries that can become joins.
  private static int joins(Relation relation) {
    int[] count = {relation instanceof Join ? 1 : 0};
    relation.forEach(input -> count[0] += joins(input), scalar -> count[0] += joins(scalar));
    return count[0];
  }

  private static int joins(Scalar scalar) {
    return (scalar instanceof Scalar.Subquery query ? 1 + joins(query.rows()) : 0)
        + scalar.operands().stream().mapToInt(Lookups::joins).sum();
  }
}
