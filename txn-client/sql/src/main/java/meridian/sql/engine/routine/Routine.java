package meridian.sql.engine.routine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.sql.engine.Execution;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Volatility;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SessionFacts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TriggerDepth;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// A function or a procedure in SQL or PL/pgSQL. Any number of sessions can share it. It keeps its
/// plans for as long as it is called with the same catalog.
public final class Routine {
  /// Each level takes dozens of frames of the thread's stack.
  private static final int DEPTH_MAX = 100;

  private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();

  /// Whether PostgreSQL would forbid the running routine to end the transaction.
  private static final ScopedValue<Boolean> IS_ATOMIC = ScopedValue.newInstance();

  private final Signature signature;
  private final boolean isSql;
  private final String body;
  private final Volatility volatility;
  private final boolean isStrict;
  private final FunctionSource.Traits traits;
  private final Collation collation;

  /// Threads may race to replace it, which only costs time.
  private volatile @Nullable Program program;

  /// What the plans of a routine depend on. The types are listed only if it is polymorphic.
  private record Inputs(List<Type<?>> types, boolean isAsciiOnly) {}

  private final Map<Inputs, Routine> instances = new ConcurrentHashMap<>();

  /// @param isSql whether its language is SQL, rather than PL/pgSQL
  public Routine(
      Signature signature,
      boolean isSql,
      String body,
      Volatility volatility,
      boolean isStrict,
      FunctionSource.Traits traits) {
    this(signature, isSql, body, volatility, isStrict, traits, Collation.DEFAULT);
  }

  private Routine(
      Signature signature,
      boolean isSql,
      String body,
      Volatility volatility,
      boolean isStrict,
      FunctionSource.Traits traits,
      Collation collation) {
    this.collation = collation;
    this.traits = traits;
    this.signature = signature;
    this.isSql = isSql;
    this.body = body;
    this.volatility = volatility;
    this.isStrict = isStrict;
  }

  /// Returns the routine of a stored definition.
  ///
  /// @param types finds a type by the text that the definition has for it
  public static Routine of(String name, FunctionSource source, Function<String, Type<?>> types) {
    return new Routine(
        Signature.of(name, source, types),
        source.isSql(),
        source.body(),
        Volatility.valueOf(source.volatility().name()),
        source.isStrict(),
        source.traits());
  }

  /// Runs the body of DO.
  public static void run(String body, Execution execution) {
    var _ =
        new Routine(
                Signature.ofBlock(),
                false,
                body,
                Volatility.VOLATILE,
                false,
                FunctionSource.Traits.NONE)
            .call(List.of(), Optional.empty(), execution);
  }

  /// Makes the checks of CREATE FUNCTION: the syntax and the types of variables, and for a function
  /// in SQL also the names and the result.
  public void check(Execution execution) {
    execution.withSettings(
        traits.settings(),
        () -> {
          Program compiled = compile(execution.catalog(), execution);
          if (!signature.isPolymorphic()) {
            compiled.check().accept(execution);
          }
        });
  }

  /// Returns its row for the function table.
  public Overload overload() {
    if (traits.isProcedure()) {
      return ProcedureBody.overload(this, signature);
    }
    var names = new ArrayList<>(signature.parameters().stream().map(Field::name).toList());
    if (signature.outputs().size() == 1 && !signature.outputs().getFirst().name().isEmpty()) {
      names.add(signature.outputs().getFirst().name());
    }
    return new Overload(
        Overload.Kind.FUNCTION,
        signature.name(),
        signature.parameters().stream().<Type<?>>map(Field::type).toList(),
        signature.result(),
        volatility,
        isStrict,
        signature.modes().contains(FunctionSource.Mode.VARIADIC),
        List.copyOf(names),
        signature.defaults(),
        signature.returnsSet() ? new SetCall(this) : new ValueCall(this));
  }

  List<List<String>> calledNames() {
    List<Token> tokens = Lexer.tokens(body);
    var names = new ArrayList<List<String>>();
    for (int i = 0; i + 1 < tokens.size(); i++) {
      if (tokens.get(i).isName() && tokens.get(i + 1).is("(")) {
        String name = tokens.get(i).value();
        boolean isQualified = i >= 2 && tokens.get(i - 1).is(".");
        names.add(isQualified ? List.of(tokens.get(i - 2).value(), name) : List.of(name));
      }
    }
    return names;
  }

  /// The body of a row that calls a routine for one value.
  private record ValueCall(Routine routine) implements Body.General<Object>, Body.UserDefined {
    @Override
    public List<List<String>> calledNames() {
      return routine.calledNames();
    }

    @Override
    public @Nullable Object apply(Call call) {
      return routine.call(call).result;
    }
  }

  private record SetCall(Routine routine) implements Body.SetReturning<Object>, Body.UserDefined {
    @Override
    public List<List<String>> calledNames() {
      return routine.calledNames();
    }

