package meridian.sql.engine.schema;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// Functions with H2's results where those are not PostgreSQL's. The checks, generated columns and
/// indexes of formats 1 to 4 call them, to keep their meaning.
final class FormerFunctions {
  private static final List<Overload> ALL =
      List.of(
          text("former_lower", TEXT, value -> value.toLowerCase(Locale.ROOT)),
          text("former_upper", TEXT, value -> value.toUpperCase(Locale.ROOT)),
          text(FormerStrings.FUNCTION, TEXT, FormerStrings::unescaped),
          text("former_text", FLOAT4, Object::toString),
          text("former_text", FLOAT8, Object::toString),
          text(
              "former_text",
              NUMERIC,
              value ->
                  (value instanceof BigDecimal finite ? finite.stripTrailingZeros() : value)
                      .toString()),
          function(
              "former_matches",
              List.of(TEXT, TEXT, TEXT),
              BOOL,
              (Body.General<?>) FormerFunctions::matches));

  private FormerFunctions() {}

  static List<Overload> named(List<String> name) {
    return ALL.stream().filter(one -> name.equals(List.of(one.name()))).toList();
  }

  private static <T> Overload text(String name, Type<T> parameter, Body.Unary<T, String> body) {
    return function(name, List.of(parameter), TEXT, body);
  }

  private static Overload function(
      String name, List<Type<?>> parameters, Type<?> result, Body body) {
    return new Overload(
        Overload.Kind.FUNCTION,
        name,
        parameters,
        result,
        Overload.Volatility.IMMUTABLE,
        true,
        false,
        List.of(),
        List.of(),
        body);
  }

  /// Searches a text for a regular expression in Java's syntax, with the flags `i`, `c`, `n` and
  /// `m`.
  private static boolean matches(Call call) {
    Pattern pattern =
        call.memoized(
            List.of(call.get(1, TEXT), call.get(2, TEXT)),
            key -> compile(key.getFirst(), key.getLast()));
    return pattern.matcher(new Cancelable(call.get(0, TEXT), call.context())).find();
  }

  private static Pattern compile(String pattern, String flags) {
    try {
      return Pattern.compile(
          pattern,
          Pattern.UNICODE_CASE
              | (flags.lastIndexOf('i') > flags.lastIndexOf('c') ? Pattern.CASE_INSENSITIVE : 0)
              | (flags.contains("n") ? Pattern.DOTALL : 0)
              | (flags.contains("m") ? Pattern.MULTILINE : 0));
    } catch (PatternSyntaxException invalid) {
      throw SqlState.INVALID_REGULAR_EXPRESSION.error(
          "invalid regular expression: %s", invalid.getDescription());
    }
  }

  /// Java's matcher can take exponential time, during which it only reads characters.
  private record Cancelable(String text, Context context) implements CharSequence {
    @Override
    public char charAt(int index) {
      context.checkCanceled();
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
