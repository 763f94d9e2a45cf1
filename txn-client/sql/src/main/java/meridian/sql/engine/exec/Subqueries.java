package meridian.sql.engine.exec;

import static meridian.sql.engine.types.PseudoType.ANY;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Equalities;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowIndex;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.functions.ArrayShapes;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Subquery;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Evaluates the subqueries that the planner has not turned into joins.
final class Subqueries {
  private Subqueries() {}

  static Evaluator compile(Compiler compiler, Subquery subquery, List<Column> input) {
    BitSet needed = Scalars.columns(subquery);
    Correlation correlation = Correlation.of(compiler, input, needed);
    boolean areRowsFixed = !subquery.rows().outerColumns().intersects(Scalars.ids(input));
    Optional<Evaluator> hashed =
        areRowsFixed ? hashed(compiler, subquery, input) : Optional.empty();
    if (hashed.isPresent()) {
      return hashed.get();
    }
    Operator rows =
        areRowsFixed && !correlation.isEmpty()
            ? WithOperators.shared(compiler, new NamedQuery(subquery.rows(), true))
            : compiler.compile(subquery.rows());
    Evaluator value = compiler.over(subquery.rows()).compile(subquery.value());
    int account = compiler.slots.reserve(1);
    Evaluator result =
        (row, frame) -> {
          correlation.pass(row, frame);
          return switch (subquery.use()) {
            case SINGLE -> single(rows.open(frame), value, frame);
            case ANY -> any(rows.open(frame), value, frame);
            case ARRAY ->
                array(
                    rows.open(frame),
                    value,
                    frame,
                    subquery.value().type(),
                    frame.account(account));
          };
        };
    if (!correlation.isEmpty() || Scalars.isVolatile(subquery.value())) {
      return result;
    }
    var reuse = new Reuse<Optional<Object>>(compiler, needed);
    return (row, frame) ->
        reuse.get(frame, _ -> Optional.ofNullable(result.evaluate(row, frame))).orElse(null);
  }

  private static @Nullable Object single(Batches rows, Evaluator value, Frame frame) {
    List<@Nullable Object[]> first = rows.next(2);
    if (first.isEmpty()) {
      return null;
    }
    if (first.size() > 1 || !rows.next(1).isEmpty()) {
      throw SqlState.CARDINALITY_VIOLATION.error(
          "more than one row returned by a subquery used as an expression");
    }
    return value.evaluate(first.getFirst(), frame);
  }

  private static @Nullable Object any(Batches rows, Evaluator test, Frame frame) {
    boolean hasNull = false;
    for (var one = rows.next(1); !one.isEmpty(); one = rows.next(1)) {
      if (!(test.evaluate(one.getFirst(), frame) instanceof Boolean holds)) {
        hasNull = true;
      } else if (holds) {
        return true;
      }
    }
    return hasNull ? null : false;
  }

  private static ArrayValue array(
      Batches rows, Evaluator value, Frame frame, Type<?> type, Memory.Account memory) {
    var elements = new ArrayList<@Nullable Object>();
    for (@Nullable Object[] row : Streaming.collect(rows, memory)) {
      elements.add(value.evaluate(row, frame));
    }
    return type instanceof ArrayType ? ArrayShapes.stackRows(elements) : ArrayValue.of(elements);
  }

  /// Answers `value IN (subquery)` from a hash table of the subquery's values.
  private static Optional<Evaluator> hashed(
      Compiler compiler, Subquery subquery, List<Column> input) {
    BitSet own = Scalars.ids(subquery.rows().columns());
    return Equalities.keys(subquery.value())
        .filter(_ -> subquery.use() == Subquery.Use.ANY)
        .filter(sides -> !Scalars.columns(sides.getFirst()).intersects(own))
        .filter(sides -> Scalars.isWithin(sides.getLast(), own))
        .map(
            sides ->
                hashed(
                    compiler,
                    subquery.rows(),
                    Keys.of(compiler.over(input), sides.subList(0, 1)),
                    sides.getLast()));
  }

  private static Evaluator hashed(Compiler compiler, Relation relation, Keys probe, Scalar value) {
    Operator rows = compiler.compile(relation);
    Keys keys = Keys.of(compiler.over(relation), List.of(value));
    var nullKey = new RowKey(keys.types(), new Object[1]);
    var reuse = new Reuse<RowIndex>(compiler, relation.outerColumns());
    return (row, frame) -> {
      RowIndex set = reuse.get(frame, memory -> toSet(rows.open(frame), keys, frame, memory));
      if (set.isEmpty()) {
        return false;
      }
      RowKey key = probe.of(row, frame);
      if (!key.hasNull() && set.contains(key)) {
        return true;
      }
      return (key.hasNull() || set.contains(nullKey)) ? null : false;
    };
  }

  private static RowIndex toSet(Batches rows, Keys keys, Frame frame, Memory.Account memory) {
    var set = new RowIndex(keys.types(), memory, frame.context());
    rows.forEach(row -> set.addIfAbsent(keys.of(row, frame)));
    set.compact();
    return set;
  }
}
