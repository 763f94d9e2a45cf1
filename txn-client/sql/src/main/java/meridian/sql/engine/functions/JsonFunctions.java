package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.json.JsonType.JSON;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.sql.engine.json.FromJson;
import meridian.sql.engine.json.Json;
import meridian.sql.engine.json.Json.Kind;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The operators and functions that read `json` and `jsonb` alike.
final class JsonFunctions {
  private JsonFunctions() {}

  static void declare(Rows rows) {
    declare(rows, JSON);
    declare(rows, JSONB);
    rows.cast(ASSIGNMENT_CAST, JSON).returns(JSONB, json -> Jsonb.parse(json.text()));
    rows.cast(ASSIGNMENT_CAST, JSONB).returns(JSON, json -> new JsonText(json.toString()));
    rows.function("json_strip_nulls", JSON).returns(JSON, JsonText::withoutNulls);
    rows.function("json_populate_record", ANYELEMENT, JSON, BOOL)
        .computes(ANYELEMENT, call -> populate(call, JSON))
        .acceptsNulls()
        .stable()
        .named("base", "from_json", "use_json_as_text")
        .defaults("false");
    rows.function("json_populate_recordset", ANYELEMENT, JSON, BOOL)
        .returnsSet(ANYELEMENT, call -> populateAll(call, JSON, 1))
        .acceptsNulls()
        .stable()
        .named("base", "from_json", "use_json_as_text")
        .defaults("false");
    rows.function("jsonb_populate_record", ANYELEMENT, JSONB)
        .computes(ANYELEMENT, call -> populate(call, JSONB))
        .acceptsNulls()
        .stable();
    rows.function("jsonb_populate_recordset", ANYELEMENT, JSONB)
        .returnsSet(ANYELEMENT, call -> populateAll(call, JSONB, 1))
        .acceptsNulls()
        .stable();
  }

  private static <J extends Json<J>> void declare(Rows rows, Type<J> type) {
    String prefix = type.name() + "_";
    rows.operator("->", type, TEXT).returns(type, (json, key) -> json.decodable().get(key));
    rows.operator("->", type, INT4).returns(type, (json, index) -> json.decodable().get(index));
    rows.operator("->>", type, TEXT).returns(TEXT, (json, key) -> text(json.decodable().get(key)));
    rows.operator("->>", type, INT4)
        .returns(TEXT, (json, index) -> text(json.decodable().get(index)));
    rows.operator("#>", type, TEXT.array()).returns(type, JsonFunctions::find);
    rows.operator("#>>", type, TEXT.array()).returns(TEXT, (json, path) -> text(find(json, path)));
    rows.function(prefix + "extract_path", type, TEXT.array())
        .returns(type, JsonFunctions::find)
        .variadic()
        .named("from_json", "path_elems");
    rows.function(prefix + "extract_path_text", type, TEXT.array())
        .returns(TEXT, (json, path) -> text(find(json, path)))
        .variadic()
        .named("from_json", "path_elems");
    rows.function(prefix + "typeof", type).returns(TEXT, json -> json.kind().toString());
    rows.function(prefix + "array_length", type)
        .returns(INT4, json -> expect(Kind.ARRAY, json).elements().size());

    rows.function(prefix + "object_keys", type)
        .returnsSet(TEXT, call -> members(call, type).map(Json.Member::key).iterator());
    rows.function(prefix + "array_elements", type)
        .returnsSet(type, call -> expect(Kind.ARRAY, call.get(0, type)).elements().iterator())
        .named("from_json", "value");
    rows.function(prefix + "array_elements_text", type)
        .returnsSet(
            TEXT,
            call ->
                decoded(Kind.ARRAY, call.get(0, type)).elements().stream()
                    .map(Json::asText)
                    .iterator())
        .named("from_json", "value");
    declareEach(rows, prefix + "each", type, type, json -> json);
    declareEach(rows, prefix + "each_text", type, TEXT, Json::asText);

    rows.function(prefix + "to_record", type)
        .computes(RECORD, call -> record(call, call.get(0, type), null))
        .stable();
    rows.function(prefix + "to_recordset", type)
        .returnsSet(RECORD, call -> populateAll(call, type, 0))
        .acceptsNulls()
        .stable();
  }

  private static <J extends Json<J>, V> void declareEach(
      Rows rows, String name, Type<J> type, Type<V> valueType, Body.Unary<J, V> value) {
    List<Field> fields = List.of(new Field("key", TEXT), new Field("value", valueType));
    rows.function(name, type)
        .returnsSet(
            RecordType.of(fields),
            call ->
                members(call, type)
                    .map(
                        member ->
                            new RecordValue(
                                fields, Arrays.asList(member.key(), value.apply(member.value()))))
                    .iterator())
        .named("from_json");
  }

  private static <J extends Json<J>> Stream<Json.Member<J>> members(Call call, Type<J> type) {
    return decoded(Kind.OBJECT, call.get(0, type)).members().stream();
  }

  private static <J extends Json<J>> @Nullable J find(J json, ArrayValue path) {
    List<String> steps = texts(path);
    return steps.size() < path.size() ? null : json.decodable().find(steps);
  }

  /// Returns the elements of a `text[]` that are not NULL.
  static List<String> texts(ArrayValue array) {
    return array.elements().stream().filter(Objects::nonNull).map(String.class::cast).toList();
  }

  private static @Nullable String text(@Nullable Json<?> json) {
    return json == null ? null : json.asText();
  }

  /// Checks the kind and the strings of a value, in the order in which a parser meets them.
  private static <J extends Json<J>> J decoded(Kind kind, J json) {
    return expect(kind, json.kind().isScalar() ? json.decodable() : json).decodable();
  }

  private static <J extends Json<J>> J expect(Kind kind, J json) {
    if (json.kind() != kind) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "expected a JSON %s, not a JSON %s", kind, json.kind());
    }
    return json;
  }

  private static <J extends Json<J>> @Nullable Object populate(Call call, Type<J> type) {
    RecordValue base = base(call);
    return call.isNull(1) ? base : record(call, call.get(1, type), base);
  }

  private static <J extends Json<J>> Iterator<RecordValue> populateAll(
      Call call, Type<J> type, int index) {
    RecordValue base = base(call);
    List<J> objects =
        call.isNull(index) ? List.of() : decoded(Kind.ARRAY, call.get(index, type)).elements();
    return objects.stream().map(object -> record(call, object, base)).iterator();
  }

  /// Returns the record that supplies defaults, and refuses a result whose fields are unknown.
  private static @Nullable RecordValue base(Call call) {
    RecordValue base = call.value(0) instanceof RecordValue record ? record : null;
    List<Field> _ = FromJson.fields(call.resultType(), base);
    return base;
  }

  private static <J extends Json<J>> RecordValue record(
      Call call, J object, @Nullable RecordValue base) {
    List<Field> fields = FromJson.fields(call.resultType(), base);
    return FromJson.record(decoded(Kind.OBJECT, object), fields, base, call.context());
  }
}
