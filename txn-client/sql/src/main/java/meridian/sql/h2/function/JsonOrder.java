package meridian.sql.h2.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Map;
import meridian.sql.codec.TupleWriter;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONBoolean;
import org.h2.util.json.JSONNumber;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONString;
import org.h2.util.json.JSONValue;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Implements the sort order of PostgreSQL's `jsonb`. H2 compares JSON as text, so that 10 would
/// precede 9.
public final class JsonOrder {
  private static final Comparator<String> NAMES =
      Comparator.<String>comparingInt(name -> name.getBytes(UTF_8).length)
          .thenComparing(Comparator.naturalOrder());

  private JsonOrder() {}

  /// Returns a binary key that sorts in the `jsonb` order of the value.
  public static byte @Nullable [] sortKey(Value json) {
    if (json.getValueType() == Value.NULL) {
      return null;
    }
    JSONValue value =
        JsonFunctions.parsed(JsonFunctions.ofText(json).convertTo(TypeInfo.TYPE_JSON));
    var key = new TupleWriter();
    // At the top level, an empty array precedes all other values.
    if (!(value instanceof JSONArray array && array.length() == 0)) {
      write(value, key);
    }
    return key.toBytes();
  }

  /// Writes the rank of the value's type, and then the value.
  private static void write(JSONValue value, TupleWriter key) {
    switch (value) {
      case JSONString string -> key.integer(1).text(string.getString());
      case JSONNumber number -> write(number.getBigDecimal().stripTrailingZeros(), key.integer(2));
      case JSONBoolean truth -> key.integer(3).bool(truth.getBoolean());
      case JSONArray array -> {
        key.integer(4).integer(array.length());
        for (JSONValue element : array.getArray()) {
          write(element, key);
        }
      }
      case JSONObject object -> {
        Map<String, JSONValue> members = JsonFunctions.members(object);
        key.integer(5).integer(members.size());
        members.entrySet().stream()
            .sorted(Map.Entry.comparingByKey(NAMES))
            .forEachOrdered(member -> write(member.getValue(), key.text(member.getKey())));
      }
      default -> key.integer(0);
    }
  }

  /// Writes a number's sign, exponent and digits. For a negative number, the exponent and digits
  /// are negated to reverse their order.
  private static void write(BigDecimal number, TupleWriter key) {
    long sign = number.signum();
    key.integer(sign).integer(sign * ((long) number.precision() - number.scale()));
    number.unscaledValue().abs().toString().chars().forEach(digit -> key.integer(sign * digit));
    key.integer(0);
  }
}
