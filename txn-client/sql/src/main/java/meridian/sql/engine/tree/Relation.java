package meridian.sql.engine.tree;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Scalar.Column;

/// An operator that produces rows. Its expressions read the columns of its inputs, and any other
/// column from the current row of an enclosing query or of the left side of a join.
public sealed interface Relation {
  /// The columns of its rows.
  List<Column> columns();

  /// A column and the expression that computes it, which can be that column itself.
  record Definition(Column column, Scalar value) {
    public static Definition of(Column kept) {
      return new Definition(kept, kept);
    }
  }

  /// A key of a sort.
  record Order(Scalar key, boolean isDescending, boolean hasNullsFirst) {}

  /// Reads some columns of a table.
  ///
  /// @param positions the place in the table of each of `columns`
  record Scan(Table table, List<Column> columns, List<Integer> positions, Access access)
      implements Relation {}

  /// Rows that are written out.
  record Values(List<Column> columns, List<List<Scalar>> rows) implements Relation {
    /// One row without columns.
    public static final Values UNIT = new Values(List.of(), List.of(List.of()));
  }

  /// The rows for which a condition is true.
  record Filter(Relation input, Scalar condition) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Computes new columns for each row, in place of the input's.
  record Project(Relation input, List<Definition> definitions) implements Relation {
    @Override
    public List<Column> columns() {
      return definitions.stream().map(Definition::column).toList();
    }
  }

  /// Repeats each row for the results of some set-returning calls, which advance together until all
  /// have ended. A call of an ordinary function has one result.
  ///
  /// @param ordinality a column that counts the repetitions from 1
  record Expand(Relation input, List<Definition> calls, Optional<Column> ordinality)
      implements Relation {
    @Override
    public List<Column> columns() {
      return concat(
          input.columns(),
          concat(calls.stream().map(Definition::column).toList(), ordinality.stream().toList()));
    }
  }

  /// A join, whose right side can read the columns of the left one.
  record Join(Kind kind, Relation left, Relation right, Scalar condition, JoinMethod method)
      implements Relation {
    /// Which rows a join returns.
    public enum Kind {
      INNER,
      LEFT,
      FULL,
      /// The left rows that have a match.
      SEMI,
      /// The left rows that have none.
      ANTI;

      public boolean hasRightColumns() {
        return this != SEMI && this != ANTI;
      }
    }

    public Join(Kind kind, Relation left, Relation right, Scalar condition) {
      this(kind, left, right, condition, new JoinMethod.Loop());
    }

    @Override
    public List<Column> columns() {
      return kind.hasRightColumns() ? concat(left.columns(), right.columns()) : left.columns();
    }
  }

  /// Groups rows, once for each grouping set.
  ///
  /// @param sets the indexes of the keys in each set. The other keys are NULL in its rows.
  /// @param setNumber a column with the index of the row's set
  record Aggregate(
      Relation input,
      List<Definition> keys,
      List<List<Integer>> sets,
      Column setNumber,
      List<Aggregation> aggregations)
      implements Relation {
    @Override
    public List<Column> columns() {
      return concat(
          concat(keys.stream().map(Definition::column).toList(), List.of(setNumber)),
          aggregations.stream().map(Aggregation::column).toList());
    }
  }

  /// A call of an aggregate or a window function, and the column for its result.
  record Aggregation(
      Column column, Scalar.Call call, boolean isDistinct, List<Order> order, Scalar filter) {
    public Aggregation map(UnaryOperator<Scalar> change) {
      return new Aggregation(
          column,
          (Scalar.Call) call.map(change),
          isDistinct,
          mapOrder(order, change),
          change.apply(filter));
    }
  }

  /// Adds the results of functions over one window. The input is sorted by partition and order.
  record Window(Relation input, WindowSpec spec, List<Aggregation> functions) implements Relation {
    @Override
    public List<Column> columns() {
      return concat(input.columns(), functions.stream().map(Aggregation::column).toList());
    }
  }

