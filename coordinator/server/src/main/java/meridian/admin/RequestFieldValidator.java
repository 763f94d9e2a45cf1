package meridian.admin;

import io.vertx.core.MultiMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Rejects the parts of a request that decoding would ignore, so that a route never confirms a
/// different change than the caller intended.
final class RequestFieldValidator {
  private static final JsonFactory JSON = new JsonFactory();

  private RequestFieldValidator() {}

  /// @throws IllegalArgumentException if a field is unknown, misplaced, repeated or null
  static void check(Route<?, ?> route, MultiMap query, String body) {
    for (String name : query.names()) {
      if (route.readsBody(body) || route.parameters().stream().noneMatch(name::equalsIgnoreCase)) {
        throw unexpected(route, "query parameter '" + name + "'");
      }
      if (query.getAll(name).size() > 1 && !isList(route, name)) {
        throw repeated(name);
      }
    }
    if (!body.isBlank()) {
      checkBody(route, body);
    }
  }

  private static void checkBody(Route<?, ?> route, String body) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw unexpected(route, "body");
      }
      Set<String> seen = new HashSet<>();
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        if (!route.hasBody() || !route.parameters().contains(name)) {
          throw unexpected(route, "body field '" + name + "'");
        }
        if (!seen.add(name)) {
          throw repeated(name);
        }
        if (parser.nextToken() == JsonToken.VALUE_NULL) {
          throw new IllegalArgumentException("'" + name + "' must not be null");
        }
        parser.skipChildren();
      }
      if (parser.nextToken() != null) {
        throw unexpected(route, "text after the JSON object");
      }
    } catch (JacksonException malformed) {
      throw new IllegalArgumentException("the body is not valid JSON: " + usage(route), malformed);
    }
  }

  private static boolean isList(Route<?, ?> route, String name) {
    return Stream.of(route.request().getRecordComponents())
        .anyMatch(
            field ->
                field.getType() == List.class && RecordJson.name(field).equalsIgnoreCase(name));
  }

  private static IllegalArgumentException repeated(String name) {
    return new IllegalArgumentException("'" + name + "' is repeated");
  }

  private static IllegalArgumentException unexpected(Route<?, ?> route, String what) {
    return new IllegalArgumentException("unexpected " + what + ": " + usage(route));
  }

  private static String usage(Route<?, ?> route) {
    if (route.parameters().isEmpty()) {
      return route.path() + " takes no parameters";
    }
    return "%s takes only %s (%s)"
        .formatted(
            route.path(),
            route.hasBody() ? "a JSON object" : "query parameters",
            String.join(", ", route.parameters()));
  }
}
