package meridian.sql.syntax;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A function as CREATE FUNCTION defines it. Its types are [FunctionTypes].
///
/// @param result a type, or for a set, `SETOF type` or `TABLE(name type, ...)`
/// @param isSql whether its language is SQL, rather than PL/pgSQL
/// @param isStrict whether a NULL argument gives NULL without a call
public record FunctionSource(
    List<Parameter> parameters,
    String result,
    boolean isSql,
    String body,
    Volatility volatility,
    boolean isStrict) {
  private static final String SETOF = "SETOF ";
  private static final String TABLE = "TABLE(";

  /// A parameter, whose name is empty if it has only a number.
  public record Parameter(String name, String type) {}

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

  /// The function that tests the WHEN condition of a trigger.
  public static FunctionSource ofCondition(String text) {
    return new FunctionSource(
        List.of(), "boolean", true, "SELECT " + text, Volatility.STABLE, false);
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
        isStrict);
  }

  /// Returns a copy with the names of its parameters changed.
  public FunctionSource mapNames(UnaryOperator<String> change) {
    List<Parameter> renamed =
        parameters.stream().map(one -> new Parameter(change.apply(one.name), one.type)).toList();
    return new FunctionSource(renamed, result, isSql, body, volatility, isStrict);
  }

  private static List<Parameter> mapTypes(List<Parameter> all, UnaryOperator<String> change) {
    return all.stream().map(one -> new Parameter(one.name, change.apply(one.type))).toList();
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

  public List<String> types() {
    return parameters.stream().map(Parameter::type).toList();
  }

  public boolean isTrigger() {
    return result.equals(FunctionTypes.TRIGGER);
  }

  public boolean isVolatile() {
    return volatility == Volatility.VOLATILE;
  }

  /// The parameters as they are declared.
  ///
  /// @param type prints a type
  public String arguments(UnaryOperator<String> type) {
    return parameters.stream()
        .map(
            one ->
                (one.name.isEmpty() ? "" : Identifiers.quotedIfNeeded(one.name) + " ")
                    + type.apply(one.type))
        .collect(Collectors.joining(", "));
  }

  /// Returns the statement that creates the function, in the layout of `pg_get_functiondef`.
  public String sql(String name) {
    String tag = "$function";
    while ((body + "$").contains(tag + "$")) {
      tag += "x";
    }
    String words = (isVolatile() ? "" : " " + volatility) + (isStrict ? " STRICT" : "");
    return "CREATE OR REPLACE FUNCTION %s(%s)\n RETURNS %s\n LANGUAGE %s\n%sAS %s$%s%6$s$"
        .formatted(
            name,
            arguments(type -> type),
            result,
            isSql ? "sql" : "plpgsql",
            words.isEmpty() ? "" : words + "\n",
            tag,
            body);
  }
}