  /// Sorts rows. Rows with equal keys keep their order.
  record Sort(Relation input, List<Order> order) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Completes the order of rows that are already sorted by the first `presorted` keys.
  record IncrementalSort(Relation input, List<Order> order, int presorted) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Corrects the order of rows that an index has sorted by the UTF-16 of their texts. See
  /// [SearchedValues#firstHighCharacter].
  record TextOrder(Relation input, List<Order> order) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Adds columns that hold an array: the values of an expression for a whole batch of rows. A plan
  /// that runs for each row can thus read the keys of all those rows in one round trip.
  record Batch(Relation input, List<Definition> arrays) implements Relation {
    @Override
    public List<Column> columns() {
      return concat(input.columns(), arrays.stream().map(Definition::column).toList());
    }
  }

  /// Keeps the first row for each value of the keys, in the input's order.
  record Distinct(Relation input, List<Scalar> keys) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Skips `offset` rows and returns `count` rows. Either can be NULL, and then has no effect.
  ///
  /// @param ties if not empty, further rows are returned while they equal the last in these keys
  record Limit(Relation input, Scalar offset, Scalar count, List<Scalar> ties) implements Relation {
    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// Locks the stored rows behind each row before it returns the row: FOR UPDATE or SHARE.
  ///
  /// @param versions the column [ChangeableTable#VERSION] of each of the `tables`
  record Lock(
      Relation input,
      List<ChangeableTable> tables,
      List<Scalar> versions,
      Waiting waiting,
      boolean isShared)
      implements Relation {
    /// What happens if another transaction has locked a row.
    public enum Waiting {
      WAIT,
      NOWAIT,
      SKIP_LOCKED
    }

    @Override
    public List<Column> columns() {
      return input.columns();
    }
  }

  /// The rows that a change in WITH returns.
  ///
  /// @param change stands for that change, which runs when its rows are first needed
  record Returned(List<Column> columns, Column change) implements Relation {}

  /// The rows of all inputs, whose columns correspond by position: UNION ALL.
  record Append(List<Column> columns, List<Relation> inputs) implements Relation {}

  /// INTERSECT or EXCEPT.
  record Match(List<Column> columns, boolean isExcept, boolean isAll, Relation left, Relation right)
      implements Relation {}

  /// A use of a WITH query, whose rows are computed once for all its uses. The query is not an
  /// input, because a rewrite for one use must not change it.
  record Shared(List<Column> columns, NamedQuery query) implements Relation {}

  /// Returns the rows of `initial`, and then those of `step` until it finds no new ones.
  ///
  /// @param previous stands for the rows of the previous round, as if they were an outer column
  record Recursion(
      List<Column> columns, Column previous, boolean isAll, Relation initial, Relation step)
      implements Relation {}

  /// The rows of the previous round of a [Recursion].
  record PreviousRound(List<Column> columns, Column previous) implements Relation {}

  /// Returns this operator with each input and each of its own expressions changed.
  default Relation map(UnaryOperator<Relation> input, UnaryOperator<Scalar> scalar) {
    return switch (this) {
      case Shared _, PreviousRound _, Returned _ -> this;
      case Lock(var from, var tables, var versions, var waiting, var isShared) ->
          new Lock(input.apply(from), tables, Scalar.map(versions, scalar), waiting, isShared);
      case Scan scan -> new Scan(scan.table, scan.columns, scan.positions, scan.access.map(scalar));
      case Values(var columns, var rows) ->
          new Values(columns, rows.stream().map(row -> Scalar.map(row, scalar)).toList());
      case Filter(var from, var condition) ->
          new Filter(input.apply(from), scalar.apply(condition));
      case Project(var from, var definitions) ->
          new Project(input.apply(from), mapDefinitions(definitions, scalar));
      case Expand(var from, var calls, var ordinality) ->
          new Expand(input.apply(from), mapDefinitions(calls, scalar), ordinality);
      case Join(var kind, var left, var right, var condition, var method) ->
          new Join(
              kind,
              input.apply(left),
              input.apply(right),
              scalar.apply(condition),
              method.map(scalar));
      case Aggregate(var from, var keys, var sets, var setNumber, var aggregations) ->
          new Aggregate(
              input.apply(from),
              mapDefinitions(keys, scalar),
              sets,
              setNumber,
              aggregations.stream().map(one -> one.map(scalar)).toList());
      case Window(var from, var spec, var functions) ->
          new Window(
              input.apply(from),
              spec.map(scalar),
              functions.stream().map(one -> one.map(scalar)).toList());
      case Sort(var from, var order) -> new Sort(input.apply(from), mapOrder(order, scalar));
      case IncrementalSort(var from, var order, int presorted) ->
          new IncrementalSort(input.apply(from), mapOrder(order, scalar), presorted);
      case TextOrder(var from, var order) ->
          new TextOrder(input.apply(from), mapOrder(order, scalar));
      case Batch(var from, var arrays) ->
          new Batch(input.apply(from), mapDefinitions(arrays, scalar));
      case Distinct(var from, var keys) ->
          new Distinct(input.apply(from), Scalar.map(keys, scalar));
      case Limit(var from, var offset, var count, var ties) ->
          new Limit(
              input.apply(from),
              scalar.apply(offset),
              scalar.apply(count),
              Scalar.map(ties, scalar));
      case Append(var columns, var inputs) ->
          new Append(columns, inputs.stream().map(input).toList());
      case Match(var columns, boolean isExcept, boolean isAll, var left, var right) ->
          new Match(columns, isExcept, isAll, input.apply(left), input.apply(right));
      case Recursion(var columns, var previous, boolean isAll, var initial, var step) ->
          new Recursion(columns, previous, isAll, input.apply(initial), input.apply(step));
    };
  }

