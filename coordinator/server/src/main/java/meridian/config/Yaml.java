package meridian.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.yaml.YAMLAnchorReplayingFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLReadFeature;
import tools.jackson.dataformat.yaml.YAMLSchema;

/// A YAML node with its source location. Scalars are kept as written; the reader converts them to
/// the types that it expects.
public sealed interface Yaml {
  ConfigLocation place();

  /// A single value; empty if the key has none.
  record Text(String text, ConfigLocation place) implements Yaml {}

  /// A list.
  record Items(List<Yaml> items, ConfigLocation place) implements Yaml {
    public Items {
      items = List.copyOf(items);
    }
  }

  /// Keys with their values, in the order in which they were written.
  record Fields(Map<String, Yaml> fields, ConfigLocation place) implements Yaml {
    public Fields {
      fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
    }

    static Fields empty(ConfigLocation place) {
      return new Fields(Map.of(), place);
    }

    /// Merges two mappings; this one's keys take precedence.
    Fields over(Fields other) {
      Map<String, Yaml> both = new LinkedHashMap<>(other.fields);
      both.putAll(fields);
      return new Fields(both, other.place);
    }
  }

  /// The text of a file.
  ///
  /// @throws CharConversionException if it is UTF-16, as some editors of Windows save it
  static String read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    boolean isUtf16 =
        bytes.length > 1
            && ((bytes[0] == 0) != (bytes[1] == 0)
                || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff)
                || (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe));
    if (isUtf16) {
      throw new CharConversionException("it is UTF-16: save it as UTF-8");
    }
    return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  /// Parses one document, whose root must be a mapping.
  ///
  /// @param name the source's name for error messages
  /// @throws BadConfig if it is not YAML, or has a duplicate key
  static Fields parse(String text, String name, Path folder) throws BadConfig {
    // The default schema would read `~` and `NULL` as text, and `089` is not an octal number.
    YAMLFactory yaml =
        YAMLAnchorReplayingFactory.builder()
            .yamlSchema(YAMLSchema.CORE)
            .disable(YAMLReadFeature.PARSE_OCTAL_NUMBERS)
            .build();
    try (JsonParser parser = yaml.createParser(ObjectReadContext.empty(), text)) {
      TreeBuilder parsing = new TreeBuilder(parser, name, folder);
      JsonToken first = parser.nextToken();
      if (first == null) {
        return Fields.empty(new ConfigLocation(name, 1, folder));
      }
      Yaml top = parsing.value(first);
      if (parser.nextToken() != null) {
        parsing.complaints.add(
            parsing.here() + ": a second document begins here; expected one per file");
      }
      if (!parsing.complaints.isEmpty()) {
        throw new BadConfig(parsing.complaints);
      }
      if (!(top instanceof Fields fields)) {
        throw new BadConfig(
            List.of(
                top.place()
                    + ": expected lines like 'key: value'"
                    + InvisibleCharacters.hint(text)));
      }
      return fields;
    } catch (JacksonException bad) {
      int line = bad.getLocation() == null ? 0 : bad.getLocation().getLineNr();
      throw new BadConfig(
          List.of(
              new ConfigLocation(name, line, folder)
                  + ": not YAML: "
                  + problem(bad)
                  + InvisibleCharacters.hint(text)));
    }
  }

  /// Returns the parser's context and error, without the location, which the caller adds.
  private static String problem(JacksonException bad) {
    return bad.getOriginalMessage()
        .lines()
        .takeWhile(line -> !line.startsWith(" in "))
        .limit(2)
        .collect(Collectors.joining(", "));
  }

  /// Builds the tree of one document from the parser's tokens.
  final class TreeBuilder {
    private final JsonParser parser;
    private final String name;
    private final Path folder;
    private final List<String> complaints = new ArrayList<>();

    private TreeBuilder(JsonParser parser, String name, Path folder) {
      this.parser = parser;
      this.name = name;
      this.folder = folder;
    }

    private ConfigLocation here() {
      return new ConfigLocation(name, parser.currentTokenLocation().getLineNr(), folder);
    }

    private Yaml value(JsonToken token) {
      ConfigLocation place = here();
      return switch (token) {
        case START_OBJECT -> fields(place);
        case START_ARRAY -> items(place);
        case VALUE_NULL -> new Text("", place);
        default -> new Text(parser.getString(), place);
      };
    }

    private Fields fields(ConfigLocation place) {
      Map<String, Yaml> fields = new LinkedHashMap<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String key = parser.currentName();
        ConfigLocation keyPlace = here();
        if (fields.containsKey(key)) {
          complaints.add(keyPlace + ": the key '" + key + "' appears twice");
        }
        fields.put(key, value(parser.nextToken()));
      }
      return new Fields(fields, place);
    }

    private Items items(ConfigLocation place) {
      List<Yaml> items = new ArrayList<>();
      for (JsonToken next = parser.nextToken();
          next != JsonToken.END_ARRAY;
          next = parser.nextToken()) {
        items.add(value(next));
      }
      return new Items(items, place);
    }
  }
}
