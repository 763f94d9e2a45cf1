package meridian.sql.h2.function;

import static meridian.sql.h2.function.Functions.isNull;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.h2.message.DbException;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONByteArrayTarget;
import org.h2.util.json.JSONNull;
import org.h2.util.json.JSONNumber;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONString;
import org.h2.util.json.JSONValue;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueJson;
import org.jspecify.annotations.Nullable;

/// SQL functions and operators on JSON. Those that return JSON return its text as bytes.
public final class JsonFunctions {
  private JsonFunctions() {}

  /// Converts a value to JSON, as an assignment to a JSON column would.
  public static byte @Nullable [] json(Value value) {
    return isNull(value) ? null : ofText(value).convertTo(TypeInfo.TYPE_JSON).getBytes();
  }

  /// The operators `->` and `#>`.
  public static byte @Nullable [] get(Value json, Value key) {
    return member(json, key)
        .map(one -> one.toString().getBytes(StandardCharsets.UTF_8))
        .orElse(null);
  }

  /// The operators `->>` and `#>>`.
  public static @Nullable String text(Value json, Value key) {
    return member(json, key)
        .filter(one -> !(one instanceof JSONNull))
        .map(one -> one instanceof JSONString string ? string.getString() : one.toString())
        .orElse(null);
  }

  /// @param key a name, a position, or a path as an array of texts
  static Optional<JSONValue> member(Value json, Value key) {
    if (isNull(json, key)) {
      return Optional.empty();
    }
    Optional<JSONValue> found = Optional.of(parsed(json));
    if (!(key instanceof ValueArray path)) {
      return found.flatMap(whole -> child(whole, key, DataType.isNumericType(key.getValueType())));
    }
    for (Value step : path.getList()) {
      found =
          found
              .filter(whole -> !isNull(step))
              .flatMap(
                  whole ->
                      child(
                          whole,
                          step,
                          whole instanceof JSONArray && step.getString().matches("-?\\d{1,9}")));
    }
    return found;
  }

  private static Optional<JSONValue> child(JSONValue whole, Value key, boolean isPosition) {
    if (!isPosition) {
      return Optional.ofNullable(members(whole).get(key.getString()));
    }
    int index = key.getInt();
    return whole instanceof JSONArray array
        ? Optional.ofNullable(array.getElement(index < 0 ? array.length() + index : index))
        : Optional.empty();
  }

  /// The operator `||`: merges two objects, and joins anything else as arrays.
  public static byte @Nullable [] concat(Value left, Value right) {
    if (isNull(left, right)) {
      return null;
    }
    JSONValue first = parsed(left);
    JSONValue second = parsed(right);
    if (first instanceof JSONObject && second instanceof JSONObject) {
      Map<String, JSONValue> merged = members(first);
      merged.putAll(members(second));
      return JsonLibrary.value(JsonLibrary.object(merged)).getBytes();
    }
    return JsonLibrary.value(JsonLibrary.array(Stream.concat(elements(first), elements(second))))
        .getBytes();
  }

  /// The operator `=`, for which neither the order of members nor the scale of a number counts.
  public static @Nullable Boolean equal(Value left, Value right) {
    return isNull(left, right) ? null : Arrays.equals(key(left), key(right));
  }

  /// Returns the canonical text, which is the same for all equal JSON values.
  public static byte @Nullable [] key(Value json) {
    if (isNull(json)) {
      return null;
    }
    var key = new JSONByteArrayTarget();
    writeKey(parsed(ofText(json).convertTo(TypeInfo.TYPE_JSON)), key);
    return key.getResult();
  }

  private static void writeKey(JSONValue value, JSONByteArrayTarget key) {
    switch (value) {
      case JSONObject object -> {
        key.startObject();
        new TreeMap<>(members(object))
            .forEach(
                (name, member) -> {
                  key.member(name);
                  writeKey(member, key);
                });
        key.endObject();
      }
      case JSONArray array -> {
        key.startArray();
        elements(array).forEach(one -> writeKey(one, key));
        key.endArray();
      }
      case JSONNumber number -> {
        BigDecimal shortest = number.getBigDecimal().stripTrailingZeros();
        key.valueNumber(
            shortest.scale() < 0 && shortest.scale() > -20 ? shortest.setScale(0) : shortest);
      }
      default -> value.addTo(key);
    }
  }

  /// The operator `@>`.
  public static @Nullable Boolean contains(Value outer, Value inner) {
    if (isNull(outer, inner)) {
      return null;
    }
    JSONValue whole = parsed(outer);
    JSONValue part = parsed(inner);
    // Only a top-level array can be said to contain a bare scalar.
    boolean isScalar = !(part instanceof JSONArray || part instanceof JSONObject);
    return (whole instanceof JSONArray && isScalar)
        ? elements(whole).anyMatch(one -> includes(one, part))
        : includes(whole, part);
  }

  private static boolean includes(JSONValue whole, JSONValue part) {
    if (!whole.getClass().equals(part.getClass())) {
      return false;
    }
    Map<String, JSONValue> members = members(whole);
    return switch (part) {
      case JSONObject object ->
          members(object).entrySet().stream()
              .allMatch(
                  one ->
                      Optional.ofNullable(members.get(one.getKey()))
                          .filter(value -> includes(value, one.getValue()))
                          .isPresent());
      case JSONArray array ->
          elements(array).allMatch(one -> elements(whole).anyMatch(any -> includes(any, one)));
      case JSONNumber number ->
          number.getBigDecimal().compareTo(((JSONNumber) whole).getBigDecimal()) == 0;
      default -> whole.toString().equals(part.toString());
    };
  }

  public static @Nullable String typeOf(Value json) {
    if (isNull(json)) {
      return null;
    }
    return switch (parsed(json)) {
      case JSONObject any -> "object";
      case JSONArray any -> "array";
      case JSONString any -> "string";
      case JSONNumber any -> "number";
      case JSONNull any -> "null";
      default -> "boolean";
    };
  }

  public static @Nullable Integer arrayLength(Value json) {
    if (isNull(json)) {
      return null;
    }
    if (parsed(json) instanceof JSONArray array) {
      return array.length();
    }
    throw DbException.fromUser("22023", "a JSON " + typeOf(json) + " has no array length");
  }

  static JSONValue parsed(Value json) {
    if (json instanceof ValueArray) {
      throw DbException.fromUser("0A000", "this operator is supported for JSON, not for arrays");
    }
    return (json instanceof ValueJson parsed ? parsed : ValueJson.fromJson(json.getString()))
        .getDecomposition();
  }

  /// Returns the members of a JSON object by name. If a name is repeated, the last member wins.
  static Map<String, JSONValue> members(JSONValue value) {
    var members = new LinkedHashMap<String, JSONValue>();
    if (value instanceof JSONObject object) {
      Arrays.stream(object.getMembers()).forEach(one -> members.put(one.getKey(), one.getValue()));
    }
    return members;
  }

  static Stream<JSONValue> elements(JSONValue value) {
    return value instanceof JSONArray array ? Arrays.stream(array.getArray()) : Stream.of(value);
  }

  /// Parses a string as JSON. Invalid JSON that does not start like an object, array or string
  /// becomes a JSON string.
  public static Value ofText(Value value) {
    if (!DataType.isCharacterStringType(value.getValueType())) {
      return value;
    }
    String text = value.getString();
    try {
      return ValueJson.fromJson(text);
    } catch (DbException invalid) {
      if (text.isBlank() || "{[\"".indexOf(text.strip().charAt(0)) < 0) {
        return ValueJson.get(text);
      }
      throw invalid;
    }
  }
}