  default Relation mapInputs(UnaryOperator<Relation> change) {
    return map(change, UnaryOperator.identity());
  }

  /// Visits each input, and each of this operator's own expressions.
  default void forEach(Consumer<Relation> input, Consumer<Scalar> scalar) {
    var _ =
        map(
            one -> {
              input.accept(one);
              return one;
            },
            one -> {
              scalar.accept(one);
              return one;
            });
  }

  /// Returns the numbers of the columns that it needs from its surroundings.
  default BitSet outerColumns() {
    var needed = new BitSet();
    var supplied = new BitSet();
    forEach(
        input -> {
          needed.or(input.outerColumns());
          supplied.or(Scalars.ids(input.columns()));
        },
        scalar -> Scalars.addColumns(scalar, needed));
    switch (this) {
      case Shared shared -> needed.or(shared.query.outerColumns());
      case PreviousRound round -> needed.set(round.previous.id());
      case Recursion recursion -> supplied.set(recursion.previous.id());
      default -> {}
    }
    needed.andNot(supplied);
    return needed;
  }

  /// Whether any of its expressions, at any depth, is volatile.
  default boolean isVolatile() {
    boolean[] found = {this instanceof Shared shared && shared.query.isVolatile()};
    forEach(
        input -> found[0] = found[0] || input.isVolatile(),
        scalar -> found[0] = found[0] || Scalars.isVolatile(scalar));
    return found[0];
  }

  /// Whether any of its expressions, at any depth, [may use a sequence][Scalars#mayUseSequences].
  default boolean mayUseSequences() {
    boolean[] found = {this instanceof Shared shared && shared.query.mayUseSequences()};
    forEach(
        input -> found[0] = found[0] || input.mayUseSequences(),
        scalar -> found[0] = found[0] || Scalars.mayUseSequences(scalar));
    return found[0];
  }

  /// Whether its operators, without their subqueries, call a volatile function of the user.
  default boolean callsVolatileRoutine() {
    boolean[] found = {this instanceof Shared shared && shared.query.callsVolatileRoutine()};
    forEach(
        input -> found[0] = found[0] || input.callsVolatileRoutine(),
        scalar -> found[0] = found[0] || scalar.contains(Scalars::isVolatileRoutine));
    return found[0];
  }

  static List<Order> mapOrder(List<Order> order, UnaryOperator<Scalar> change) {
    return order.stream()
        .map(one -> new Order(change.apply(one.key), one.isDescending, one.hasNullsFirst))
        .toList();
  }

  private static List<Definition> mapDefinitions(
      List<Definition> all, UnaryOperator<Scalar> change) {
    return all.stream().map(one -> new Definition(one.column, change.apply(one.value))).toList();
  }

  static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    var both = new ArrayList<T>(first.size() + second.size());
    both.addAll(first);
    both.addAll(second);
    return Collections.unmodifiableList(both);
  }
}
