package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.syntax.Conditions;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.Program;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Step;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBigint;

/// Runs one call of a program.
final class Interpreter {
  /// The errors after which no handler runs: the transaction is lost, or its statement must end.
  private static final Pattern FATAL = Pattern.compile("(08|40|53|57)...");

  /// The errors that OTHERS does not handle unless the program has raised them. They are Meridian's
  /// refusals, and PostgreSQL would have done the work.
  private static final Pattern REFUSAL = Pattern.compile("(0A|54|XX)...|42601");

  private final CallStack stack;
  private final Host host;
  private final Program program;
  private final Evaluator evaluator;
  private final Variables parameters;
  private final Variables.Variable found;
  private final Variables.Variable rowCount;
  private Optional<SQLException> handled = Optional.empty();
  private Optional<Datum> result = Optional.empty();
  private int line = 1;

  /// Produces the values of a loop's variables.
  private interface Iteration {
    /// Assigns them for a round, counted from 0, and returns whether there is such a round.
    boolean begin(long round) throws SQLException;
  }

  Interpreter(CallStack stack, Host host, Program program, Variables parameters) {
    this.stack = stack;
    this.host = host;
    this.program = program;
    this.evaluator = new Evaluator(host, program.prefersColumns());
    this.parameters = parameters;
    this.found = parameters.declare("found", Datum.Scalar.of(false));
    this.rowCount = parameters.declare(Program.ROW_COUNT, Datum.Scalar.of(0));
  }

  /// Returns the value of RETURN, if the program gives one.
  Optional<Datum> run() throws SQLException {
    run(program.body(), parameters);
    return result;
  }

  /// The line of the step that runs or has failed.
  int line() {
    return line;
  }

  /// Runs steps until one leaves them.
  ///
  /// @return the RETURN, EXIT or CONTINUE that an enclosing step must obey
  private Optional<Step> run(List<Step> steps, Variables variables) throws SQLException {
    for (Step step : steps) {
      Optional<Step> jump = run(step, variables);
      if (jump.isPresent()) {
        return jump;
      }
    }
    return Optional.empty();
  }

  private Optional<Step> run(Step step, Variables variables) throws SQLException {
    switch (step) {
      case Step.Located located -> {
        line = located.line();
        return run(located.step(), variables);
      }
      case Step.Block block -> {
        return block(block, variables.inner());
      }
      case Step.If choice -> {
        return run(
            evaluator.holds(choice.condition(), variables) ? choice.then() : choice.otherwise(),
            variables);
      }
      case Step.Loop loop -> {
        return loop(loop, variables.inner());
      }
      case Step.Leave leave -> {
        return Optional.of(leave);
      }
      case Step.Return(Optional<Fragment> value) -> {
        result = value.isEmpty() ? result : Optional.of(evaluator.value(value.get(), variables));
        return Optional.of(step);
      }
      case Step.ReturnFirst(Fragment query) ->
          result = Optional.of(evaluator.first(evaluator.run(query, variables)));
      case Step.Assign(List<String> target, Fragment value) ->
          evaluator.assign(variables.require(target), evaluator.value(value, variables));
      case Step.Raise raise -> raise(raise, variables);
      case Step.RaiseAgain() ->
          throw handled.orElseGet(
              () ->
                  new SQLException(
                      "RAISE without parameters cannot be used outside an exception handler",
                      "0Z002"));
      case Step.Perform(Fragment statement) ->
          count(evaluator.run(statement, variables), statement.isData());
      case Step.Run statement -> statement(statement, variables);
    }
    return Optional.empty();
  }

  private void statement(Step.Run step, Variables variables) throws SQLException {
    Step.Command command = step.command();
    Host.Rows rows = evaluator.run(command, variables);
    count(rows, !command.isDynamic() && command.sql().isData());
    if (step.into().isEmpty()) {
      if (rows.columns().isPresent() && !command.isDynamic()) {
        throw new SQLException(
            "query has no destination for result data: add INTO, or use PERFORM", "42601");
      }
      return;
    }
    if (step.isStrict() && rows.count() == 0) {
      throw new SQLException("query returned no rows", "P0002");
    }
    if (rows.count() > 1
        && (step.isStrict() || command.sql().verb().matches("INSERT|UPDATE|DELETE"))) {
      throw new SQLException("query returned more than one row", "P0003");
    }
    evaluator.assign(step.into(), evaluator.row(rows, 0), variables);
  }

  private void count(Host.Rows rows, boolean setsFound) {
    rowCount.value = new Datum.Scalar("bigint", ValueBigint.get(rows.count()));
    if (setsFound) {
      found.value = Datum.Scalar.of(rows.count() > 0);
    }
  }

  // --- loops ---

  private Optional<Step> loop(Step.Loop loop, Variables variables) throws SQLException {
    Iteration iteration = iteration(loop.range(), variables);
    Optional<Step> jump = Optional.empty();
    long rounds = 0;
    while (jump.isEmpty() && iteration.begin(rounds)) {
      stack.checkRunning(host);
      rounds++;
      jump = run(loop.body(), variables);
      if (jump.orElse(null) instanceof Step.Leave(boolean isExit)) {
        jump = Optional.empty();
        if (isExit) {
          break;
        }
      }
    }
    if (!(loop.range() instanceof Step.Range.Endless)) {
      found.value = Datum.Scalar.of(rounds > 0);
    }
    return jump;
  }

