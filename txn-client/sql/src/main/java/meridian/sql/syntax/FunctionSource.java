package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A function or a procedure as CREATE defines it. Its types are [FunctionTypes].
///
/// @param parameters the inputs and the outputs, in the order of their declaration
/// @param result a type, which is `record` for several outputs, or for a set, `SETOF type` or
///   `TABLE(name type, ...)`
/// @param isSql whether its language is SQL, rather than PL/pgSQL
/// @param isStrict whether a NULL argument gives NULL without a call
public record FunctionSource(
    List<Parameter> parameters,
    String result,
    boolean isSql,
    String body,
    Volatility volatility,
    boolean isStrict,
    Traits traits) {
  private static final String SETOF = "SETOF ";
  private static final String TABLE = "TABLE(";

  /// What only some routines have.
  ///
  /// @param definer the user who has declared it SECURITY DEFINER
  /// @param settings those that apply while it runs
  public record Traits(
      boolean isProcedure, Optional<String> definer, List<SettingClause> settings) {
    public static final Traits NONE = new Traits(false, Optional.empty(), List.of());
  }

  public FunctionSource(
      List<Parameter> parameters,
      String result,
      boolean isSql,
      String body,
      Volatility volatility,
      boolean isStrict) {
    this(parameters, result, isSql, body, volatility, isStrict, Traits.NONE);
  }

  public FunctionSource with(Traits other) {
    return new FunctionSource(parameters, result, isSql, body, volatility, isStrict, other);
  }

  public boolean isProcedure() {
    return traits.isProcedure;
  }

  /// The keyword for its kind.
  public String kind() {
    return isProcedure() ? "PROCEDURE" : "FUNCTION";
  }

  /// A parameter, whose name is empty if it has only a number.
  ///
  /// @param initial the expression after DEFAULT, which names none of the user's objects
  public record Parameter(String name, String type, Mode mode, Optional<String> initial) {
    public Parameter(String name, String type) {
      this(name, type, Mode.IN, Optional.empty());
    }

    public boolean isInput() {
      return mode != Mode.OUT;
    }

    public boolean isOutput() {
      return mode == Mode.OUT || mode == Mode.INOUT;
    }

    public boolean isPlain() {
      return mode == Mode.IN && initial.isEmpty();
    }

    public Parameter with(Optional<String> otherInitial) {
      return new Parameter(name, type, mode, otherInitial);
    }
  }

  /// How a parameter is passed. The names are stored.
  public enum Mode {
    IN,
    OUT,
    INOUT,
    VARIADIC
  }

  /// What a function may do. The names are stored.
  public enum Volatility {
    IMMUTABLE,
    STABLE,
    VOLATILE
  }

  /// The function that runs the body of DO.
  public static FunctionSource ofBlock(String body) {
    return new FunctionSource(
        List.of(), FunctionTypes.VOID, false, body, Volatility.VOLATILE, false);
  }

  /// Returns a copy with the types of its parameters and its result changed.
  public FunctionSource mapTypes(UnaryOperator<String> change) {
    return new FunctionSource(
        mapTypes(parameters, change),
        result.startsWith(TABLE)
            ? table(mapTypes(resultColumns(), change))
            : (returnsSet() ? SETOF : "") + change.apply(resultTypes().getFirst()),
        isSql,
        body,
        volatility,
        isStrict,
        traits);
  }

  /// Returns a copy with the names of its parameters changed.
  public FunctionSource mapNames(UnaryOperator<String> change) {
    return mapParameters(
        one -> new Parameter(change.apply(one.name), one.type, one.mode, one.initial));
  }

  public FunctionSource mapParameters(UnaryOperator<Parameter> change) {
    List<Parameter> changed = parameters.stream().map(change).toList();
    return new FunctionSource(changed, result, isSql, body, volatility, isStrict, traits);
  }

  private static List<Parameter> mapTypes(List<Parameter> all, UnaryOperator<String> change) {
    return all.stream()
        .map(one -> new Parameter(one.name, change.apply(one.type), one.mode, one.initial))
        .toList();
  }

  static String setOf(String type) {
    return SETOF + type;
  }

  static String table(List<Parameter> columns) {
    return columns.stream()
        .map(one -> Identifiers.quoteIdent(one.name) + " " + one.type)
        .collect(Collectors.joining(", ", TABLE, ")"));
  }

  public boolean returnsSet() {
    return result.startsWith(SETOF) || result.startsWith(TABLE);
  }

  /// The columns after RETURNS TABLE. Any other result has none.
  public List<Parameter> resultColumns() {
    if (!result.startsWith(TABLE)) {
      return List.of();
    }
    var in = new Tokens(Lexer.tokens(result));
    in.next();
    return new FunctionParser(in).columns();
  }

  /// The types of the [#resultColumns], or else the one type of the result or of its elements.
  public List<String> resultTypes() {
    return result.startsWith(TABLE)
        ? resultColumns().stream().map(Parameter::type).toList()
        : List.of(result.startsWith(SETOF) ? result.substring(SETOF.length()) : result);
  }

  public boolean hasResult() {
    return !result.equals(FunctionTypes.VOID);
  }

  public List<Parameter> inputs() {
    return parameters.stream().filter(Parameter::isInput).toList();
  }

  /// The output parameters, or the columns after RETURNS TABLE.
  public List<Parameter> outputs() {
    return declared().stream().filter(Parameter::isOutput).toList();
  }

  /// The parameters, and after them the columns of RETURNS TABLE.
  public List<Parameter> declared() {
    return Stream.concat(parameters.stream(), resultColumns().stream()).toList();
  }

  /// The types of the inputs, which identify the function among those of its name.
  public List<String> types() {
    return inputs().stream().map(Parameter::type).toList();
  }

  /// The types of all parameters and of the result.
  public List<String> allTypes() {
    return Stream.concat(parameters.stream().map(Parameter::type), resultTypes().stream()).toList();
  }

  public List<String> defaults() {
    return parameters.stream().flatMap(one -> one.initial.stream()).toList();
  }

  public boolean isVariadic() {
    return parameters.stream().anyMatch(one -> one.mode == Mode.VARIADIC);
  }

  public boolean isTrigger() {
    return result.equals(FunctionTypes.TRIGGER);
  }

  public boolean isVolatile() {
    return volatility == Volatility.VOLATILE;
  }

  /// The parameters as they are declared.
  public String arguments() {
    return parameters.stream()
        .map(
            one ->
                (one.mode == Mode.IN && !isProcedure() ? "" : one.mode + " ")
                    + (one.name.isEmpty() ? "" : Identifiers.quotedIfNeeded(one.name) + " ")
                    + one.type
                    + one.initial.map(value -> " DEFAULT " + value).orElse(""))
        .collect(Collectors.joining(", "));
  }

  /// Returns the statement that creates the function, in the layout of `pg_get_functiondef`.
  public String sql(String name) {
    String tag = isProcedure() ? "$procedure" : "$function";
    while ((body + "$").contains(tag + "$")) {
      tag += "x";
    }
    String words =
        (isVolatile() ? "" : " " + volatility)
            + (isStrict ? " STRICT" : "")
            + (traits.definer.isPresent() ? " SECURITY DEFINER" : "");
    String settings =
        traits.settings.stream().map(one -> " " + one.sql() + "\n").collect(Collectors.joining());
    return "CREATE OR REPLACE %s(%s)\n%s LANGUAGE %s\n%sAS %s$%s%6$s$"
        .formatted(
            kind() + " " + name,
            arguments(),
            isProcedure() ? "" : " RETURNS " + result + "\n",
            isSql ? "sql" : "plpgsql",
            (words.isEmpty() ? "" : words + "\n") + settings,
            tag,
            body);
  }
}
