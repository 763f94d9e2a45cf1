package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.util.Map;
import java.util.StringJoiner;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONBoolean;
import org.h2.util.json.JSONNumber;
import org.h2.util.json.JSONObject;
import org.h2.util.json.JSONString;
import org.h2.util.json.JSONStringTarget;
import org.h2.util.json.JSONValue;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Implements the sort order of PostgreSQL's `jsonb`. H2 compares JSON as text, so that 10 would
/// precede 9.
public final class JsonOrder {

  private JsonOrder() {}

  /// Returns a binary key that sorts in the JSONB order of the value.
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

  /// Returns the text of the value that has a sort key.
  public static String textOf(byte[] sortKey) {
    return sortKey.length == 0 ? "[]" : read(new TupleReader(sortKey));
  }

  private static String read(TupleReader key) {
    int rank = (int) key.integer();
    return switch (rank) {
      case 1 -> quoted(key.text());
      case 2 -> readNumber(key).toPlainString();
      case 3 -> String.valueOf(key.bool());
      case 4, 5 -> {
        var all = rank == 4 ? new StringJoiner(", ", "[", "]") : new StringJoiner(", ", "{", "}");
        for (long left = key.integer(); left > 0; left--) {
          all.add((rank == 4 ? "" : quoted(key.text()) + ": ") + read(key));
        }
        yield all.toString();
      }
      default -> "null";
    };
  }

  private static String quoted(String text) {
    return JSONStringTarget.encodeString(new StringBuilder(), text, false).toString();
  }

  private static BigDecimal readNumber(TupleReader key) {
    long sign = key.integer();
    long exponent = sign * key.integer();
    var digits = new StringBuilder(sign < 0 ? "-0." : "0.");
    for (long digit = key.integer(); digit != 0; digit = key.integer()) {
      digits.append((char) (sign * digit));
    }
    if (sign == 0) {
      key.integer(); // the digit of zero has looked like the end
    }
    return new BigDecimal(digits + "E" + exponent);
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
            .sorted(Map.Entry.comparingByKey(JsonLibrary.KEY_ORDER))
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
