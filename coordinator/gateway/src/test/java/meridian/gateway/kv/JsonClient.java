package meridian.gateway.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.client.Login;

/// Calls the JSON API. Single quotes in a body stand for double quotes.
public record JsonClient(HttpClient http, String base, Map<String, String> headers) {
  private static final HttpClient PLAIN =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static JsonClient at(int port) {
    return new JsonClient(PLAIN, "http://127.0.0.1:" + port, Map.of());
  }

  public JsonClient with(String header, String value) {
    return new JsonClient(http, base, Map.of(header, value));
  }

  public JsonClient as(String user, String secret) {
    return with("authorization", new Login(user, secret).authorization());
  }

  <T> HttpResponse<T> send(String path, byte[] body, HttpResponse.BodyHandler<T> handler) {
    var request =
        HttpRequest.newBuilder(URI.create(base + path))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    headers.forEach(request::header);
    try {
      return http.send(request.build(), handler);
    } catch (IOException | InterruptedException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private static byte[] json(String body) {
    return body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  public HttpResponse<String> post(String call, String body) {
    return send("/v1/" + call, json(body), HttpResponse.BodyHandlers.ofString());
  }

  public Stream<JsonObject> watch(String body) {
    return stream("watch", body);
  }

  Stream<JsonObject> stream(String call, String body) {
    return send("/v1/" + call, json(body), HttpResponse.BodyHandlers.ofLines())
        .body()
        .map(JsonObject::new);
  }

  public JsonObject ok(String call, String body) {
    HttpResponse<String> response = post(call, body);
    assertEquals(200, response.statusCode(), response::body);
    return new JsonObject(response.body());
  }

  public JsonObject fails(int status, String message, String call, String body) {
    HttpResponse<String> response = post(call, body);
    assertEquals(status, response.statusCode(), response::body);
    assertTrue(response.body().contains(message), response::body);
    return new JsonObject(response.body()).getJsonObject("error");
  }

  /// One field of each row.
  static List<String> column(JsonObject response, String field) {
    return response.getJsonArray("rows").stream()
        .map(row -> ((JsonObject) row).getString(field))
        .toList();
  }

  List<String> values(String... keys) {
    return column(ok("get", JsonObject.of("keys", List.of(keys)).encode()), "value");
  }
}
