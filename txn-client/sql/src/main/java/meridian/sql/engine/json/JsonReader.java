package meridian.sql.engine.json;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/// Reads the tokens of one JSON text. Each method starts at the first token of a value, and stops
/// at its last token.
final class JsonReader {
  /// The most arrays and objects within each other. Recursion over a value is therefore safe.
  static final int DEPTH_MAX = 1000;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final String STRING_START =
      "\"(?:[^\"\\\\\\x00-\\x1f]|\\\\[\"\\\\/bfnrt]|\\\\u(?!0000)\\p{XDigit}{4})*+";

  /// Matches valid tokens, and then a string up to the escape of the character zero.
  private static final Pattern UP_TO_ZERO =
      Pattern.compile(
          "(?:[ \\t\\n\\r\\[\\]{}:,]|%1$s\"|(?:true|false|null|%2$s)(?![\\w.]))*+(%1$s)\\\\u0000"
              .formatted(STRING_START, "-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][-+]?\\d+)?"));

  private final String text;
  private final JsonParser parser;

  private JsonReader(String text, JsonParser parser) {
    this.text = text;
    this.parser = parser;
  }

  /// PostgreSQL decodes a string before it sees that the string is misplaced or unfinished.
  static Jsonb parse(String text) {
    return read(
        text,
        JsonReader::tree,
        offset -> {
          Matcher zero = UP_TO_ZERO.matcher(text);
          return zero.lookingAt() && zero.start(1) <= offset
              ? untranslatable()
              : unexpected(offset);
        });
  }

  /// Applies `reading` to the value that `text` must consist of.
  static <T> T read(String text, Function<JsonReader, T> reading) {
    return read(text, reading, JsonReader::unexpected);
  }

  private static <T> T read(
      String text, Function<JsonReader, T> reading, IntFunction<SqlError> malformedAt) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text.toCharArray())) {
      if (parser.nextToken() == null) {
        throw invalid("the text is empty");
      }
      T result = reading.apply(new JsonReader(text, parser));
      if (parser.nextToken() != null) {
        throw malformedAt.apply((int) parser.currentTokenLocation().getCharOffset());
      }
      return result;
    } catch (StreamConstraintsException _) {
      throw tooDeep();
    } catch (JacksonException malformed) {
      throw malformedAt.apply((int) malformed.getLocation().getCharOffset());
    }
  }

  static SqlError tooDeep() {
    return SqlState.STATEMENT_TOO_COMPLEX.error(
        "a JSON value cannot be nested more than %d levels deep", DEPTH_MAX);
  }

  private static SqlError untranslatable() {
    return SqlState.UNTRANSLATABLE_CHARACTER.error(
        "unsupported Unicode escape sequence: \\u0000 cannot be converted to text");
  }

  private static SqlError unexpected(int offset) {
    return invalid("unexpected text near character " + (offset + 1));
  }

  private static SqlError invalid(String reason) {
    return SqlState.INVALID_TEXT_REPRESENTATION.error(
        "invalid input syntax for type json: %s", reason);
  }

  Jsonb tree() {
    return switch (parser.currentToken()) {
      case START_OBJECT -> Jsonb.object(members(JsonReader::tree));
      case START_ARRAY -> Jsonb.array(elements(JsonReader::tree));
      case VALUE_STRING -> new Jsonb.Text(string());
      case VALUE_TRUE -> Jsonb.TRUE;
      case VALUE_FALSE -> Jsonb.FALSE;
      case VALUE_NULL -> Jsonb.NULL;
      default -> Jsonb.number(parser.getString());
    };
  }

  /// Returns the value as it is written.
  JsonText verbatim() {
    int start = (int) parser.currentTokenLocation().getCharOffset();
    int end;
    if (parser.currentToken().isStructStart()) {
      end = (int) parser.skipChildren().currentTokenLocation().getCharOffset() + 1;
    } else if (parser.currentToken() == JsonToken.VALUE_STRING) {
      parser.finishToken();
      end = (int) parser.currentLocation().getCharOffset();
    } else {
      end = start + parser.getStringLength();
    }
    return new JsonText(text.substring(start, end));
  }

  <T> List<T> elements(Function<JsonReader, T> element) {
    var elements = new ArrayList<T>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(element.apply(this));
    }
    return elements;
  }

  <T> List<Json.Member<T>> members(Function<JsonReader, T> value) {
    var members = new ArrayList<Json.Member<T>>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String key = string();
      parser.nextToken();
      members.add(new Json.Member<>(key, value.apply(this)));
    }
    return members;
  }

  boolean hasUniqueKeys() {
    return switch (parser.currentToken()) {
      case START_ARRAY -> !elements(JsonReader::hasUniqueKeys).contains(false);
      case START_OBJECT -> {
        var keys = new HashSet<String>();
        yield members(JsonReader::hasUniqueKeys).stream()
            .allMatch(member -> member.value() && keys.add(member.key()));
      }
      case VALUE_STRING -> {
        var _ = string(); // PostgreSQL decodes every string for this test.
        yield true;
      }
      default -> true;
    };
  }

  /// Appends the value without blanks, and without the members whose value is `null`.
  StringBuilder withoutNulls(StringBuilder out) {
    JsonToken first = parser.currentToken();
    if (!first.isStructStart()) {
      return first == JsonToken.VALUE_STRING
          ? ToJson.quote(out, string())
          : out.append(parser.getString());
    }
    int start = out.append(parser.getString()).length();
    while (!parser.nextToken().isStructEnd()) {
      String key = first == JsonToken.START_OBJECT ? string() : null;
      if (key == null || parser.nextToken() != JsonToken.VALUE_NULL) {
        out.append(out.length() > start ? "," : "");
        withoutNulls(key == null ? out : ToJson.quote(out, key).append(':'));
      }
    }
    return out.append(parser.getString());
  }

  /// Returns the content of a string or key. Escapes can denote what a `text` cannot hold.
  String string() {
    String content = parser.getString();
    for (int i = 0; i < content.length(); ) {
      int c = content.codePointAt(i);
      if (c == 0) {
        throw untranslatable();
      }
      if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
        throw invalid("a Unicode surrogate lacks its other half");
      }
      i += Character.charCount(c);
    }
    return content;
  }
}
