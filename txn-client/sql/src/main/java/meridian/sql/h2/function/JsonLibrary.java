package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.strict;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.syntax.Literals;
import meridian.sql.types.NumberRange;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONNull;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONString;
import org.h2.util.json.JSONValue;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueInterval;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;
import org.h2.value.ValueVarchar;

/// Functions that build, search and change JSON.
final class JsonLibrary {
  /// The order in which JSONB lists the keys of an object.
  static final Comparator<String> KEY_ORDER =
      Comparator.<String>comparingInt(key -> key.getBytes(StandardCharsets.UTF_8).length)
          .thenComparing(Comparator.naturalOrder());

  /// What happens at the end of a path.
  private enum Edit {
    REPLACE,
    SET,
    INSERT_BEFORE,
    INSERT_AFTER,
    DELETE
  }

  private JsonLibrary() {}

  static void register() {
    strict("to_json", in -> value(of(in, in.get(0), ((ValueRow) in.get(1)).getList())));
    strict(
        "json_text",
        in ->
            JsonFunctions.member(in.get(0), in.get(1))
                // Indexes store this text, so it must not depend on the session.
                .map(
                    member ->
                        member instanceof JSONObject || member instanceof JSONArray
                            ? Literals.jsonb(value(member).getString())
                            : text(in, member)));
    strict("json_exists_any", in -> texts(in.list(1)).anyMatch(keys(json(in))::contains));
    strict("json_exists_all", in -> texts(in.list(1)).allMatch(keys(json(in))::contains));
    strict(
        "json_delete",
        in -> value(without(container(in), texts(in.list(1)).collect(Collectors.toSet()))));
    strict(
        "json_delete_element",
        in ->
            value(
                edited(
                    require(json(in), JSONArray.class, "an array"),
                    in.list(1),
                    Edit.DELETE,
                    JSONNull.NULL)));
    strict(
        "json_delete_path",
        in ->
            isEmpty(in)
                ? in.get(0)
                : value(edited(container(in), in.list(1), Edit.DELETE, JSONNull.NULL)));
    strict("json_set", in -> edit(in, !in.has(3) || in.get(3).isTrue() ? Edit.SET : Edit.REPLACE));
    strict(
        "json_insert",
        in -> edit(in, in.has(3) && in.get(3).isTrue() ? Edit.INSERT_AFTER : Edit.INSERT_BEFORE));
    strict("json_strip_nulls", in -> value(withoutNulls(json(in))));
    strict(
        "json_enclose_scalar",
        in ->
            json(in) instanceof JSONObject || json(in) instanceof JSONArray
                ? in.get(0)
                : value(array(Stream.of(json(in)))));
    strict("json_output", in -> Literals.jsonb(in.text(0)));
    strict("json_pretty", in -> pretty(json(in), "\n"));
    strict(
        "json_merge",
        in -> {
          var merged = new LinkedHashMap<String, JSONValue>();
          JsonFunctions.elements(json(in))
              .forEach(one -> merged.putAll(JsonFunctions.members(one)));
          return value(object(merged));
        });
    strict(
        "json_scalar",
        in -> {
          if (!in.text(1).equals(JsonFunctions.typeOf(in.get(0)))) {
            throw Arguments.invalid(
                "cannot cast a JSON " + JsonFunctions.typeOf(in.get(0)) + " to a " + in.text(1));
          }
          NumberRange.check(in.text(0));
          return in.text(0);
        });
  }

  static JSONValue json(Arguments in) {
    return JsonFunctions.parsed(in.get(0));
  }

  static <T> T require(JSONValue json, Class<T> kind, String description) {
    if (!kind.isInstance(json)) {
      throw Arguments.invalid(
          "expected " + description + ", found a JSON " + JsonFunctions.typeOf(value(json)));
    }
    return kind.cast(json);
  }

  private static JSONValue container(Arguments in) {
    return json(in) instanceof JSONArray array
        ? array
        : require(json(in), JSONObject.class, "an object or an array");
  }

  static Value value(JSONValue json) {
    return ValueJson.fromJson(json);
  }

  static Value text(Arguments in, JSONValue json) {
    return json instanceof JSONNull
        ? ValueNull.INSTANCE
        : ValueVarchar.get(
            json instanceof JSONString string ? string.getString() : in.output(value(json)));
  }

  static JSONValue object(Map<String, JSONValue> members) {
    var out = new org.h2.util.json.JSONValueTarget();
    out.startObject();
    members.forEach(
        (name, member) -> {
          out.member(name);
          member.addTo(out);
        });
    out.endObject();
    return out.getResult();
  }

  static JSONValue array(Stream<JSONValue> elements) {
    var out = new org.h2.util.json.JSONValueTarget();
    out.startArray();
    elements.forEach(element -> element.addTo(out));
    out.endArray();
    return out.getResult();
  }

