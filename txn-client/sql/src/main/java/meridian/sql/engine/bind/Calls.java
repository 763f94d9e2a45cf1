package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.MissingType;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Withdrawn;

/// Binds calls of functions.
record Calls(ScalarBinder scalars) {
  private static final int ARGUMENTS_MAX = 100;

  /// The bound arguments of a call.
  ///
  /// @param names those of the last arguments
  private record Arguments(List<Scalar> values, List<String> names, boolean hasVariadic) {
    List<Type<?>> types() {
      return Coercions.typesOf(values);
    }
  }

  Scalar bind(Expr.Call call) {
    try {
      return resolve(call);
    } catch (SqlError invalid) {
      // In DATEADD(DAY, ...), the unit is reported first, as an unknown column.
      throw invalid.state().matches("42883|42703")
          ? Withdrawn.function(call.name(), invalid)
          : invalid;
    }
  }

  private Scalar resolve(Expr.Call call) {
    Arguments arguments = arguments(call);
    if (LaterForms.hasJsonClauses(call)) {
      return new LaterForms(scalars).call(call, arguments.values()).orElseThrow();
    }

    List<String> name = Relation.concat(call.qualifier(), List.of(call.name()));
    List<Candidate> all = candidates(name, arguments, call.equals(scalars.binder().called));
    List<Candidate> candidates = Overloads.distinct(all);
    Optional<Candidate> exact = Overloads.exact(candidates, arguments.types());
    if (arguments.values().size() == 1
        && arguments.names().isEmpty()
        && call.clauses().equals(Expr.Clauses.NONE)) {
      Scalar only = arguments.values().getFirst();
      Optional<Scalar> other = exact.isPresent() ? Optional.empty() : asCast(name, only);
      if (other.isEmpty() && candidates.stream().noneMatch(one -> one.accepts(arguments.types()))) {
        other = Selections.field(only, call.name());
      }
      if (other.isPresent()) {
        return other.get();
      }
    }
    if (exact.isEmpty() && candidates.stream().noneMatch(one -> one.accepts(arguments.types()))) {
      return later(call, name, arguments);
    }

    Candidate chosen =
        exact.orElseGet(
            () -> Overloads.best(Kind.FUNCTION, call.name(), candidates, arguments.types()));
    Overloads.requireUnique(chosen, all, arguments.types());
    var _ = new CitextLookup(scalars.binder()).requireVisible(call.qualifier(), chosen);
    Optional<Scalar> cast = castFunction(chosen, arguments);
    cast.ifPresent(_ -> requireNoClauses(call));
    return cast.orElseGet(() -> complete(call, chosen, arguments));
  }

  /// Binds a call that would fail in PostgreSQL 15, as the later releases do.
  private Scalar later(Expr.Call call, List<String> name, Arguments arguments) {
    boolean mayBeBuiltIn = scalars.binder().mayBeBuiltIn(name);
    Optional<Scalar> form =
        mayBeBuiltIn && arguments.names().isEmpty() && !arguments.hasVariadic()
            ? new LaterForms(scalars).call(call, arguments.values())
            : Optional.empty();
    if (form.isPresent()) {
      return form.get();
    }

    List<Candidate> candidates =
        FunctionTable.namedLater(call.name()).stream()
            .filter(_ -> mayBeBuiltIn)
            .flatMap(
                row ->
                    Candidate.of(
                        row, arguments.values().size(), arguments.names(), arguments.hasVariadic())
                        .stream())
            .toList();
    return complete(
        call, Overloads.best(Kind.FUNCTION, call.name(), candidates, arguments.types()), arguments);
  }

  /// Binds `value.name` as `name(value)`, if there is such a function.
  Optional<Scalar> asAttribute(String name, Scalar value) {
    var arguments = new Arguments(List.of(value), List.of(), false);
    List<Candidate> candidates = Overloads.distinct(candidates(List.of(name), arguments, false));
    if (candidates.stream().noneMatch(one -> one.accepts(arguments.types()))) {
      return asCast(List.of(name), value);
    }
    Candidate chosen = Overloads.best(Kind.FUNCTION, name, candidates, arguments.types());
    return Optional.of(complete(new Expr.Call(0, name, List.of()), chosen, arguments));
  }

