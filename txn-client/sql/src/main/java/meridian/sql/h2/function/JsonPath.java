package meridian.sql.h2.function;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.syntax.SqlError;
import org.h2.util.json.JSONArray;
import org.h2.util.json.JSONValue;

/// Evaluates the accessors of SQL/JSON paths in lax mode: a member accessor looks into the elements
/// of an array, and a subscript takes any other value for an array of one.
final class JsonPath {
  private static final Pattern STEP =
      Pattern.compile(
          "\\G(?:\\.\\s*+(?:(?<key>[\\p{L}_][\\p{L}\\d_]*+|\\*)|\"(?<quoted>[^\"\\\\]*+)\")"
              + "|\\[\\s*+(?<index>0|[1-9]\\d{0,8}|last|\\*)\\s*+])\\s*+");

  private JsonPath() {}

  static List<JSONValue> items(JSONValue root, String path) {
    String steps = path.replaceFirst("^\\s*+(lax\\s++)?\\$\\s*+", "");
    List<JSONValue> items = List.of(root);
    int end = 0;
    for (Matcher step = STEP.matcher(steps); step.find(); end = step.end()) {
      items = items.stream().flatMap(item -> select(item, step)).toList();
    }
    if (steps.equals(path) || end < steps.length()) {
      throw SqlError.unsupported(
          "the JSON path " + path, "use only $, .key, .\"key\", .*, [0], [last] and [*]");
    }
    return items;
  }

  private static Stream<JSONValue> select(JSONValue item, Matcher step) {
    List<JSONValue> all =
        item instanceof JSONArray array ? List.of(array.getArray()) : List.of(item);
    String index = step.group("index");
    if (index == null) {
      String key = step.group(step.group("key") == null ? "quoted" : "key");
      return all.stream()
          .flatMap(one -> JsonFunctions.members(one).entrySet().stream())
          .filter(member -> "*".equals(step.group("key")) || member.getKey().equals(key))
          .map(member -> member.getValue());
    }
    return switch (index) {
      case "*" -> all.stream();
      case "last" -> all.reversed().stream().limit(1);
      default -> all.stream().skip(Integer.parseInt(index)).limit(1);
    };
  }
}
