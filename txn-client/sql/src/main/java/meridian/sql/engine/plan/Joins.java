package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import meridian.sql.engine.eval.Equalities;
import meridian.sql.engine.tree.JoinMethod;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Relation.Join.Kind;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;

/// Orders inner joins, and chooses the method of each join.
final class Joins {
  /// The most inputs of which each is tried as the first.
  private static final int COMPARED_STARTS_MAX = 10;

  /// The cost below which no other order is tried.
  private static final double CHEAP_PLAN = 100;

  /// A cross join may give few rows, but it multiplies those of all later joins.
  private static final double CROSS_JOIN = 1_000;

  /// A condition that equates an expression over the left side with one over the right side.
  record Equality(Scalar condition, Scalar left, Scalar right) {}

  private Joins() {}

  /// Takes a first input, and then always adds the one that gives the fewest rows. If the smallest
  /// input does not lead to a cheap plan, the next ones are tried too.
  static Relation order(Join join, List<Scalar> above) {
    Parts parts = parts(join, above);
    BitSet all = Scalars.ids(join.columns());
    List<Input> starts =
        parts.inputs().stream()
            .filter(input -> !input.outerColumns().intersects(all))
            .sorted(Comparator.comparingDouble(Input::rows))
            .toList();
    // A user's volatile function sees the changes of earlier rows only if its rows are streamed.
    Optional<Input> streamed =
        starts.stream().filter(one -> one.plan().callsVolatileRoutine()).findFirst();
    Relation best = parts.from(streamed.orElse(starts.getFirst()));
    if (streamed.isEmpty() && starts.size() <= COMPARED_STARTS_MAX) {
      double least = Estimates.effort(best);
      for (int i = 1; i < starts.size() && least > CHEAP_PLAN; i++) {
        Relation other = parts.from(starts.get(i));
        double effort = Estimates.effort(other);
        best = effort < least ? other : best;
        least = Math.min(effort, least);
      }
    }
    return best;
  }

  /// Starts with an input that `ordered` can give the wanted order, and keeps that order. It is
  /// empty if finding the first rows that way reads more than computing all rows.
  static Optional<Relation> drivenBy(
      Join join,
      List<Scalar> above,
      Function<Relation, Optional<Relation>> ordered,
      double wanted) {
    double all = Estimates.rows(order(join, above));
    Parts parts = parts(join, above);
    for (Input input : parts.inputs()) {
      double read = wanted * Math.max(1, input.rows() / all);
      Optional<Relation> plan = read < all ? ordered.apply(input.plan()) : Optional.empty();
      if (plan.isPresent() && !input.outerColumns().intersects(Scalars.ids(join.columns()))) {
        parts.inputs().remove(input);

        var first =
            new Input(
                input.written(),
                input.own(),
                plan.get(),
                input.columns(),
                input.outerColumns(),
                read);
        return Optional.of(parts.from(first, OptionalDouble.of(read)));
      }
    }
    return Optional.empty();
  }

  /// Plans each input of a tree of inner joins with the conditions that concern it alone.
  private static Parts parts(Join join, List<Scalar> above) {
    var inputs = new ArrayList<Relation>();
    var pending = new ArrayList<Scalar>();
    flatten(join, inputs, pending);
    pending.addAll(above);
    Split last = Split.of(pending, Scalars::isVolatile);
    List<Scalar> conditions = Implications.withConstants(last.failed());
    BitSet missing = Scalars.ids(join.columns());
    var waiting = new ArrayList<Input>();
    for (Relation input : inputs) {
      var others = (BitSet) missing.clone();
      others.andNot(Scalars.ids(input.columns()));
      Split own = Split.of(conditions, one -> !Scalars.columns(one).intersects(others));
      conditions = own.failed();
      List<Scalar> implied =
          Implications.ofAlternatives(conditions, Scalars.ids(input.columns()), others);
      waiting.add(Input.of(input, Relation.concat(own.passed(), implied)));
    }
    return new Parts(waiting, conditions, last.passed());
  }

  /// @param between the conditions on several inputs
  /// @param last those that must follow all joins
  private record Parts(List<Input> inputs, List<Scalar> between, List<Scalar> last) {
    Relation from(Input first) {
      var others = new ArrayList<>(inputs);
      others.remove(first);
      return new Parts(others, between, last).from(first, OptionalDouble.empty());
    }

    /// Joins the inputs to one that has been taken from them.
    Relation from(Input first, OptionalDouble firstRows) {
      List<Scalar> conditions = between;
      var missing = new BitSet();
      inputs.forEach(input -> missing.or(input.columns()));
      Relation result = first.plan();
      boolean mayReverse = firstRows.isEmpty() && !result.callsVolatileRoutine();
      while (!inputs.isEmpty()) {
        Relation left = result;
        double rows = Estimates.rows(left);
        List<Scalar> open = conditions;
        Input next =
            cheapest(
                inputs,
                missing,
                input -> {
                  List<Scalar> links = applicable(open, missing, input).passed();
                  return Estimates.joined(left, rows, input.plan(), links)
                      * (links.isEmpty() ? CROSS_JOIN : 1);
                });
        Split applicable = applicable(conditions, missing, next);
        conditions = applicable.failed();
        missing.andNot(next.columns());
        result = join(Kind.INNER, left, next, applicable.passed(), firstRows);
        if (mayReverse && next.rows() < rows && !next.outerColumns().intersects(first.columns())) {
          // The second input may be able to look up the first.
          Relation reversed = join(Kind.INNER, next.plan(), first, applicable.passed(), firstRows);
          result = Estimates.work(reversed) < Estimates.work(result) ? reversed : result;
        }
        mayReverse = false;
      }
      return Pushdown.filter(result, last);
    }
  }

