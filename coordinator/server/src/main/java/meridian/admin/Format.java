package meridian.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// The encoding of an answer.
///
/// @param reader throws `IllegalArgumentException` for a malformed body
public record Format<A>(
    String contentType, Function<A, String> writer, Function<String, A> reader) {
  private static final String JSON = "application/json";
  public static final Format<String> TEXT =
      new Format<>("text/plain; charset=utf-8", text -> text, String::strip);

  /// Sent as it is. Its text form has one character for each byte.
  public static final Format<byte[]> BINARY =
      new Format<>(
          "application/octet-stream",
          bytes -> new String(bytes, StandardCharsets.ISO_8859_1),
          text -> text.getBytes(StandardCharsets.ISO_8859_1));

  static final Format<byte[]> BASE64 =
      new Format<>(
          "text/plain",
          Base64.getEncoder()::encodeToString,
          text -> Base64.getDecoder().decode(text.strip()));

  /// Prometheus 3 rejects a response that does not declare its format.
  static final Format<String> PROMETHEUS =
      new Format<>("text/plain; version=0.0.4", String::strip, text -> text);

  static final Format<SortedMap<String, String>> STRING_MAP =
      new Format<>(JSON, RecordJson::pretty, Format::strings);

  static <A> Format<A> json(Class<A> type) {
    return new Format<>(
        JSON,
        RecordJson::pretty,
        body -> RecordJson.read(type, RecordJson.parse(JsonObject.class, body)));
  }

  /// JSON on one line.
  public static <A> Format<A> compact(Class<A> type) {
    return new Format<>(JSON, answer -> RecordJson.write(answer).encode(), json(type).reader());
  }

  static <A> Format<List<A>> list(Class<A> type) {
    return new Format<>(
        JSON,
        RecordJson::pretty,
        body ->
            RecordJson.parse(JsonArray.class, body).stream()
                .map(each -> RecordJson.read(type, each))
                .toList());
  }

  private static SortedMap<String, String> strings(String body) {
    SortedMap<String, String> map = new TreeMap<>();
    RecordJson.parse(JsonObject.class, body)
        .forEach(entry -> map.put(entry.getKey(), String.valueOf(entry.getValue())));
    return map;
  }
}
