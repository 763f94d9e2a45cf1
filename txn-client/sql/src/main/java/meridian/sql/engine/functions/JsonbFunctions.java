package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.JsonFunctions.texts;
import static meridian.sql.engine.functions.Overload.Kind.EXPLICIT_CAST;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.json.Json;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.json.JsonbEdit;
import meridian.sql.engine.json.JsonbOrder;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The operators, functions and casts that only `jsonb` has.
final class JsonbFunctions {
  private JsonbFunctions() {}

  static void declare(Rows rows) {
    ArrayType path = TEXT.array();
    rows.comparisons(JSONB);
    rows.operator("@>", JSONB, JSONB).computes(BOOL, call -> contains(call, 0, 1));
    rows.operator("<@", JSONB, JSONB).computes(BOOL, call -> contains(call, 1, 0));
    Body.Binary<Jsonb, ArrayValue, Boolean> hasAny =
        (json, keys) -> texts(keys).stream().anyMatch(json::has);
    Body.Binary<Jsonb, ArrayValue, Boolean> hasAll =
        (json, keys) -> texts(keys).stream().allMatch(json::has);
    rows.operator("?", JSONB, TEXT).returns(BOOL, Jsonb::has);
    rows.operator("?|", JSONB, path).returns(BOOL, hasAny);
    rows.operator("?&", JSONB, path).returns(BOOL, hasAll);
    // Applications call these where a driver or a query language lacks the operators.
    rows.function("jsonb_exists", JSONB, TEXT).returns(BOOL, Jsonb::has);
    rows.function("jsonb_exists_any", JSONB, path).returns(BOOL, hasAny);
    rows.function("jsonb_exists_all", JSONB, path).returns(BOOL, hasAll);

    rows.function("jsonb_contains", JSONB, JSONB).computes(BOOL, call -> contains(call, 0, 1));
    rows.function("jsonb_contained", JSONB, JSONB).computes(BOOL, call -> contains(call, 1, 0));

    Body.Binary<Jsonb, String, Jsonb> withoutKey =
        (json, key) -> JsonbEdit.without(json, List.of(key));
    Body.Binary<Jsonb, ArrayValue, Jsonb> withoutKeys =
        (json, keys) -> JsonbEdit.without(json, texts(flat(keys)));
    Body.Binary<Jsonb, Integer, Jsonb> withoutIndex = JsonbEdit::without;
    Body.General<Jsonb> withoutPath = call -> edit(call, JsonbEdit.DELETE, Jsonb.NULL);
    rows.operator("||", JSONB, JSONB).returns(JSONB, JsonbEdit::concat);
    rows.operator("-", JSONB, TEXT).returns(JSONB, withoutKey);
    rows.operator("-", JSONB, path).returns(JSONB, withoutKeys);
    rows.operator("-", JSONB, INT4).returns(JSONB, withoutIndex);
    rows.operator("#-", JSONB, path).computes(JSONB, withoutPath);
    rows.function("jsonb_concat", JSONB, JSONB).returns(JSONB, JsonbEdit::concat);
    rows.function("jsonb_delete", JSONB, TEXT).returns(JSONB, withoutKey);
    rows.function("jsonb_delete", JSONB, INT4).returns(JSONB, withoutIndex);
    rows.function("jsonb_delete_path", JSONB, path).computes(JSONB, withoutPath);
    rows.function("jsonb_set", JSONB, path, JSONB, BOOL)
        .computes(JSONB, call -> set(call, call.get(2, JSONB)))
        .named("jsonb_in", "path", "replacement", "create_if_missing")
        .defaults("true");
    rows.function("jsonb_set_lax", JSONB, path, JSONB, BOOL, TEXT)
        .computes(JSONB, JsonbFunctions::setLax)
        .acceptsNulls()
        .named("jsonb_in", "path", "replacement", "create_if_missing", "null_value_treatment")
        .defaults("true", "use_json_null");
    rows.function("jsonb_insert", JSONB, path, JSONB, BOOL)
        .computes(
            JSONB,
            call ->
                edit(
                    call,
                    call.get(3, BOOL) ? JsonbEdit.INSERT_AFTER : JsonbEdit.INSERT_BEFORE,
                    call.get(2, JSONB)))
        .named("jsonb_in", "path", "replacement", "insert_after")
        .defaults("false");
    rows.function("jsonb_strip_nulls", JSONB).returns(JSONB, JsonbEdit::withoutNulls);
    rows.function("jsonb_pretty", JSONB).returns(TEXT, Jsonb::pretty);

    rows.cast(EXPLICIT_CAST, JSONB)
        .returns(BOOL, json -> expect(json, Json.Kind.BOOLEAN, BOOL).equals(Jsonb.TRUE));
    rows.cast(EXPLICIT_CAST, JSONB).returns(NUMERIC, json -> number(json, NUMERIC));
    IntegerType.ALL.forEach(type -> declareCast(rows, type));
    declareCast(rows, FLOAT4);
    declareCast(rows, FLOAT8);
  }

  private static <T extends Number> void declareCast(Rows rows, IntegerType<T> type) {
    rows.cast(EXPLICIT_CAST, JSONB)
        .returns(
            type,
            json ->
                IntegerFunctions.narrow(
                    type, number(json, type).setScale(0, RoundingMode.HALF_UP).toBigInteger()));
  }

  private static <T extends Number> void declareCast(Rows rows, FloatType<T> type) {
    rows.cast(EXPLICIT_CAST, JSONB)
        .computes(
            type, call -> type.parse(number(call.get(0, JSONB), type).toString(), call.context()));
  }

  private static boolean contains(Call call, int outer, int inner) {
    return JsonbOrder.contains(call.get(outer, JSONB), call.get(inner, JSONB), call.context());
  }

  private static BigDecimal number(Jsonb json, Type<?> target) {
    return ((Jsonb.Decimal) expect(json, Json.Kind.NUMBER, target)).number;
  }

  private static Jsonb expect(Jsonb json, Json.Kind kind, Type<?> target) {
    if (json.kind() != kind) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "cannot cast jsonb %s to type %s", json.kind(), target);
    }
    return json;
  }

  private static Jsonb set(Call call, Jsonb value) {
    return edit(call, call.get(3, BOOL) ? JsonbEdit.REPLACE_OR_ADD : JsonbEdit.REPLACE, value);
  }

  private static @Nullable Jsonb setLax(Call call) {
    if (call.isNull(0) || call.isNull(1) || call.isNull(3)) {
      return null;
    }
    if (!call.isNull(2) && !call.isNull(4)) {
      return set(call, call.get(2, JSONB));
    }
    return switch (call.isNull(4) ? "" : call.get(4, TEXT)) {
      case "use_json_null" -> set(call, Jsonb.NULL);
      case "delete_key" -> edit(call, JsonbEdit.DELETE, Jsonb.NULL);
      case "return_target" -> call.get(0, JSONB);
      case "raise_exception" ->
          throw SqlState.NULL_VALUE_NOT_ALLOWED.error("JSON value must not be null");
      default ->
          throw SqlState.INVALID_PARAMETER_VALUE.error(
              "null_value_treatment must be delete_key, return_target, use_json_null or raise_exception");
    };
  }

  private static Jsonb edit(Call call, JsonbEdit edit, Jsonb value) {
    var path = new ArrayList<@Nullable String>();
    flat(call.get(1, TEXT.array())).elements().forEach(step -> path.add((String) step));
    return edit.apply(call.get(0, JSONB), path, value);
  }

  private static ArrayValue flat(ArrayValue array) {
    if (array.dimensions().size() > 1) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("wrong number of array subscripts");
    }
    return array;
  }
}
