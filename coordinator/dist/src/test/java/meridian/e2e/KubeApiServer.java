package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;
import meridian.tls.Pem;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// A kube-apiserver on loopback. It caches ConfigMaps, and reads and watches Secrets directly in
/// its store.
final class KubeApiServer implements AutoCloseable {
  static final String PROGRAM = "kube-apiserver";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int port = FreePorts.takeOne();
  private final String token = UUID.randomUUID().toString();
  private final ChildProcess process;
  private final HttpClient http;

  KubeApiServer(Path folder, List<String> etcdUrls, String... options) throws Exception {
    Path key = Files.createDirectories(folder).resolve("accounts.key");
    byte[] secret = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        key,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(secret)));
    Path tokens = Files.writeString(folder.resolve("tokens"), token + ",test,1,system:masters\n");
    var command =
        new ArrayList<>(
            List.of(
                Programs.find(PROGRAM).toString(),
                "--etcd-servers=" + String.join(",", etcdUrls),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--cert-dir=" + folder,
                "--token-auth-file=" + tokens,
                "--service-account-issuer=test",
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key,
                "--service-cluster-ip-range=10.0.0.0/24",
                "--watch-cache-sizes=secrets#0"));
    command.addAll(List.of(options));
    process = ChildProcess.start(command, Files.createTempFile(folder, PROGRAM, ".log"));
    try {
      process.awaitOutput("Serving securely", TIMEOUT);
      http = HttpClient.newBuilder().sslContext(trusting(folder.resolve("apiserver.crt"))).build();
      process.await("become ready", TIMEOUT, () -> send("GET", "/readyz", "").statusCode() == 200);
    } catch (Exception failure) {
      process.kill();
      throw failure;
    }
  }

  private static SSLContext trusting(Path certificates) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", Pem.certificates(certificates).getLast());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return tls;
  }

  private HttpRequest request(String method, String path, String body) {
    String resolved = path.startsWith("/") ? path : "/api/v1/namespaces/default/" + path;
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + resolved))
        .timeout(TIMEOUT)
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/json")
        .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
        .build();
  }

  /// @param path absolute, or relative to the namespace `default`
  HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    return http.send(request(method, path, body), BodyHandlers.ofString());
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
        http.send(request("GET", path, ""), BodyHandlers.ofLines()).body()) {
      return lines.limit(count).map(JSON::readTree).toList();
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.kill();
  }
}