  /// One side of a join.
  ///
  /// @param written its operators before they were planned with their `own` conditions
  record Input(
      Relation written,
      List<Scalar> own,
      Relation plan,
      BitSet columns,
      BitSet outerColumns,
      double rows) {

    static Input of(Relation written, List<Scalar> own) {
      Relation plan = Pushdown.plan(written, own);
      return new Input(
          written,
          own,
          plan,
          Scalars.ids(written.columns()),
          written.outerColumns(),
          Estimates.rows(plan));
    }
  }

  private static void flatten(Relation relation, List<Relation> inputs, List<Scalar> conditions) {
    if (relation instanceof Join join && join.kind() == Kind.INNER) {
      flatten(join.left(), inputs, conditions);
      flatten(join.right(), inputs, conditions);
      conditions.addAll(Scalars.conjuncts(join.condition()));
    } else {
      inputs.add(relation);
    }
  }

  /// Takes the cheapest input among those that need no missing column.
  private static Input cheapest(List<Input> waiting, BitSet missing, ToDoubleFunction<Input> cost) {
    int best =
        IntStream.range(0, waiting.size())
            .filter(i -> !waiting.get(i).outerColumns().intersects(missing))
            .boxed()
            .min(Comparator.comparingDouble(i -> cost.applyAsDouble(waiting.get(i))))
            .orElseThrow();
    return waiting.remove(best);
  }

  private static Split applicable(List<Scalar> conditions, BitSet missing, Input added) {
    var still = (BitSet) missing.clone();
    still.andNot(added.columns());
    return Split.of(conditions, one -> !Scalars.columns(one).intersects(still));
  }

  /// Joins a further input to a plan.
  ///
  /// @param firstRows present if only about so many left rows will be read, whose order must stay
  static Relation join(
      Kind kind, Relation left, Input input, List<Scalar> conditions, OptionalDouble firstRows) {
    Relation right = input.plan();
    if (right.outerColumns().intersects(Scalars.ids(left.columns()))) {
      return new Join(kind, left, right, Scalars.and(conditions));
    }
    List<Equality> keys = equalities(left, right, conditions);
    List<Scalar> rest =
        conditions.stream()
            .filter(one -> keys.stream().noneMatch(key -> key.condition().equals(one)))
            .toList();
    List<Scalar> leftKeys = keys.stream().map(Equality::left).toList();
    List<Scalar> rightKeys = keys.stream().map(Equality::right).toList();
    double leftRows = Math.min(Estimates.rows(left), firstRows.orElse(Double.MAX_VALUE));
    Optional<Relation> lookup =
        kind == Kind.FULL
            ? Optional.empty()
            : new Lookups(kind, left, leftRows, keys, rest).into(input);
    if (lookup.isPresent() || keys.isEmpty()) {
      return lookup.orElseGet(() -> new Join(kind, left, right, Scalars.and(conditions)));
    }
    // The hash table holds the right side, which should be the smaller one. In a correlated query
    // it should be the one that stays the same, because the table is then built only once.
    boolean isLeftFixed = left.outerColumns().isEmpty();
    boolean swaps =
        kind == Kind.INNER
            && firstRows.isEmpty()
            && !left.callsVolatileRoutine()
            && (isLeftFixed == right.outerColumns().isEmpty()
                ? leftRows < Estimates.rows(right)
                : isLeftFixed);
    return swaps
        ? new Join(
            kind, right, left, Scalars.and(rest), new JoinMethod.Hash(rightKeys, leftKeys, false))
        : new Join(
            kind, left, right, Scalars.and(rest), new JoinMethod.Hash(leftKeys, rightKeys, false));
  }

  static List<Equality> equalities(Relation left, Relation right, List<Scalar> conditions) {
    BitSet ofLeft = Scalars.ids(left.columns());
    BitSet ofRight = Scalars.ids(right.columns());
    var found = new ArrayList<Equality>();
    for (Scalar condition : conditions) {
      for (List<Scalar> pair : orientations(condition)) {
        if (readsOnly(pair.getFirst(), ofLeft, ofRight)
            && readsOnly(pair.getLast(), ofRight, ofLeft)) {
          found.add(new Equality(condition, pair.getFirst(), pair.getLast()));
        }
      }
    }
    return found;
  }

  /// Returns the two sides of an equality in both orders, or nothing if it cannot be hashed.
  static List<List<Scalar>> orientations(Scalar condition) {
    return Equalities.keys(condition)
        .filter(_ -> !Scalars.isVolatile(condition))
        .map(sides -> List.of(sides, sides.reversed()))
        .orElse(List.of());
  }

  /// Whether an expression reads some columns of one side, and none of the other.
  static boolean readsOnly(Scalar key, BitSet side, BitSet other) {
    BitSet columns = Scalars.columns(key);
    return columns.intersects(side) && !columns.intersects(other);
  }
}
