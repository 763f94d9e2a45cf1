package meridian.sql.h2;

import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import meridian.sql.h2.operator.JoinMemoryBudget;
import meridian.sql.h2.operator.OperatorHost;
import meridian.sql.h2.operator.OperatorRows;
import meridian.sql.h2.operator.OperatorTable;
import meridian.sql.lower.Operator;
import org.h2.command.Prepared;
import org.h2.value.Value;
import org.h2.value.ValueNull;

/// The operators of an engine's statements, and their state during an execution.
final class EngineOperators implements OperatorHost {
  private final Engine engine;

  /// The tables by name. Each lives as long as a plan that reads it.
  private final Map<String, WeakReference<OperatorTable>> tables = new WeakHashMap<>();

  private List<Step> pending = new ArrayList<>();
  private IntFunction<Value> parameters = number -> ValueNull.INSTANCE;
  private Optional<JoinMemoryBudget> memory = Optional.empty();
  private long retained;

  /// The operators of one plan.
  record Installed(List<OperatorTable> tables, List<Step> steps) {
    static final Installed NONE = new Installed(List.of(), List.of());
  }

  /// A change within WITH.
  record Step(OperatorTable table, WriteStrategy writes) {}

  EngineOperators(Engine engine) {
    this.engine = engine;
  }

  Installed install(List<Operator> operators) throws SQLException {
    List<OperatorTable> installed =
        OperatorTable.install(
            engine.session(),
            this,
            operators,
            table -> tables.put(table.getName(), new WeakReference<>(table)));
    var steps = new ArrayList<Step>();
    for (OperatorTable table : installed) {
      if (table.operator().rows() instanceof Operator.Step step) {
        steps.add(new Step(table, StatementClassifier.writes(engine, step.write())));
      }
    }
    return new Installed(installed, steps);
  }

  Optional<OperatorTable> table(String name) {
    return Optional.ofNullable(tables.get(name)).map(WeakReference::get);
  }

  void willExecute(Installed operators, IntFunction<Value> values) {
    parameters = values;
    pending.clear();
    pending.addAll(operators.steps);
    release();
  }

  void end() {
    willExecute(Installed.NONE, number -> ValueNull.INSTANCE);
  }

  /// Sets the current execution aside, and returns the action that continues it.
  Runnable suspend() {
    List<Step> outerSteps = pending;
    IntFunction<Value> outerParameters = parameters;
    Optional<JoinMemoryBudget> outerMemory = memory;
    long outerRetained = retained;
    pending = new ArrayList<>();
    memory = Optional.empty();
    retained = 0;
    return () -> {
      release();
      pending = outerSteps;
      parameters = outerParameters;
      memory = outerMemory;
      retained = outerRetained;
    };
  }

  /// Runs the changes within WITH, once H2 has started the main statement.
  void runSteps() {
    WriteStrategy main = engine.writes();
    try {
      for (Step step : pending) {
        step.writes.begin(parameters);
        engine.setWrites(step.writes);
        engine.order().beginStep(Optional.of(step.table.getName()));
        step.table.materialize();
        engine.order().beginStep(Optional.empty());
      }
    } finally {
      pending.clear();
      engine.setWrites(main);
      engine.triggers().forgetSkipped();
    }
  }

  @Override
  public long executionId() {
    return engine.executionId();
  }

  @Override
  public Runnable scanning(String operator) {
    return engine.order().scanning(operator);
  }

  @Override
  public <T> T singleRow(Supplier<T> query) {
    return engine.order().compute(query);
  }

  @Override
  public Value parameter(int number) {
    return parameters.apply(number);
  }

  @Override
  public void correct(Prepared statement) {
    engine.corrections().check(); // a step that has failed must not run again
    engine.corrections().apply(statement);
  }

  @Override
  public void retain(long bytes) {
    JoinMemoryBudget budget = memory.orElseGet(engine::joinMemory);
    memory = Optional.of(budget);
    budget.reserve(bytes);
    retained += bytes;
    // Joins use whatever is left of the budget, so a small buffer is allowed beyond it.
    if (!budget.hasCapacity() && retained > JoinMemoryBudget.BYTES_MAX / 64) {
      throw OperatorRows.outOfMemory();
    }
  }

  private void release() {
    memory.ifPresent(budget -> budget.release(retained));
    memory = Optional.empty();
    retained = 0;
  }

  @Override
  public void afterRun(Runnable release) {
    engine.afterRun(release);
  }
}