  /// @param names for each field of a row, its name and a row with the names within it
  private static JSONValue of(Arguments in, Value value, Value[] names) {
    if (value instanceof ValueArray array) {
      return array(Stream.of(array.getList()).map(element -> of(in, element, names)));
    }
    if (value instanceof ValueRow row) {
      var members = new LinkedHashMap<String, JSONValue>();
      for (int i = 0; i < row.getList().length; i++) {
        members.put(
            names[2 * i].getString(),
            of(in, row.getList()[i], ((ValueRow) names[2 * i + 1]).getList()));
      }
      return object(members);
    }
    return (switch (value.getValueType()) {
          case Value.NULL -> ValueJson.NULL;
          case Value.JSON -> (ValueJson) value;
          case Value.BOOLEAN -> ValueJson.get(value.isTrue());
          case Value.BINARY, Value.VARBINARY ->
              ValueJson.get("\\x" + HexFormat.of().formatHex(value.getBytesNoCopy()));
          case Value.TIMESTAMP -> ValueJson.get(value.getString().replace(' ', 'T'));
          case Value.TIMESTAMP_TZ ->
              ValueJson.get(
                  DateFunctions.local(in.session(), value)
                      .getString()
                      .replace(' ', 'T')
                      .replaceFirst("[+-]\\d\\d$", "$0:00"));
          default ->
              DataType.isNumericType(value.getValueType()) && Double.isFinite(value.getDouble())
                  ? ValueJson.fromJson(new BigDecimal(in.output(value)).toPlainString())
                  : ValueJson.get(
                      value instanceof ValueInterval
                          ? IntervalLibrary.interval(value).toString()
                          : value.getString());
        })
        .getDecomposition();
  }

  private static Stream<String> texts(List<Value> values) {
    return values.stream().map(Value::getString).filter(Objects::nonNull);
  }

  /// The keys of an object, or the strings of an array.
  private static Set<String> keys(JSONValue json) {
    return json instanceof JSONObject
        ? JsonFunctions.members(json).keySet()
        : JsonFunctions.elements(json)
            .filter(JSONString.class::isInstance)
            .map(one -> ((JSONString) one).getString())
            .collect(Collectors.toSet());
  }

  private static JSONValue without(JSONValue json, Set<String> keys) {
    if (json instanceof JSONArray) {
      return array(
          JsonFunctions.elements(json)
              .filter(
                  one -> !(one instanceof JSONString string && keys.contains(string.getString()))));
    }
    Map<String, JSONValue> members = JsonFunctions.members(json);
    members.keySet().removeAll(keys);
    return object(members);
  }

  private static JSONValue withoutNulls(JSONValue json) {
    if (json instanceof JSONArray) {
      return array(JsonFunctions.elements(json).map(JsonLibrary::withoutNulls));
    }
    Map<String, JSONValue> members = JsonFunctions.members(json);
    members.values().removeIf(JSONNull.class::isInstance);
    members.replaceAll((name, member) -> withoutNulls(member));
    return json instanceof JSONObject ? object(members) : json;
  }

  private static Value edit(Arguments in, Edit edit) {
    return edit == Edit.REPLACE && isEmpty(in)
        ? in.get(0)
        : value(edited(container(in), in.list(1), edit, JsonFunctions.parsed(in.get(2))));
  }

  /// PostgreSQL does not check a path if there is nothing to replace or delete.
  private static boolean isEmpty(Arguments in) {
    return Set.of("[]", "{}").contains(in.text(0));
  }

  private static JSONValue edited(JSONValue json, List<Value> path, Edit edit, JSONValue given) {
    if (path.isEmpty()) {
      return json;
    }
    if (Arguments.isNull(path.getFirst())) {
      throw Arguments.invalid("a JSON path must not contain NULL");
    }
    if (json instanceof JSONArray array) {
      return editedArray(array, path, edit, given);
    }
    Map<String, JSONValue> members = JsonFunctions.members(json);
    String key = path.getFirst().getString();
    if (path.size() > 1) {
      members.computeIfPresent(
          key, (name, member) -> edited(member, path.subList(1, path.size()), edit, given));
    } else if (edit == Edit.DELETE) {
      members.remove(key);
    } else if (edit == Edit.REPLACE) {
      members.replace(key, given);
    } else if (members.put(key, given) != null && edit != Edit.SET) {
      throw Arguments.invalid("cannot replace the existing key " + key + ": use jsonb_set");
    }
    return json instanceof JSONObject ? object(members) : json;
  }

  private static JSONValue editedArray(
      JSONArray array, List<Value> path, Edit edit, JSONValue given) {
    var elements = new ArrayList<>(List.of(array.getArray()));
    int index = path.getFirst().getInt() + (path.getFirst().getInt() < 0 ? elements.size() : 0);
    if (index < 0 || index >= elements.size()) {
      if (path.size() == 1 && edit != Edit.REPLACE && edit != Edit.DELETE) {
        elements.add(index < 0 ? 0 : elements.size(), given);
      }
    } else if (path.size() > 1) {
      elements.set(index, edited(elements.get(index), path.subList(1, path.size()), edit, given));
    } else {
      switch (edit) {
        case REPLACE, SET -> elements.set(index, given);
        case INSERT_BEFORE -> elements.add(index, given);
        case INSERT_AFTER -> elements.add(index + 1, given);
        case DELETE -> elements.remove(index);
      }
    }
    return array(elements.stream());
  }

  private static String pretty(JSONValue json, String newLine) {
    String inner = newLine + "    ";
    return switch (json) {
      case JSONArray array ->
          "["
              + TextLibrary.joined(
                  ",", JsonFunctions.elements(array).map(one -> inner + pretty(one, inner)))
              + newLine
              + "]";
      case JSONObject object ->
          "{"
              + TextLibrary.joined(
                  ",",
                  JsonFunctions.members(object).entrySet().stream()
                      .sorted(Map.Entry.comparingByKey(KEY_ORDER))
                      .map(
                          one ->
                              inner
                                  + ValueJson.get(one.getKey()).getString()
                                  + ": "
                                  + pretty(one.getValue(), inner)))
              + newLine
              + "}";
      default -> json.toString();
    };
  }
}
