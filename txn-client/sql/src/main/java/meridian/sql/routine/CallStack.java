package meridian.sql.routine;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import meridian.model.Limits;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.Program;
import meridian.sql.syntax.SqlError;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// Runs the programs of one session, and limits their depth and their time.
public final class CallStack {
  private static final int DEPTH_MAX = 100;
  private static final int CACHED_MAX = 256;

  /// The most calls that an error lists.
  private static final int CONTEXTS_MAX = 20;

  private final IdentityHashMap<FunctionSource, Program> programs = new IdentityHashMap<>();
  private final Map<String, Fragment> conditions = new HashMap<>();
  private int depth;
  private int triggerDepth;
  private long startNanos;

  /// Runs the body of DO.
  public void block(Host host, String body) throws SQLException {
    Program program = SqlError.checked(body, () -> Program.ofBlock(body));
    if (run(host, program, new Variables(""), "PL/pgSQL function inline_code_block").isPresent()) {
      throw new SQLException("RETURN cannot have a parameter in DO", "42804");
    }
  }

  /// Calls a function with a value of the right type for each of its parameters.
  public Value call(Host host, Definition.Routine function, List<Value> arguments)
      throws SQLException {
    FunctionSource source = function.source();
    if (source.isStrict() && arguments.contains(ValueNull.INSTANCE)) {
      return ValueNull.INSTANCE;
    }
    var variables = new Variables(label(host, function));
    for (int i = 0; i < arguments.size(); i++) {
      FunctionSource.Parameter parameter = source.parameters().get(i);
      var value = new Datum.Scalar(parameter.type(), arguments.get(i));
      variables.alias("$" + (i + 1), variables.declare(parameter.name(), value));
    }
    Optional<Datum> result = run(host, function, variables);
    if (source.result().equals(FunctionTypes.VOID)) {
      return ValueVarchar.EMPTY;
    }
    return new Evaluator(host, false)
        .convert(result.orElseThrow(CallStack::noReturn), source.result())
        .value();
  }

  /// Whether the WHEN condition of a trigger holds.
  public boolean holds(Host host, Firing firing) throws SQLException {
    Optional<String> condition = firing.trigger().source().condition();
    if (conditions.size() > CACHED_MAX) {
      conditions.clear();
    }
    return condition.isEmpty()
        || new Evaluator(host, false)
            .holds(
                conditions.computeIfAbsent(condition.get(), Fragment::ofExpression),
                firing.rows("", host.searchPath().catalog()));
  }

  /// Runs a trigger's function, and returns its row, unless that is NULL.
  public Optional<List<Value>> fire(Host host, Firing firing) throws SQLException {
    Catalog catalog = host.searchPath().catalog();
    var function = (Definition.Routine) catalog.get(firing.trigger().function());
    Datum result;
    triggerDepth++;
    try {
      result =
          run(host, function, firing.variables(label(host, function), catalog))
              .orElseThrow(CallStack::noReturn);
    } finally {
      triggerDepth--;
    }
    if (result.isNull()) {
      return Optional.empty();
    }
    if (result instanceof Datum.Composite row && row.fields().size() == firing.columns().size()) {
      return Optional.of(row.fields().stream().map(Datum.Scalar::value).toList());
    }
    throw new SQLException(
        "returned row structure does not match the structure of the triggering table", "42804");
  }

  /// The result of `pg_trigger_depth`.
  public int triggerDepth() {
    return triggerDepth;
  }

  private static String label(Host host, Definition.Routine function) {
    return host.searchPath().catalog().qualified(function.name()).name().toLowerCase(Locale.ROOT);
  }

  private static SQLException noReturn() {
    return new SQLException("control reached end of function without RETURN", "2F005");
  }

  private Optional<Datum> run(Host host, Definition.Routine function, Variables variables)
      throws SQLException {
    FunctionSource source = function.source();
    if (programs.size() > CACHED_MAX) {
      programs.clear();
    }
    Program program = SqlError.checked("", () -> programs.computeIfAbsent(source, Program::of));
    String language = source.isSql() ? "SQL" : "PL/pgSQL";
    return run(host, program, variables, language + " function " + function.signature());
  }

  private Optional<Datum> run(Host host, Program program, Variables variables, String name)
      throws SQLException {
    if (depth == DEPTH_MAX) {
      throw new SQLException(
          "functions and triggers are nested more than %d levels deep: end the recursion"
              .formatted(DEPTH_MAX),
          "54001");
    }
    startNanos = depth == 0 ? System.nanoTime() : startNanos;
    var interpreter = new Interpreter(this, host, program, variables);
    depth++;
    try {
      checkRunning(host);
      return interpreter.run();
    } catch (SQLException failed) {
      if (failed.getSuppressed().length < CONTEXTS_MAX) {
        failed.addSuppressed(new Report.Context(name + " line " + interpreter.line()));
      }
      throw failed;
    } finally {
      depth--;
    }
  }

  /// Ends a program that has been cancelled, or whose transaction can no longer commit.
  void checkRunning(Host host) throws SQLException {
    host.checkCancelled();
    if (Duration.ofNanos(System.nanoTime() - startNanos).toMillis() > Limits.TXN_MILLIS_MAX) {
      throw new SQLException(
          "a function, a trigger or DO has run for more than %d seconds: split its work"
              .formatted(Limits.TXN_MILLIS_MAX / 1_000),
          "57014");
    }
  }
}
