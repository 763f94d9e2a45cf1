package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.bench.peer.KubeApiProcess;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A kube-apiserver that is called with JSON.
final class KubeApiServer implements AutoCloseable {
  static final String PROGRAM = KubeApiProcess.PROGRAM;

  private static final ObjectMapper JSON = new ObjectMapper();

  private final KubeApiProcess process;

  KubeApiServer(Path folder, List<String> etcdUrls, String... options) throws Exception {
    process = new KubeApiProcess(Programs.find(PROGRAM), folder, etcdUrls, options);
  }

  private HttpRequest.Builder request(String method, String path, String body) {
    return process
        .request(path)
        .header("Content-Type", "application/json")
        .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
  }

  /// @param path absolute, or relative to the namespace `default`
  HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    return process.send(request(method, path, body), BodyHandlers.ofString());
  }

  JsonNode call(int status, String method, String path, String body) throws Exception {
    var response = send(method, path, body);
    assertEquals(status, response.statusCode(), response::body);
    return JSON.readTree(response.body());
  }

  JsonNode get(String path) throws Exception {
    return call(200, "GET", path, "");
  }

  /// Returns the first events after a resource version.
  List<JsonNode> watch(String resource, long after, int count) throws Exception {
    String path = resource + "?watch=true&timeoutSeconds=60&resourceVersion=" + after;
    try (Stream<String> lines =
        process.send(request("GET", path, ""), BodyHandlers.ofLines()).body()) {
      return lines.limit(count).map(JSON::readTree).toList();
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
