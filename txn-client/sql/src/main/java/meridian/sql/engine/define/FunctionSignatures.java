package meridian.sql.engine.define;

import static meridian.sql.syntax.FunctionTypes.RECORD;
import static meridian.sql.syntax.FunctionTypes.TRIGGER;
import static meridian.sql.syntax.FunctionTypes.VOID;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionSource.Parameter;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;

/// Checks the parameters and the result of a new function, whose types have their stored texts.
record FunctionSignatures(Draft draft) {
  private static final String MANUAL = "see docs/sql/triggers.md";
  private static final List<String> ONLY_RESULTS = List.of(TRIGGER, VOID, RECORD);

  /// Returns the source with its defaults in their stored form.
  FunctionSource checked(FunctionSource source) {
    checkParameters(source);
    checkNames(source.inputs());
    checkNames(source.outputs());
    if (!source.isSql()) { // The variables of PL/pgSQL have one namespace.
      checkNames(source.declared());
    }
    checkResult(source);
    checkPolymorphism(source);
    return source.mapParameters(one -> one.with(one.initial().map(sql -> initial(one, sql))));
  }

  private static void checkParameters(FunctionSource source) {
    boolean hasDefault = false;
    boolean hasVariadic = false;
    for (Parameter one : source.declared()) {
      if (ONLY_RESULTS.contains(one.type())) {
        throw SqlError.unsupported("a parameter of type " + one.type(), MANUAL);
      }
      if (!one.isInput()) {
        require(one.initial().isEmpty(), "only input parameters can have default values");
        require(
            !source.isProcedure() || (!hasDefault && !hasVariadic),
            "procedure OUT parameters cannot follow one with a default value, or a VARIADIC one");
        continue;
      }
      require(!hasVariadic, "VARIADIC parameter must be the last input parameter");
      require(
          !hasDefault || one.initial().isPresent(),
          "input parameters after one with a default value must also have defaults");
      hasDefault = one.initial().isPresent();
      hasVariadic = one.mode() == FunctionSource.Mode.VARIADIC;
      require(
          !hasVariadic || one.type().matches("(?s).*\\[]|any(compatible)?array"),
          "VARIADIC parameter must be an array");
    }
  }

  private static void checkNames(List<Parameter> parameters) {
    var names = new HashSet<String>();
    for (Parameter one : parameters) {
      require(
          one.name().isEmpty() || names.add(one.name()),
          "parameter name \"" + one.name() + "\" used more than once");
    }
  }

  private static void checkResult(FunctionSource source) {
    List<Parameter> outputs = source.parameters().stream().filter(Parameter::isOutput).toList();
    String result = source.resultTypes().getFirst();
    if (!outputs.isEmpty()) {
      if (!source.resultColumns().isEmpty()) {
        throw SqlState.SYNTAX_ERROR.error(
            "OUT and INOUT arguments aren't allowed in TABLE functions");
      }
      String implied = outputs.size() == 1 ? outputs.getFirst().type() : RECORD;
      require(
          result.equals(implied),
          "function result type must be " + implied + " because of OUT parameters");
    } else if (result.equals(RECORD)) {
      throw SqlError.unsupported("the result record", "name its fields with OUT or RETURNS TABLE");
    } else if (source.returnsSet() && ONLY_RESULTS.contains(result)) {
      throw SqlError.unsupported("the result " + source.result(), "return a set of values");
    }
    require(
        !source.isTrigger() || (!source.isSql() && source.parameters().isEmpty()),
        "a trigger function must be in plpgsql, and cannot have declared arguments");
  }

  private static void checkPolymorphism(FunctionSource source) {
    if (source.isProcedure()
        && !source.outputs().isEmpty()
        && source.allTypes().stream().anyMatch(FunctionSignatures::isPolymorphic)) {
      throw SqlError.unsupported("a polymorphic procedure with outputs", MANUAL);
    }
    Stream<String> results =
        Stream.concat(
            source.outputs().stream().map(Parameter::type), source.resultTypes().stream());
    for (String result : results.filter(FunctionSignatures::isPolymorphic).toList()) {
      require(
          source.types().stream()
              .filter(FunctionSignatures::isPolymorphic)
              .anyMatch(input -> input.contains("compatible") == result.contains("compatible")),
          "cannot determine result data type: a result of type " + result + " needs such an input");
      if (source.outputs().size() > 1) {
        throw SqlError.unsupported("a polymorphic type among several outputs", MANUAL);
      }
    }
  }

  private static boolean isPolymorphic(String type) {
    return type.startsWith("any") && FunctionTypes.isBuiltIn(type);
  }

  /// A default records no dependencies, so a literal of a user's type is stored without that type.
  private String initial(Parameter parameter, String sql) {
    Type<?> type = draft.catalog().typeOfText(parameter.type());
    Optional<Field> target =
        Optional.of(new Field("argument of DEFAULT", type))
            .filter(_ -> !isPolymorphic(parameter.type()));
    String stored = draft.normalizer().expression(sql, List.of(), target).stored();
    if (StoredTexts.objects(stored).isEmpty()) {
      return draft.catalog().printer().expression(stored);
    }
    Expr written = StatementParser.expression(sql);
    Expr value =
        written instanceof Expr.Cast cast && draft.binder().type(cast.type()).type().equals(type)
            ? cast.operand()
            : written;
    if (value instanceof Expr.Literal literal) {
      return literal.token().sql();
    }
    throw SqlError.unsupported(
        "a parameter's default that names a function, a sequence or a type of the user",
        "make the default NULL, and compute the value in the body");
  }

  static void checkReplacement(FunctionSource old, FunctionSource source) {
    if (old.isProcedure() != source.isProcedure()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("cannot change routine kind");
    }
    require(
        old.result().equals(source.result()) && columns(old).equals(columns(source)),
        "cannot change return type of existing function");
    for (int i = 0; i < source.inputs().size(); i++) {
      String name = old.inputs().get(i).name();
      require(
          name.isEmpty() || name.equals(source.inputs().get(i).name()),
          "cannot change name of input parameter \"" + name + '"');
    }
    require(
        source.defaults().size() >= old.defaults().size(),
        "cannot remove parameter defaults from existing function");
  }

  private static List<Parameter> columns(FunctionSource source) {
    return source.outputs().size() < 2
        ? List.of()
        : source.outputs().stream().map(one -> new Parameter(one.name(), one.type())).toList();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw SqlState.INVALID_FUNCTION_DEFINITION.error("%s", message);
    }
  }
}
