package meridian.admin;

import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonObject;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One operation of the API, and the encoding of its request.
///
/// @param path a segment such as `:name` holds the request's field of that name. The other fields
///   are a JSON body if it [#hasBody], and query parameters otherwise.
/// @param isAudited whether the route can change the cluster
public record Route<Q extends Request, A>(
    String method,
    String path,
    RouteAccess access,
    boolean isAudited,
    Class<Q> request,
    ResponseFormat<A> answer,
    String summary) {
  /// The longest query of an approval that fits into a request line of 8 KiB.
  private static final int APPROVAL_QUERY_CHARS_MAX = 8_150;

  /// Whether this request asks for a change, unlike a read or a dry run.
  public boolean isChange(Q sent) {
    return isAudited && !sent.isReadOnly();
  }

  public boolean hasBody() {
    return UserRequest.class.isAssignableFrom(request)
        || ConsoleRequest.class.isAssignableFrom(request)
        || SqlRequest.class.isAssignableFrom(request)
        || VerifyRequest.class.isAssignableFrom(request)
        || request == FederationRequest.Approve.class;
  }

  /// Whether the fields of a received request are in its body. Release 0.5.0 puts an approval into
  /// the query, which only a small one fits.
  boolean readsBody(String body) {
    return hasBody() && !(request == FederationRequest.Approve.class && body.isBlank());
  }

  /// Whether a request is sent as a body. Release 0.5.0 reads an approval only from the query.
  private boolean sendsBody(Q sent) {
    return sent instanceof FederationRequest.Approve
        ? query(sent).length() > APPROVAL_QUERY_CHARS_MAX
        : hasBody();
  }

  /// Matches the raw paths of this route.
  public String pathRegex() {
    return path.replaceAll(":\\w+", "[^/]*");
  }

  /// The names of the fields outside the path.
  public List<String> parameters() {
    return Stream.of(request.getRecordComponents())
        .map(RecordJson::name)
        .filter(name -> !segments(path).contains(":" + name))
        .toList();
  }

  /// The path and query of a request.
  public String uri(Q sent) {
    JsonObject fields = RecordJson.write(sent);
    String filled =
        segments(path).stream()
            .map(
                part ->
                    part.startsWith(":")
                        ? QueryParameters.escape(fields.getString(part.substring(1)))
                        : part)
            .collect(Collectors.joining("/"));
    return sendsBody(sent) ? filled : filled + query(sent);
  }

  private String query(Q sent) {
    return QueryParameters.write(request, outsidePath(sent));
  }

  public String body(Q sent) {
    return sendsBody(sent) ? outsidePath(sent).encode() : "";
  }

  /// Decodes a request. Only a route that cannot change the cluster ignores unknown fields.
  ///
  /// @throws IllegalArgumentException if the request is malformed
  public Q parse(String rawPath, MultiMap query, String body) {
    if (isAudited) {
      RequestFieldValidator.check(this, query, body);
    }
    JsonObject fields =
        readsBody(body) ? parseBody(body) : QueryParameters.read(request, parameters(), query);
    List<String> template = segments(path);
    List<String> actual = segments(rawPath);
    for (int i = 0; i < template.size(); i++) {
      if (template.get(i).startsWith(":")) {
        fields.put(
            template.get(i).substring(1), URLDecoder.decode(actual.get(i), StandardCharsets.UTF_8));
      }
    }
    return RecordJson.read(request, fields);
  }

  /// The fields of a body; none if the route takes no body.
  public JsonObject parseBody(String body) {
    return hasBody() && !body.isEmpty()
        ? RecordJson.parse(JsonObject.class, body)
        : new JsonObject();
  }

  private JsonObject outsidePath(Q sent) {
    JsonObject fields = RecordJson.write(sent);
    fields.fieldNames().retainAll(parameters());
    return fields;
  }

  private static List<String> segments(String path) {
    return List.of(path.split("/", -1));
  }
}
