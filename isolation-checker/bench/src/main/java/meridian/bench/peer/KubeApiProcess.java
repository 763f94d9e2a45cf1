package meridian.bench.peer;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import meridian.launch.ChildProcess;
import meridian.net.FreePorts;
import meridian.tls.Pem;

/// A kube-apiserver on loopback. It caches ConfigMaps, and reads and watches Secrets directly in
/// its store.
public final class KubeApiProcess implements AutoCloseable {
  public static final String PROGRAM = "kube-apiserver";

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int port = FreePorts.takeOne();
  private final String token = UUID.randomUUID().toString();
  private final ChildProcess process;
  private final HttpClient http;

  /// Starts the server, and waits until it is ready.
  public KubeApiProcess(Path program, Path folder, List<String> etcdUrls, String... options)
      throws IOException, InterruptedException, GeneralSecurityException {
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
                program.toString(),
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
      process.await(
          "become ready",
          TIMEOUT,
          () -> send(request("/readyz"), BodyHandlers.discarding()).statusCode() == 200);
    } catch (IOException
        | InterruptedException
        | GeneralSecurityException
        | RuntimeException failure) {
      process.kill();
      throw failure;
    }
  }

  private static SSLContext trusting(Path certificates)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", Pem.certificates(certificates).getLast());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    return tls;
  }

  /// Begins a request of an administrator.
  ///
  /// @param path absolute, or relative to the namespace `default`
  public HttpRequest.Builder request(String path) {
    String resolved = path.startsWith("/") ? path : "/api/v1/namespaces/default/" + path;
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + resolved))
        .timeout(TIMEOUT)
        .header("Authorization", "Bearer " + token);
  }

  public <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    return http.send(request.build(), body);
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.kill();
  }
}