  private static void requireNoClauses(Expr.Call call) {
    if (isStar(call) || !call.clauses().equals(Expr.Clauses.NONE)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "%s is not an aggregate or window function", call.name());
    }
  }

  static boolean isStar(Expr.Call call) {
    return call.arguments().size() == 1
        && call.arguments().getFirst() instanceof Expr.Star star
        && star.table().isEmpty();
  }

  private Arguments arguments(Expr.Call call) {
    var values = new ArrayList<Scalar>();
    var names = new ArrayList<String>();
    boolean hasVariadic = false;
    for (Expr written : isStar(call) ? List.<Expr>of() : call.arguments()) {
      if (written instanceof Expr.JsonClauses) {
        continue;
      }

      Expr.Argument argument =
          written instanceof Expr.Argument marked
              ? marked
              : new Expr.Argument(written.at(), Optional.empty(), false, written);
      if (argument.name().map(names::contains).orElse(!names.isEmpty())) {
        throw SqlState.SYNTAX_ERROR.error("named arguments must come last, and each only once");
      }
      Scalar value = scalars.bind(argument.value());
      // JDBC's CallableStatement sends a parameter of type void for each output of a function.
      if (written instanceof Expr.Parameter
          && value.type().equals(VOID)
          && call.clauses().withinGroup().isEmpty()) {
        continue;
      }
      argument.name().ifPresent(names::add);
      hasVariadic |= argument.isVariadic();
      values.add(value);
    }
    call.clauses().withinGroup().forEach(order -> values.add(scalars.bind(order.key())));
    if (values.size() > ARGUMENTS_MAX) {
      throw SqlState.TOO_MANY_ARGUMENTS.error(
          "cannot pass more than %d arguments to a function", ARGUMENTS_MAX);
    }
    return new Arguments(values, names, hasVariadic);
  }

  /// @param hasOutputs whether the outputs of a procedure have arguments too, as in CALL
  private List<Candidate> candidates(List<String> name, Arguments arguments, boolean hasOutputs) {
    Binder binder = scalars.binder();
    List<String> qualifier = name.subList(0, name.size() - 1);
    List<Overload> ofExtension =
        new CitextLookup(binder).rows(qualifier, name.getLast(), arguments.types());
    List<Overload> builtIn =
        // The function of uuid-ossp is in whichever schema the extension was created in.
        name.getLast().equals("uuid_generate_v4")
                || (ofExtension.isEmpty() ? binder.mayBeBuiltIn(name) : qualifier.isEmpty())
            ? FunctionTable.namedInPostgres(name.getLast())
            : List.of();
    // A catalog also implements the built-in functions that need its names, such as `lastval`.
    Map<Boolean, List<Overload>> byUser =
        binder.catalog.functions(name).stream()
            .collect(Collectors.partitioningBy(row -> row.body() instanceof Body.UserDefined));
    return Stream.of(byUser.get(false), builtIn, ofExtension, byUser.get(true))
        .flatMap(List::stream)
        .filter(row -> row.kind() == Kind.FUNCTION)
        .map(row -> hasOutputs ? row : withoutOutputs(row))
        .flatMap(
            row ->
                Candidate.of(
                    row, arguments.values().size(), arguments.names(), arguments.hasVariadic())
                    .stream())
        .toList();
  }

  private static Overload withoutOutputs(Overload row) {
    return row.body() instanceof Body.Procedure procedure
        ? new Overload(
            row.kind(),
            row.name(),
            procedure.inputs().stream().<Type<?>>map(row.parameters()::get).toList(),
            row.result(),
            row.volatility(),
            row.isStrict(),
            row.isVariadic(),
            procedure.inputs().stream().map(row.parameterNames()::get).toList(),
            row.defaults(),
            row.body())
        : row;
  }

  /// Binds `type(value)` as a cast, if that needs no function.
  private Optional<Scalar> asCast(List<String> name, Scalar value) {
    Type<?> source = value.type().base();
    return PostgresCatalog.type(name.getLast())
        .or(() -> userType(name))
        .filter(type -> !(type instanceof RecordType) && !(type instanceof PseudoType))
        .filter(type -> source.equals(UNKNOWN) || needsNoFunction(source, type.base()))
        .map(
            type ->
                type instanceof MissingType missing
                    ? refuse(missing)
                    : scalars
                        .coercions()
                        .cast(
                            value,
                            type,
                            type.equals(value.type()) ? value.modifier() : NO_MODIFIER));
  }

  /// PostgreSQL does not look for such a name in the temporary schema.
  private Optional<Type<?>> userType(List<String> name) {
    Catalog catalog = scalars.binder().catalog;
    Optional<Type<?>> type = catalog.type(name);
    if (name.size() == 1
        && type.filter(one -> !(one instanceof RecordType)).isPresent()
        && type.equals(catalog.type(List.of("pg_temp", name.getFirst())))) {
      throw SqlError.unsupported(
          "calling the temporary type " + name.getFirst() + " like a function", "use CAST");
    }
    return type;
  }

  private static Scalar refuse(MissingType type) {
    throw type.refusal();
  }

  private static boolean needsNoFunction(Type<?> source, Type<?> target) {
    boolean isViaText =
        (target.category() == Category.STRING && !(source instanceof RecordType))
            || source.category() == Category.STRING;
    return source.equals(target)
        || Casts.row(source, target).map(row -> row.body() instanceof Body.Same).orElse(isViaText);
  }

  /// PostgreSQL has a function such as `int4(numeric)` for each cast, which is one row here.
  private Optional<Scalar> castFunction(Candidate chosen, Arguments arguments) {
    if (!(chosen.function().body() instanceof Body.Missing) || arguments.values().size() != 1) {
      return Optional.empty();
    }
    Type<?> source = chosen.parameters().getFirst();
    return Types.named(chosen.function().name())
        .flatMap(target -> Casts.row(source, target))
        .filter(row -> !(row.body() instanceof Body.Missing))
        .map(
            row ->
                new Scalar.Call(
                    row,
                    row.result(),
                    scalars.coercions().implicit(arguments.values().getFirst(), source)));
  }

  private Scalar.Call apply(Candidate chosen, Arguments arguments) {
    Scalar.Call call = scalars.inlined(withDefaults(chosen, arguments.values()));
    Overload function = call.function();
    if (!arguments.hasVariadic()
        || !function.isVariadic()
        || !function.parameters().getLast().equals(ANY)) {
      return call;
    }
    if (!(call.arguments().getLast().type().base() instanceof ArrayType)) {
      throw SqlState.DATATYPE_MISMATCH.error("VARIADIC argument must be an array");
    }
    return new Scalar.Call(Forms.spreading(function), call.arguments(), call.type(), NO_MODIFIER);
  }

  private Scalar.Call withDefaults(Candidate chosen, List<Scalar> given) {
    if (chosen.function().body() instanceof Body.Missing) {
      return chosen.apply(given, scalars.coercions());
    }
    var values = new ArrayList<>(given);
    Candidate complete = chosen;
    for (int position : chosen.omitted()) {
      Scalar value = scalars.detached(chosen.defaultAt(position), List.of());
      Type<?> type = chosen.function().parameters().get(position);
      values.add(
          Polymorphism.isPolymorphic(type)
              ? value
              : scalars.coercions().assign(value, type, NO_MODIFIER, "argument of DEFAULT"));
      complete = complete.with(position);
    }
    return complete.apply(values, scalars.coercions());
  }

  /// Checks and binds the clauses after the arguments.
  private Scalar complete(Expr.Call written, Candidate chosen, Arguments arguments) {
    Scalar.Call call = apply(chosen, arguments);
    Collations.requireAgreement(arguments.values());
    Body body = call.function().body();
    if (written.equals(scalars.binder().called) && !(body instanceof Body.Procedure)) {
      return call; // CALL reports this.
    }
    if (body instanceof Body.Aggregate || body instanceof Body.Window) {
      return new Aggregates(scalars).bind(written, call, arguments.values());
    }
    requireNoClauses(written);
    if (body instanceof Body.Procedure && !written.equals(scalars.binder().called)) {
      throw SqlState.WRONG_OBJECT_TYPE
          .error("%s is a procedure", written.name())
          .with(SqlError.Part.HINT, "To call a procedure, use CALL.");
    }
    Clause clause = scalars.scope().clause();
    if (body instanceof Body.SetReturning && !clause.allowsSets()) {
      throw SqlError.unsupported("a set-returning function in " + clause, "move it to FROM");
    }
    return call;
  }
}