  private Iteration iteration(Step.Range range, Variables variables) throws SQLException {
    return switch (range) {
      case Step.Range.Endless() -> any -> true;
      case Step.Range.Counted counted -> counted(counted, variables);
      case Step.Range.Rows(List<List<String>> into, Step.Command query) -> {
        Host.Rows rows = evaluator.run(query, variables);
        yield round -> {
          if (round < Math.max(1, rows.count())) { // without any row, the variables become NULL
            evaluator.assign(into, evaluator.row(rows, (int) round), variables);
          }
          return round < rows.count();
        };
      }
      case Step.Range.Elements(List<String> into, Fragment expression) -> {
        if (!(evaluator.value(expression, variables) instanceof Datum.Scalar array)
            || !(array.value() instanceof ValueArray)) {
          throw new SQLException("FOREACH expression must be an array, and not null", "22004");
        }
        List<Value> elements = flattened(array.value()).toList();
        String type = array.type().replaceFirst("(\\[0?])+$", "");
        yield round -> {
          if (round < elements.size()) {
            evaluator.assign(
                variables.require(into), new Datum.Scalar(type, elements.get((int) round)));
          }
          return round < elements.size();
        };
      }
    };
  }

  private static Stream<Value> flattened(Value value) {
    return value instanceof ValueArray array
        ? Stream.of(array.getList()).flatMap(Interpreter::flattened)
        : Stream.of(value);
  }

  private Iteration counted(Step.Range.Counted range, Variables variables) throws SQLException {
    long from = evaluator.integer(range.from(), variables, "lower bound of FOR loop");
    long to = evaluator.integer(range.to(), variables, "upper bound of FOR loop");
    long by = evaluator.integer(range.by(), variables, "BY value of FOR loop");
    if (by <= 0) {
      throw new SQLException("BY value of FOR loop must be greater than zero", "22023");
    }
    return round -> {
      long next = from + round * (range.isReverse() ? -by : by);
      variables.declare(range.variable(), Datum.Scalar.of((int) next));
      return range.isReverse() ? next >= to : next <= to;
    };
  }

  // --- errors ---

  private Optional<Step> block(Step.Block block, Variables variables) throws SQLException {
    for (Step.Declaration declaration : block.declarations()) {
      evaluator.declare(declaration, variables);
    }
    return block.handlers().isEmpty() ? run(block.body(), variables) : protect(block, variables);
  }

  private Optional<Step> protect(Step.Block block, Variables variables) throws SQLException {
    Host.Savepoint savepoint = host.savepoint();
    Optional<Step> jump;
    try {
      jump = run(block.body(), variables);
    } catch (SQLException error) {
      Report report = host.describe(error);
      boolean isRaised = error instanceof Report.Raised;
      if (!isRaised && (FATAL.matcher(report.state()).matches() || !host.survives(error))) {
        throw error;
      }
      savepoint.end(false);
      for (Step.Handler handler : block.handlers()) {
        if (handler.states().stream().anyMatch(one -> covers(one, report.state(), isRaised))) {
          return handle(handler, error, report, variables.inner());
        }
      }
      throw error;
    }
    savepoint.end(true);
    return jump;
  }

  private static boolean covers(String condition, String state, boolean isRaised) {
    return condition.equals(Conditions.OTHERS)
        ? (!state.matches("P0004|57014") && (isRaised || !REFUSAL.matcher(state).matches()))
        : (condition.equals(state) || condition.equals(state.substring(0, 2) + "000"));
  }

  private Optional<Step> handle(
      Step.Handler handler, SQLException error, Report report, Variables variables)
      throws SQLException {
    variables.declare("sqlstate", Datum.Scalar.of(report.state()));
    variables.declare("sqlerrm", Datum.Scalar.of(report.message()));
    Optional<SQLException> outer = handled;
    handled = Optional.of(error);
    try {
      return run(handler.body(), variables);
    } finally {
      handled = outer;
    }
  }

  private void raise(Step.Raise raise, Variables variables) throws SQLException {
    var fields = new TreeMap<String, String>();
    if (!raise.format().isEmpty()) {
      var message = new StringBuilder(raise.format().getFirst());
      for (int i = 0; i < raise.arguments().size(); i++) {
        Datum argument = evaluator.value(raise.arguments().get(i), variables);
        message.append(evaluator.text(argument).orElse("<NULL>")).append(raise.format().get(i + 1));
      }
      fields.put("MESSAGE", message.toString());
    }
    for (Map.Entry<String, Fragment> option : raise.options().entrySet()) {
      fields.put(
          option.getKey(),
          evaluator
              .text(evaluator.value(option.getValue(), variables))
              .orElseThrow(
                  () -> new SQLException("RAISE statement option cannot be null", "22004")));
    }
    boolean isError = raise.level().equals(Report.EXCEPTION);
    String condition =
        Objects.requireNonNullElse(
            fields.remove("ERRCODE"),
            isError ? "P0001" : raise.level().equals("WARNING") ? "01000" : "00000");
    var report =
        new Report(
            raise.level(),
            SqlError.checked("", () -> Conditions.state(condition)),
            Objects.requireNonNullElse(fields.remove("MESSAGE"), condition),
            fields);
    if (isError) {
      throw new Report.Raised(report);
    }
    host.notice(report);
  }
}
