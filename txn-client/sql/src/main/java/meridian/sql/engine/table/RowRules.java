package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// The compiled expressions of a table, which complete and check its rows.
public final class RowRules {
  /// An index with compiled keys. Without a condition, every row has an entry.
  record Keys(List<Field> fields, Evaluator[] values, Optional<Evaluator> condition) {}

  private final TableDescription table;
  private final TableDescription.Rules rules;
  private final Set<String> notValid;
  private final Slots slots = new Slots();
  private final Map<Integer, Evaluator> defaults = new TreeMap<>();
  private final Map<Integer, Evaluator> generated = new TreeMap<>();
  private final Map<String, Evaluator> checks = new LinkedHashMap<>();
  private final Map<Integer, Keys> indexes = new HashMap<>();
  private final Map<String, Evaluator> triggerConditions = new HashMap<>();

  RowRules(TableDescription table) {
    this.table = table;
    this.rules = table.rules().get();
    this.notValid =
        table.definition().constraints().stream()
            .filter(one -> !one.isValid())
            .map(one -> TableDescription.shownName(one.name()))
            .collect(Collectors.toSet());
    ScalarCompiler row =
        compiler(IntStream.range(0, table.columns().size()).mapToObj(table::reference).toList());
    rules.defaults().forEach((position, value) -> defaults.put(position, row.compile(value)));
    rules.generated().forEach((position, value) -> generated.put(position, row.compile(value)));
    rules.checks().forEach(check -> checks.put(check.name(), row.compile(check.condition())));
    table.definition().indexes().forEach(index -> compile(index, row));
    for (Trigger trigger : rules.triggers()) {
      trigger
          .condition()
          .ifPresent(when -> triggerConditions.put(trigger.name(), oldAndNew().compile(when)));
    }
  }

  private ScalarCompiler compiler(List<Scalar.Column> columns) {
    return new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, columns);
  }

  private ScalarCompiler oldAndNew() {
    List<Field> fields = table.rowType().fields().orElseThrow();
    List<Field> both = Relation.concat(fields, fields);
    return compiler(
        IntStream.range(0, both.size()).mapToObj(i -> new Scalar.Column(i, both.get(i))).toList());
  }

  private void compile(IndexDefinition index, ScalarCompiler row) {
    if (index.computed().isEmpty()) {
      List<Integer> positions = table.positions(index.places());
      indexes.put(
          index.number(),
          new Keys(
              positions.stream().map(i -> table.columns().get(i).field()).toList(),
              row.compile(positions.stream().map(table::reference).toList()),
              Optional.empty()));
    } else if (index.computed().get().hasEntries()) {
      TableDescription.ComputedIndex computed = requireNonNull(rules.indexes().get(index.number()));
      // Without a modifier, a number has the same key whatever its scale.
      indexes.put(
          index.number(),
          new Keys(
              computed.keys().stream().map(key -> new Field("", key.type().base())).toList(),
              row.compile(computed.keys()),
              computed.predicate().map(row::compile)));
    }
  }

  public List<Trigger> triggers() {
    return rules.triggers();
  }

  /// Returns the state in which one command evaluates these rules.
  Frame newFrame(Context context) {
    return slots.newFrame(context, List.of(), new Memory(Long.MAX_VALUE));
  }

  Keys keys(StoredIndex index) {
    return requireNonNull(indexes.get(index.number()));
  }

  @Nullable Object defaultOf(int position, Frame frame) {
    Evaluator value = defaults.get(position);
    return value == null ? null : value.evaluate(Frame.NO_ROW, frame);
  }

  boolean isEnabled(Trigger trigger, Supplier<@Nullable Object[]> oldAndNew, Frame frame) {
    Evaluator condition = triggerConditions.get(trigger.name());
    return condition == null || condition.holds(oldAndNew.get(), frame);
  }

  /// Whether an assignment to some columns sets another, which may be generated from them.
  public boolean isSetBy(int position, List<Integer> assigned) {
    Scalar expression = rules.generated().get(position);
    return assigned.contains(position)
        || (expression != null
            && Scalars.columns(expression).stream().anyMatch(assigned::contains));
  }

  /// Computes the generated columns of a row in place.
  void generate(@Nullable Object[] row, Frame frame) {
    generated.forEach((position, value) -> row[position] = value.evaluate(row, frame));
  }

  /// Checks NOT NULL, CHECK constraints and the bound of a partition, in PostgreSQL's order.
  void check(@Nullable Object[] row, Frame frame) {
    check(row, frame, Set.of());
  }

  /// Checks a row that was stored before a schema change, and so need not pass what is NOT VALID.
  void checkStored(@Nullable Object[] row, Frame frame) {
    check(row, frame, notValid);
  }

  private void check(@Nullable Object[] row, Frame frame, Set<String> skipped) {
    for (int i = 0; i < row.length; i++) {
      if (row[i] == null && !table.columns().get(i).stored().isNullable()) {
        throw new Violations(table, frame.context()).missingValue(i, row);
      }
    }
    checks.forEach(
        (name, condition) -> {
          if (!skipped.contains(name)
              && condition.evaluate(row, frame) instanceof Boolean holds
              && !holds) {
            throw new Violations(table, frame.context()).failedCheck(name, row);
          }
        });
    if (!table.partitions().map(all -> all.admits(row, frame.context())).orElse(true)) {
      throw new Violations(table, frame.context()).outOfBounds(row);
    }
  }
}
