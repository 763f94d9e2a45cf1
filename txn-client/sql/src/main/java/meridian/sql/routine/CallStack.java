package meridian.sql.routine;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import meridian.model.Limits;
import meridian.sql.catalog.Definition;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.SqlError;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// Runs the programs of one session, and limits their depth and their time.
public final class CallStack {
  private static final int DEPTH_MAX = 100;

  /// The most calls that an error lists.
  private static final int CONTEXTS_MAX = 20;

  private final Map<FunctionSource, Program> programs = new WeakHashMap<>();
  private int depth;
  private int triggerDepth;
  private long startNanos;

  /// Whether the innermost function is volatile, and so may write, and sees all earlier writes.
  private boolean isVolatile = true;

  /// Runs the body of DO.
  public void block(Host host, String body) throws SQLException {
    run(host, FunctionSource.ofBlock(body), new Variables(""), "inline_code_block");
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
    var result = (Datum.Scalar) run(host, source, variables, function.signature());
    return source.hasResult() ? result.value() : ValueVarchar.EMPTY;
  }

  /// Whether the WHEN condition of a trigger holds.
  public boolean holds(Host host, Firing firing) throws SQLException {
    Optional<String> condition = firing.trigger().source().condition();
    if (condition.isEmpty()) {
      return true;
    }
    FunctionSource source = FunctionSource.ofCondition(condition.get());
    var result = (Datum.Scalar) run(host, source, firing.rows("", host), "of a trigger's WHEN");
    return result.value().isTrue();
  }

  /// Runs a trigger's function, and returns its row, unless that is NULL.
  public Optional<List<Value>> fire(Host host, Firing firing) throws SQLException {
    var function =
        (Definition.Routine) host.searchPath().catalog().get(firing.trigger().function());
    Variables variables = firing.variables(label(host, function), host);
    Datum result = run(host, function.source(), variables, function.signature());
    if (!result.isNull() && result.fields().size() != firing.columns().size()) {
      throw new SQLException(
          "returned row structure does not match the structure of the triggering table", "42804");
    }
    return Optional.of(result.fields().stream().map(Datum.Scalar::value).toList())
        .filter(any -> !result.isNull());
  }

  /// The result of `pg_trigger_depth`.
  public int triggerDepth() {
    return triggerDepth;
  }

  public boolean isVolatile() {
    return isVolatile;
  }

  private static String label(Host host, Definition.Routine function) {
    return host.searchPath().catalog().qualified(function.name()).name().toLowerCase(Locale.ROOT);
  }

  private Datum run(Host host, FunctionSource source, Variables variables, String name)
      throws SQLException {
    if (depth == DEPTH_MAX) {
      throw new SQLException(
          "functions and triggers are nested more than %d levels deep: end the recursion"
              .formatted(DEPTH_MAX),
          "54001");
    }
    Program program = SqlError.checked("", () -> programs.computeIfAbsent(source, Program::of));
    var frame = new Frame(this, host, variables, source.isSql());
    boolean wasVolatile = isVolatile;
    isVolatile = source.isVolatile();
    startNanos = depth++ == 0 ? System.nanoTime() : startNanos;
    triggerDepth += source.isTrigger() ? 1 : 0;
    try {
      checkRunning(host);
      program.body().run(frame);
      if (frame.jump != Step.Jump.RETURN && source.hasResult()) {
        throw new SQLException("control reached end of function without RETURN", "2F005");
      }
      return source.isTrigger() ? frame.result : frame.convert(frame.result, source.result());
    } catch (SQLException failed) {
      if (failed.getSuppressed().length < CONTEXTS_MAX) {
        String language = source.isSql() ? "SQL" : "PL/pgSQL";
        failed.addSuppressed(
            new Report.Context(language + " function " + name + " line " + frame.line));
      }
      throw failed;
    } finally {
      depth--;
      triggerDepth -= source.isTrigger() ? 1 : 0;
      isVolatile = wasVolatile;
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
