package meridian.cli.admin;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import meridian.client.Login;
import meridian.config.HealthToken;
import meridian.net.HostPort;
import meridian.tls.Credentials;

/// Sends an operator's requests to nodes over HTTP. `Operations` and `Health` answer them.
final class OperatorClient implements AutoCloseable {
  private final String scheme;
  private final Optional<Login> login;
  private final Duration patience;
  private final HttpClient client;

  /// @param certificates if the nodes have TLS
  /// @param patience for a connection, and for an answer
  OperatorClient(Optional<Credentials> certificates, Optional<Login> login, Duration patience) {
    this.scheme = certificates.isPresent() ? "https://" : "http://";
    this.login = login;
    this.patience = patience;
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(patience);
    certificates.ifPresent(ours -> builder.sslContext(ours.context()));
    this.client = builder.build();
  }

  /// @throws IllegalArgumentException if the path cannot be one
  HttpResponse<String> send(String method, HostPort node, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + node + path))
            .timeout(patience)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    login.ifPresent(who -> request.header("authorization", who.authorization()));
    Optional.ofNullable(System.getenv(HealthToken.VARIABLE))
        .ifPresent(token -> request.header(HealthToken.HEADER, token.strip()));
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /// Sends a request without credentials, and ignores the answer.
  ///
  /// @throws IOException if there is none
  void probe(HostPort node) throws IOException, InterruptedException {
    URI health = URI.create(scheme + node + "/healthz");
    client.send(
        HttpRequest.newBuilder(health).timeout(patience).build(),
        HttpResponse.BodyHandlers.discarding());
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
