package meridian.sql.engine.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import meridian.sql.engine.types.Ascii;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// A value of `json`: a valid text, whose blanks, key order and repeated keys are kept.
public record JsonText(String text) implements Json<JsonText> {
  public static JsonText parse(String text) {
    JsonText _ = JsonReader.read(text, JsonReader::verbatim);
    return new JsonText(text);
  }

  @Override
  public Kind kind() {
    int start = 0;
    while (text.charAt(start) <= ' ') {
      start++;
    }
    return switch (text.charAt(start)) {
      case '{' -> Kind.OBJECT;
      case '[' -> Kind.ARRAY;
      case '"' -> Kind.STRING;
      case 't', 'f' -> Kind.BOOLEAN;
      case 'n' -> Kind.NULL;
      default -> Kind.NUMBER;
    };
  }

  @Override
  public List<JsonText> elements() {
    return kind() == Kind.ARRAY
        ? JsonReader.read(text, in -> in.elements(JsonReader::verbatim))
        : List.of();
  }

  @Override
  public List<Member<JsonText>> members() {
    return kind() == Kind.OBJECT
        ? JsonReader.read(text, in -> in.members(JsonReader::verbatim))
        : List.of();
  }

  @Override
  public @Nullable JsonText get(String key) {
    return kind() == Kind.OBJECT ? follow(List.of(key)) : null;
  }

  /// PostgreSQL 15 counts a negative index back from the length of the first array at its depth,
  /// even if that array is not on the path. Where this gives another value, the path is refused.
  @Override
  public @Nullable JsonText find(List<String> path) {
    JsonText found = follow(path);
    if (path.stream().skip(1).anyMatch(step -> step.contains("-"))
        && !Objects.equals(found, follow(withoutNegativeIndexes(path)))) {
      throw SqlError.unsupported(
          "a negative index into one of several arrays of a json value", "cast the value to jsonb");
    }
    return found;
  }

  private List<String> withoutNegativeIndexes(List<String> path) {
    var steps = new ArrayList<String>();
    List<JsonText> level = List.of(this);
    for (String step : path) {
      long index = Json.index(step).orElse(0);
      steps.add(
          level.stream()
              .map(value -> value.elements().size() + index)
              .filter(position -> index < 0 && position >= 0)
              .findFirst()
              .map(String::valueOf)
              .orElse(step));
      level =
          level.stream()
              .flatMap(
                  value ->
                      Stream.concat(
                          value.elements().stream(), value.members().stream().map(Member::value)))
              .toList();
    }
    return steps;
  }

  /// Of repeated keys, the last one that has the rest of the path counts.
  private @Nullable JsonText follow(List<String> path) {
    if (path.isEmpty()) {
      return new JsonText(Ascii.strip(text));
    }
    List<String> rest = path.subList(1, path.size());
    for (Member<JsonText> member : members().reversed()) {
      JsonText found = member.key().equals(path.getFirst()) ? member.value().follow(rest) : null;
      if (found != null) {
        return found;
      }
    }
    OptionalInt index = kind() == Kind.ARRAY ? Json.index(path.getFirst()) : OptionalInt.empty();
    JsonText element = index.isPresent() ? get(index.getAsInt()) : null;
    return element == null ? null : element.follow(rest);
  }

  @Override
  public @Nullable String asText() {
    return switch (kind()) {
      case NULL -> null;
      case STRING -> JsonReader.read(text, JsonReader::string);
      default -> text;
    };
  }

  @Override
  public JsonText decodable() {
    if (text.contains("\\u")) {
      JsonText _ = withoutNulls();
    }
    return this;
  }

  /// Whether no object within this value repeats a key.
  public boolean hasUniqueKeys() {
    return JsonReader.read(text, JsonReader::hasUniqueKeys);
  }

  public JsonText withoutNulls() {
    return new JsonText(
        JsonReader.read(text, in -> in.withoutNulls(new StringBuilder())).toString());
  }

  @Override
  public String toString() {
    return text;
  }
}
