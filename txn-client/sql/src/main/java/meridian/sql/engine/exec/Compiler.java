package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// Compiles the plan of one statement.
public final class Compiler {
  final Slots slots = new Slots();
  private final Map<NamedQuery, Operator> shared = new HashMap<>();

  private final Optional<RowCounts> counts;

  private final boolean ordersSequences;

  /// Whether the operator that is being compiled feeds one that may use a sequence.
  private boolean feedsSequenceUse;

  /// @param counts if present, the operators count their rows, and so serve only one run
  /// @param ordersSequences whether sequences must be used in the order of the rows. PostgreSQL
  ///   completes one row before it begins the next, whereas a batch runs ahead of its reader.
  public Compiler(Optional<RowCounts> counts, boolean ordersSequences) {
    this.counts = counts;
    this.ordersSequences = ordersSequences;
  }

  public Operator compile(Relation relation) {
    boolean isRowByRow = isRowByRow(relation);
    boolean outer = feedsSequenceUse;
    if (ordersSequences) {
      relation.forEach(_ -> {}, scalar -> feedsSequenceUse |= Scalars.mayUseSequences(scalar));
      feedsSequenceUse |= relation instanceof Relation.Join join && join.right().mayUseSequences();
    }
    Operator operator = operator(relation);
    feedsSequenceUse = outer;
    if (isRowByRow && relation instanceof Relation.Distinct) {
      operator = Streaming.completed(operator); // PostgreSQL first sorts or hashes all rows.
    }
    Operator paced = isRowByRow ? Streaming.rowByRow(operator) : operator;
    return counts.isEmpty() ? paced : counts.get().counting(relation, paced);
  }

  /// Whether an input of the operator that is being compiled must not run ahead of it.
  boolean isRowByRow(Relation input) {
    return feedsSequenceUse && input.mayUseSequences();
  }

  /// Counts a run of an operator that has not come from [#compile].
  Batches counted(Relation relation, Batches run) {
    return counts.isEmpty() ? run : counts.get().counted(relation, run);
  }

  /// Counts a scan whose rows the servers may count instead of sending them.
  OptionalLong summarized(Relation.Scan scan, Supplier<OptionalLong> summary) {
    return counts.isEmpty() ? summary.get() : counts.get().summarized(scan, summary);
  }

  private Operator operator(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> new ScanOperator(this, scan);
      case Relation.Values values -> Streaming.values(this, values);
      case Relation.Filter(var input, var condition) ->
          Streaming.filter(
              compile(input), over(input).compile(condition), !Scalars.isVolatile(condition));
      case Relation.Project(var input, var definitions) ->
          Streaming.project(
              compile(input),
              over(input).compile(valuesOf(definitions)),
              valuesOf(definitions).stream().noneMatch(Scalars::isVolatile));
      case Relation.Append append ->
          Streaming.append(append.inputs().stream().map(this::compile).toList());
      case Relation.Expand expand -> new ExpandOperator(this, expand);
      case Relation.Join join -> new JoinOperator(this, join);
      case Relation.Aggregate aggregate -> CountOperator.of(this, aggregate);
      case Relation.Window window -> new WindowOperator(this, window);
      case Relation.Sort sort -> new SortOperator(this, sort);
      case Relation.IncrementalSort sort -> IncrementalSortOperator.of(this, sort);
      case Relation.TextOrder texts -> IncrementalSortOperator.of(this, texts);
      case Relation.Batch(var input, var arrays) ->
          Streaming.withArrays(compile(input), over(input).compile(valuesOf(arrays)));
      case Relation.Limit limit -> new LimitOperator(this, limit);
      case Relation.Distinct distinct -> SetOperators.distinct(this, distinct);
      case Relation.Match match -> SetOperators.match(this, match);
      case Relation.Recursion recursion -> WithOperators.recursion(this, recursion);
      case Relation.PreviousRound round -> WithOperators.previousRound(this, round);
      case Relation.Shared(_, NamedQuery query) -> shared(query);
      case Relation.Lock lock -> new LockOperator(this, lock);
      case Relation.Returned returned -> {
        int slot = slotOf(returned.change());
        yield frame -> ((Operator) requireNonNull(frame.slots()[slot])).open(frame);
      }
    };
  }

  /// Returns the slot of a frame in which a plan finds a column that its caller supplies.
  public int slotOf(Column outer) {
    return slots.ofColumn(outer.id());
  }

  /// Returns a frame for one run of what has been compiled.
  public Frame newFrame(Context context, List<@Nullable Object> parameters, Memory memory) {
    return slots.newFrame(context, parameters, memory);
  }

  private Operator shared(NamedQuery query) {
    Operator operator = shared.get(query);
    if (operator == null) {
      operator = WithOperators.shared(this, query);
      shared.put(query, operator);
    }
    return operator;
  }

  ScalarCompiler over(Relation input) {
    return over(input.columns());
  }

  ScalarCompiler over(List<Column> columns) {
    return new ScalarCompiler(
        slots, (subquery, input) -> Subqueries.compile(this, subquery, input), columns);
  }

  static List<Scalar> valuesOf(List<Definition> definitions) {
    return definitions.stream().map(Definition::value).toList();
  }
}