    @Override
    public Iterator<? extends @Nullable Object> apply(Call call) {
      return routine.call(call).returnedSet();
    }
  }

  /// Returns the body of one trigger. It has its own plans, because they depend on the table.
  public Trigger.Body trigger(TriggerSite site) {
    var own = new Routine(signature, isSql, body, volatility, isStrict, traits);
    return (event, oldRow, newRow, context) ->
        site.row(
            own.call(
                    site.values(event, oldRow, newRow),
                    Optional.of(site.rowType()),
                    Execution.of(context))
                .result);
  }

  private Activation call(Call call) {
    return call(call, IntStream.range(0, call.count()).boxed().toList());
  }

  /// @param inputs the positions of the arguments that it takes
  Activation call(Call call, List<Integer> inputs) {
    if (signature.isTrigger()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "trigger functions can only be called as triggers");
    }
    return (signature.isPolymorphic() || call.isAsciiOnly() ? instance(call) : this)
        .call(
            inputs.stream().<@Nullable Object>map(call::value).toList(),
            Optional.empty(),
            Execution.of(call.context()));
  }

  private Routine instance(Call call) {
    List<Type<?>> types =
        signature.isPolymorphic()
            ? IntStream.range(0, call.count()).<Type<?>>mapToObj(call::type).toList()
            : List.of();
    if (types.contains(RecordType.RECORD) || types.contains(RecordType.RECORD.array())) {
      throw SqlError.unsupported(
          "an anonymous record as a polymorphic argument", "cast it to a composite type");
    }
    return instances.computeIfAbsent(
        new Inputs(types, call.isAsciiOnly()),
        _ ->
            new Routine(
                signature.isPolymorphic()
                    ? signature.resolved(types, call.resultType())
                    : signature,
                isSql,
                body,
                volatility,
                isStrict,
                traits,
                call.isAsciiOnly() ? Collation.C : Collation.DEFAULT));
  }

  /// @param rowType for a trigger, the type of its first two variables
  private Activation call(
      List<@Nullable Object> arguments, Optional<RecordType> rowType, Execution execution) {
    int depth = DEPTH.orElse(0);
    if (depth == DEPTH_MAX) {
      throw SqlState.STATEMENT_TOO_COMPLEX.error(
          "functions and triggers are nested more than %d levels deep: end the recursion",
          DEPTH_MAX);
    }
    execution.checkCanceled();
    traits.definer().ifPresent(definer -> requireUser(definer, execution));
    if (traits.settings().isEmpty()) {
      return run(arguments, rowType, execution, depth);
    }
    var finished = new ArrayList<Activation>(1);
    execution.withSettings(
        traits.settings(), () -> finished.add(run(arguments, rowType, execution, depth)));
    return finished.getFirst();
  }

  /// The servers know only the session's user, so no routine can have the rights of another.
  private void requireUser(String definer, Context context) {
    if (!SessionFacts.of(context).user().equals(definer)) {
      throw SqlError.unsupported(
          "running %s with the rights of its definer, %s,".formatted(signature, definer),
          "grant its callers what it needs, and alter it to SECURITY INVOKER");
    }
  }

  private Activation run(
      List<@Nullable Object> arguments,
      Optional<RecordType> rowType,
      Execution execution,
      int depth) {
    Program compiled = program;
    if (compiled == null || !compiled.isFor(execution.catalog())) {
      program = compiled = compile(execution.catalog(), execution);
    }
    var activation = new Activation(compiled, arguments, execution);
    rowType.ifPresent(type -> Arrays.fill(activation.types, 0, 2, type));
    Step step = compiled.body();
    Runnable work = () -> step.run(activation);
    try {
      ScopedValue.where(DEPTH, depth + 1)
          .where(IS_ATOMIC, IS_ATOMIC.orElse(execution.isInBlock()) || !mayEndTransactions())
          .run(rowType.isPresent() ? () -> TriggerDepth.deeper(work) : work);
    } catch (SqlError failed) {
      activation.discardSet();
      throw failed.leaving(
          isSql
              ? "SQL function \"" + signature.name() + "\""
              : "PL/pgSQL function " + signature + " line " + activation.line);
    }
    return activation;
  }

  private boolean mayEndTransactions() {
    return (traits.isProcedure() || signature.equals(Signature.ofBlock()))
        && !isSql
        && traits.definer().isEmpty()
        && traits.settings().isEmpty();
  }

  /// Whether the running routine is atomic, as PostgreSQL defines that.
  static boolean isAtomic() {
    return IS_ATOMIC.get();
  }

  private Program compile(Catalog catalog, Context context) {
    var unit =
        new Compilation(signature, volatility == Volatility.VOLATILE, collation, catalog, context);
    try {
      return isSql ? SqlFunction.compile(body, unit) : BlockParser.compile(body, unit);
    } catch (SqlError invalid) {
      throw invalid.leaving("compilation of function " + signature);
    }
  }
}
