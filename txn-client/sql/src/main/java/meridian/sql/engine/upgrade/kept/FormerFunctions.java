package meridian.sql.engine.upgrade.kept;

import static meridian.sql.engine.json.JsonType.JSON;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.json.Json;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Declares the functions with which upgraded definitions keep their results. Stored texts and
/// dumps call them by these names.
public final class FormerFunctions {
  private static final List<Overload> ALL =
      List.of(
          function("lower", TEXT, call -> call.get(0, TEXT).toLowerCase(Locale.ROOT), TEXT),
          function("upper", TEXT, call -> call.get(0, TEXT).toUpperCase(Locale.ROOT), TEXT),
          function("unistr", TEXT, call -> FormerStrings.unescaped(call.get(0, TEXT)), TEXT),
          function("left", TEXT, call -> call.get(0, TEXT).substring(0, units(call)), TEXT, INT4),
          function("right", TEXT, FormerFunctions::right, TEXT, INT4),
          function("text", TEXT, call -> call.get(0, FLOAT4).toString(), FLOAT4),
          function("text", TEXT, call -> call.get(0, FLOAT8).toString(), FLOAT8),
          function("text", TEXT, call -> text(call.get(0, NUMERIC)), NUMERIC),
          function("matches", BOOL, FormerPatterns::matches, TEXT, TEXT, TEXT),
          function("replace", TEXT, FormerPatterns::replace, TEXT, TEXT, TEXT, TEXT),
          function("like", BOOL, FormerPatterns::like, TEXT, TEXT, TEXT, BOOL),
          function("json", JSON, call -> new JsonText(JSONB.storedText(call.get(0, JSONB))), JSONB),
          function(
              "text",
              TEXT,
              call -> FormerJson.text(call.get(0, JSON), call.get(1, BOOL)),
              JSON,
              BOOL),
          function("member", TEXT, FormerFunctions::member, TEXT, JSON, BOOL),
          function("divide", NUMERIC, FormerFunctions::divide, NUMERIC, NUMERIC, INT4),
          function("quotient", NUMERIC, FormerFunctions::quotient, NUMERIC, NUMERIC, INT4),
          function("rounded_power", NUMERIC, FormerFunctions::power, NUMERIC, NUMERIC, NUMERIC),
          function(
              "power",
              FLOAT8,
              call -> Math.pow(call.get(0, FLOAT8), call.get(1, FLOAT8)),
              FLOAT8,
              FLOAT8));

  /// The functions with which a dump restores values that a literal would change.
  private static final List<Overload> READERS =
      Stream.concat(
              FormerTimes.TYPES.stream()
                  .flatMap(
                      type ->
                          readers(type, (text, context) -> FormerTimes.parse(text, type, context))),
              readers(JSONB.erased(), (text, _) -> JSONB.asStored(text)))
          .toList();

  private FormerFunctions() {}

  public static List<Overload> named(List<String> name) {
    if (name.getLast().equals("meridian_convention")) {
      throw SqlError.unsupported(
          "meridian_convention, with which a dump of release 0.5.0 asks for H2's result,",
          "delete that name from the dump, to accept PostgreSQL's result");
    }
    return Stream.concat(ALL.stream(), READERS.stream())
        .filter(one -> name.equals(List.of(one.name())))
        .toList();
  }

  /// Returns the functions that read one value of a type, and an array.
  private static Stream<Overload> readers(
      Type<Object> type, BiFunction<String, Context, Object> read) {
    Body.General<ArrayValue> each =
        call ->
            call.get(0, TEXT.array())
                .map(text -> text == null ? null : read.apply((String) text, call.context()));
    return Stream.of(
        function(type.name(), type, call -> read.apply(call.get(0, TEXT), call.context()), TEXT),
        function(type.name(), type.array(), each, TEXT.array()));
  }

  private static <R> Overload function(
      String name, Type<R> result, Body.General<R> body, Type<?>... parameters) {
    return new Overload(
        Overload.Kind.FUNCTION,
        "former_" + name,
        List.of(parameters),
        result,
        Overload.Volatility.IMMUTABLE,
        true,
        false,
        List.of(),
        List.of(),
        body);
  }

  /// Returns how many UTF-16 code units LEFT or RIGHT keeps.
  private static int units(Call call) {
    return Math.clamp(call.get(1, INT4), 0, call.get(0, TEXT).length());
  }

  private static String right(Call call) {
    String text = call.get(0, TEXT);
    return text.substring(text.length() - units(call));
  }

  private static String text(Number value) {
    return (value instanceof BigDecimal finite ? finite.stripTrailingZeros() : value).toString();
  }

  /// Takes PostgreSQL's result of `->>`, the member as it is stored, and whether to add spaces.
  private static String member(Call call) {
    JsonText member = call.get(1, JSON);
    return member.kind() == Json.Kind.STRING
        ? call.get(0, TEXT)
        : FormerJson.text(member, call.get(2, BOOL));
  }

  private static Number divide(Call call) {
    return FormerNumbers.divide(call.get(0, NUMERIC), call.get(1, NUMERIC), call.get(2, INT4));
  }

  private static Number quotient(Call call) {
    return FormerNumbers.quotient(call.get(0, NUMERIC), call.get(1, NUMERIC), call.get(2, INT4));
  }

  private static Number power(Call call) {
    return FormerNumbers.roundPower(
        call.get(0, NUMERIC), call.get(1, NUMERIC), call.get(2, NUMERIC));
  }
}
