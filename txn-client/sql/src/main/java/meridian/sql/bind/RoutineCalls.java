package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.sql.lower.Field;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Kind;
import meridian.sql.types.Signatures;
import meridian.sql.types.Type;

/// Binds the calls of users' functions, and the variables in the statements of their bodies.
record RoutineCalls(Binder binder) {
  private static final String RECORD = "meridian_record";
  private static final int MISMATCH = 10_000;

  /// The cost of passing an untyped literal as another type than text. All conversions cost more.
  private static final int UNTYPED = 1;

  private static final int CONVERSION = 100;

  /// Binds a name that a variable has.
  Typed variable(Expr.Name name, Optional<Field> column, Scope scope) {
    Expr.Variable variable = name.variable().orElseThrow();
    if (column.isEmpty()) {
      return binder.expressions.bind(variable.value(), scope);
    }
    if (!variable.prefersColumns()) {
      throw new SqlError(
          "42702", "column reference \"" + String.join(".", name.parts()) + "\" is ambiguous");
    }
    return column.get().value();
  }

  /// Replaces each `record.*` in a list of values by the record's fields.
  static List<Expr> expanded(List<Expr> values) {
    if (values.stream().noneMatch(Expr.Member.class::isInstance)) {
      return values;
    }
    var all = new ArrayList<Expr>();
    for (Expr value : values) {
      if (value instanceof Expr.Member(var at, Expr.Call call, String name)
          && name.equals("*")
          && call.name().equals(RECORD)) {
        all.addAll(everyOther(call.arguments(), 1));
      } else {
        all.add(value);
      }
    }
    return all;
  }

  private static <T> List<T> everyOther(List<T> all, int first) {
    return IntStream.range(0, all.size() / 2).mapToObj(i -> all.get(2 * i + first)).toList();
  }

  /// Binds a call of a user's function, or else of a built-in one.
  Typed call(Expr.Call call, List<Typed> arguments, Supplier<Typed> builtIn) {
    return switch (call.name()) {
      case RECORD ->
          Typed.row(
              everyOther(arguments, 0).stream().map(name -> name.literal().orElse("")).toList(),
              everyOther(arguments, 1));
      case "meridian_from_zero" ->
          arguments.stream()
              .findFirst()
              .filter(array -> array.type().isArray())
              .map(array -> array.as(array.type().as(Kind.VECTOR)))
              .orElseGet(builtIn);
      case "pg_trigger_depth" ->
          Typed.of(Type.INT4, "MERIDIAN_ROUTINE('pg_trigger_depth')")
              .cast(Type.INT4)
              .marked(Sql.Trait.STABLE);
      // A dump has this form.
      case "meridian_routine" ->
          arguments.stream()
              .findFirst()
              .flatMap(Typed::literal)
              .flatMap(binder.environment.names()::function)
              .filter(one -> one.source().parameters().size() == arguments.size() - 1)
              .map(one -> lowered(one, arguments.subList(1, arguments.size())))
              .orElseThrow(() -> Operators.undefined(call.name(), arguments));
      default -> resolved(call, arguments, builtIn);
    };
  }

  private Typed resolved(Expr.Call call, List<Typed> arguments, Supplier<Typed> builtIn) {
    boolean isQualified = !call.qualifier().isEmpty();
    var name = new ArrayList<>(call.qualifier());
    name.add(call.name());
    var byCost = new TreeMap<Integer, List<StoredNames.Function>>();
    for (StoredNames.Function function : binder.environment.names().functions(name)) {
      byCost
          .computeIfAbsent(cost(function.source(), arguments), any -> new ArrayList<>())
          .add(function);
    }
    if (byCost.isEmpty()) {
      return builtIn.get();
    }
    int cost = byCost.firstKey();
    // As if `pg_catalog` came first in the search path, but H2's own functions hide no exact match.
    boolean prefersBuiltIn =
        cost >= MISMATCH
            || (!isQualified
                && (cost >= CONVERSION
                    || Signatures.resolve(call.name(), arguments.stream().map(Typed::type).toList())
                        .isPresent()));
    if (prefersBuiltIn) {
      try {
        return builtIn.get();
      } catch (SqlError other) {
        if (cost >= MISMATCH) {
          throw Operators.undefined(call.name(), arguments);
        }
      }
    }
    List<StoredNames.Function> best = byCost.firstEntry().getValue();
    if (best.size() > 1) {
      throw new SqlError("42725", "function " + call.name() + " is not unique: cast the arguments");
    }
    return lowered(best.getFirst(), arguments);
  }

