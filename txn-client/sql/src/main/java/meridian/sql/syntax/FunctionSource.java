package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A function as CREATE FUNCTION defines it. Its types are [FunctionTypes].
///
/// @param isSql whether its language is SQL, rather than PL/pgSQL
public record FunctionSource(
    List<Parameter> parameters, String result, boolean isSql, String body, Options options) {
  /// A parameter.
  ///
  /// @param name empty if it has only a number
  /// @param initial the text of its default
  public record Parameter(String name, String type, Optional<String> initial) {}

  /// What a function may do. The names are stored.
  public enum Volatility {
    IMMUTABLE,
    STABLE,
    VOLATILE
  }

  /// The properties that ALTER FUNCTION can change.
  ///
  /// @param isStrict whether a NULL argument gives NULL without a call
  /// @param searchPath replaces the caller's during a call
  public record Options(
      Volatility volatility, boolean isStrict, Optional<List<String>> searchPath) {
    static final Options DEFAULT = new Options(Volatility.VOLATILE, false, Optional.empty());
  }

  public FunctionSource with(Options other) {
    return new FunctionSource(parameters, result, isSql, body, other);
  }

  public List<String> types() {
    return parameters.stream().map(Parameter::type).toList();
  }

  public boolean isTrigger() {
    return result.equals(FunctionTypes.TRIGGER);
  }

  public boolean isVolatile() {
    return options.volatility == Volatility.VOLATILE;
  }

  /// The parameters as they are declared.
  ///
  /// @param type prints a type
  public String arguments(boolean withDefaults, UnaryOperator<String> type) {
    return parameters.stream()
        .map(
            one ->
                (one.name.isEmpty() ? "" : Identifiers.quotedIfNeeded(one.name) + " ")
                    + type.apply(one.type)
                    + one.initial.filter(any -> withDefaults).map(" DEFAULT "::concat).orElse(""))
        .collect(Collectors.joining(", "));
  }

  /// Returns the statement that creates the function, in the layout of `pg_get_functiondef`.
  public String sql(String name) {
    String tag = "$function";
    while ((body + "$").contains(tag + "$")) {
      tag += "x";
    }
    String words =
        (isVolatile() ? "" : " " + options.volatility) + (options.isStrict ? " STRICT" : "");
    return "CREATE OR REPLACE FUNCTION %s(%s)\n RETURNS %s\n LANGUAGE %s\n%s%sAS %s$%s%7$s$"
        .formatted(
            name,
            arguments(true, type -> type),
            result,
            isSql ? "sql" : "plpgsql",
            words.isEmpty() ? "" : words + "\n",
            options
                .searchPath
                .map(path -> path.stream().map(Token::literal).collect(Collectors.joining(", ")))
                .map(path -> " SET search_path TO " + path + "\n")
                .orElse(""),
            tag,
            body);
  }
}
