package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import meridian.model.Limits;
import meridian.net.FreePorts;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A single etcd on loopback, which tests write to through its JSON gateway. Keys and values are
/// Latin-1.
final class EtcdProcess implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String url = "http://127.0.0.1:" + FreePorts.takeOne();
  private final String peerUrl = "http://127.0.0.1:" + FreePorts.takeOne();
  private final Path folder;
  private Process process;

  EtcdProcess(Path folder) throws Exception {
    this.folder = Files.createDirectories(folder);
    start("data", url);
  }

  String url() {
    return url;
  }

  /// Kills the process, and starts another with the same cluster ID.
  void restart(String data, String clientUrl, String... options) throws Exception {
    process.destroyForcibly().waitFor();
    start(data, clientUrl, options);
  }

  private void start(String data, String clientUrl, String... options) throws Exception {
    var command =
        new ArrayList<>(
            List.of(
                Programs.find("etcd").toString(),
                "--data-dir=" + folder.resolve(data),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl,
                "--max-request-bytes=" + 2 * Limits.VALUE_BYTES_MAX,
                "--heartbeat-interval=10",
                "--election-timeout=100",
                "--bcrypt-cost=4"));
    command.addAll(List.of(options));
    Path log = folder.resolve("log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Look.await(
        "etcd serves",
        () -> {
          String said = Files.readString(log);
          assertTrue(process.isAlive(), said);
          return said.contains("ready to serve client requests");
        });
  }

  JsonNode call(String path, Map<String, ?> body) throws Exception {
    return call(url, path, body);
  }

  /// Calls any server of the etcd API.
  JsonNode call(String server, String path, Map<String, ?> body) throws Exception {
    var response = send(server, path, body);
    assertEquals(200, response.statusCode(), response.body());
    return JSON.readTree(response.body());
  }

  HttpResponse<String> send(String server, String path, Map<String, ?> body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(server + "/v3/" + path))
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static Map<String, ?> prefix(String prefix) {
    return Map.of("key", bytes(prefix), "range_end", bytes(prefix + "\377"));
  }

  long put(String key, String value) throws Exception {
    return put(List.of(key), value, 0);
  }

  /// Writes the keys in one revision, and returns it.
  long put(List<String> keys, String value, long lease) throws Exception {
    var puts =
        keys.stream()
            .map(
                key ->
                    Map.of(
                        "request_put",
                        Map.of("key", bytes(key), "value", bytes(value), "lease", lease)))
            .toList();
    return call("kv/txn", Map.of("success", puts)).at("/header/revision").asLong();
  }

  long grant(long seconds) throws Exception {
    return call("lease/grant", Map.of("TTL", seconds)).path("ID").asLong();
  }

  void compact(long revision) throws Exception {
    call("kv/compaction", Map.of("revision", revision, "physical", true));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    http.shutdownNow();
  }
}