  private int cost(FunctionSource function, List<Typed> arguments) {
    List<FunctionSource.Parameter> parameters = function.parameters();
    if (arguments.size() != parameters.size()) {
      return MISMATCH;
    }
    int sum = 0;
    for (int i = 0; i < arguments.size(); i++) {
      Type wanted = binder.casts.resolve(typeName(parameters.get(i).type()));
      // A client has no exact control over the type of a parameter's value.
      sum += cost(arguments.get(i).type(), wanted, arguments.get(i).parameter().isPresent());
    }
    return sum;
  }

  private static int cost(Type given, Type wanted, boolean isLoose) {
    Kind from = given.kind();
    Kind to = wanted.kind();
    if (from == Kind.UNKNOWN) {
      return to.isText() ? 0 : UNTYPED;
    }
    if (given.isArray() && wanted.isArray()) {
      int cost = cost(given.element(), wanted.element(), isLoose);
      return isLoose ? Math.min(cost, 2 * CONVERSION) : cost;
    }
    if ((from == to && given.enumName().equals(wanted.enumName()))
        || (from.isText() && to.isText())) {
      return 0;
    }
    if ((from.isNumber() && to.isNumber()) || (from.hasDate() && to.hasDate())) {
      return from.compareTo(to) < 0
          ? CONVERSION + (to == Kind.FLOAT8 ? 0 : to.compareTo(from))
          : isLoose ? 2 * CONVERSION : MISMATCH;
    }
    return from == Kind.CIDR && to == Kind.INET ? CONVERSION : MISMATCH;
  }

  private static TypeName typeName(String type) {
    return TypeName.of(FunctionTypes.passedAs(type));
  }

  private Typed lowered(StoredNames.Function function, List<Typed> arguments) {
    FunctionSource source = function.source();
    checkPlace(function);
    var values = new ArrayList<>(List.of(Typed.string(function.signature())));
    for (int i = 0; i < arguments.size(); i++) {
      values.add(binder.casts.written(arguments.get(i), typeName(source.types().get(i)), false));
    }
    binder.changesRows |= function.mayWrite() && binder.isIn(Place.STATEMENT);
    binder.readsAfterWriting |= !source.isVolatile();
    binder.callsVolatileFunction |= source.isVolatile();
    Type type = binder.casts.resolve(typeName(source.result()));
    Typed call = Typed.of(type, "MERIDIAN_ROUTINE(#)", values);
    call = type.isMixedInterval() ? binder.library("interval", type, call) : call.cast(type);
    return source.isVolatile() ? SessionCalls.sequenceValue(call) : call.marked(Sql.Trait.STABLE);
  }

  private void checkPlace(StoredNames.Function function) {
    String name = "function " + function.signature();
    if (function.source().isTrigger()) {
      throw new SqlError("0A000", "trigger functions can only be called as triggers");
    }
    if (binder.environment.isSystemCatalog()) {
      throw SqlError.unsupported(
          name + " in a query of the system catalogs", "call it in a loop of DO");
    }
    if (binder.isGenerating || binder.definesDomain) {
      throw SqlError.unsupported(name + " in a generated column or a domain", "use a trigger");
    }
    if (function.mayWrite() && binder.isIn(Place.VIEW)) {
      throw SqlError.unsupported(name + " in a view", "it may change rows, so call it in a query");
    }
  }
}
