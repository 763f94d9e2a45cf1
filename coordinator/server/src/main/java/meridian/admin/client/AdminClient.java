package meridian.admin.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import meridian.admin.AdminException;
import meridian.admin.LedgerRequest;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.client.Login;
import meridian.config.HealthToken;
import meridian.model.ErrorReason;
import meridian.net.HostPort;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.Handshakes;
import meridian.tls.TlsFiles;

/// A client of one node's admin API.
public final class AdminClient implements AutoCloseable {
  public static final String HTTPS = "https://";
  private static final String HTTP = "http://";

  /// The header that selects one of the nodes that share a client port.
  public static final String NODE_HEADER = "meridian-node";

  /// The default request timeout; long enough for a directory commit, or for measuring shards on
  /// disk.
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final HostPort address;
  private final Optional<Credentials> certificates;
  private final Optional<Login> login;
  private final Duration timeout;
  private final HttpClient http;

  /// @param certificates the TLS credentials; empty for plain HTTP
  public AdminClient(
      HostPort address,
      Optional<Credentials> certificates,
      Optional<Login> login,
      Duration timeout) {
    this.address = address;
    this.certificates = certificates;
    this.login = login;
    this.timeout = timeout;
    this.http = httpBuilder(certificates).connectTimeout(timeout).build();
  }

  /// Uses HTTP/1.1, whose connection is closed when a request times out. The JDK's client keeps
  /// using an HTTP/2 connection that a firewall has forgotten. After an upgrade without TLS (h2c),
  /// it also occasionally loses the frame boundaries of a large first response from Vert.x.
  public static HttpClient.Builder httpBuilder(Optional<Credentials> certificates) {
    HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    certificates.ifPresent(ours -> http.sslContext(ours.context()));
    return http;
  }

  /// A client for the options `--at` and `--tls`, with the login from the environment. With
  /// certificates it requires TLS, unless the address begins with `http://`: whatever has taken
  /// over an address must not obtain the login in plain text.
  ///
  /// @param at one address, or several with commas, among which [ServerProbe#best] chooses. The
  ///   client stays with that server, since a change must not be sent twice (rule C12)
  /// @throws IllegalArgumentException if an option is invalid
  public static AdminClient of(String at, String tls) {
    return of(ServerProbe.best(addresses(at), tls), tls, TIMEOUT);
  }

  static AdminClient of(String at, String tls, Duration timeout) {
    HostPort address = address(at);
    boolean isSecure = at.startsWith(HTTPS) || (!tls.isBlank() && !at.startsWith(HTTP));
    return new AdminClient(
        address,
        isSecure ? Optional.of(credentials(tls)) : Optional.empty(),
        Login.ofEnvironment(),
        timeout);
  }

  /// Splits the value of `--at`.
  ///
  /// @throws IllegalArgumentException if an address is malformed
  public static List<String> addresses(String at) {
    List<String> addresses = Stream.of(at.split(",", -1)).map(String::strip).toList();
    addresses.forEach(AdminClient::address);
    return addresses;
  }

  private static HostPort address(String at) {
    try {
      return HostPort.parse(at.replaceFirst("^https?://", ""));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "--at expects HOST:PORT: " + invalid.getMessage(), invalid);
    }
  }

  private static Credentials credentials(String tls) {
    TlsFiles files = TlsFiles.parse(tls, Path.of(""));
    if (files.isNone()) {
      throw new IllegalArgumentException("TLS requires certificates: specify them with --tls");
    }
    return Certificates.open(files).current();
  }

  public <A> A send(Route<Request.None, A> route) throws AdminException, InterruptedException {
    return send(route, new Request.None());
  }

  public <Q extends Request, A> A send(Route<Q, A> route, Q parameters)
      throws AdminException, InterruptedException {
    return send(route, parameters, loginHeaders());
  }

  /// @param credentials headers to send instead of this client's login and health token
  public <Q extends Request, A> A send(
      Route<Q, A> route, Q parameters, Map<String, String> credentials)
      throws AdminException, InterruptedException {
    HttpRequest.Builder request =
        request(route.uri(parameters))
            .method(route.method(), HttpRequest.BodyPublishers.ofString(route.body(parameters)));
    credentials.forEach(request::header);
    boolean isChange = route.isChange(parameters);
    HttpResponse<String> response = exchange(request.build(), parameters, isChange);
    if (isUnknownRoute(response)) {
      throw new AdminException(
          ErrorReason.NOT_FOUND,
          address
              + " does not serve "
              + route.path()
              + ": check that it is a node's health address, and that the node runs this release");
    }
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw AdminException.ofResponse(
          response.statusCode(), response.headers(), response.body(), isChange);
    }
    try {
      return route.answer().reader().apply(response.body());
    } catch (IllegalArgumentException malformed) {
      throw AdminException.unconfirmed(
          isChange, "unexpected response from " + address + ": " + malformed.getMessage());
    }
  }

  /// The headers with this client's login and health token.
  public Map<String, String> loginHeaders() {
    Map<String, String> credentials = new TreeMap<>(tokenHeaders());
    login.ifPresent(user -> credentials.put("authorization", user.authorization()));
    return credentials;
  }

  /// The headers with the health token alone, for a cluster that has no users yet.
  public Map<String, String> tokenHeaders() {
    return Optional.ofNullable(System.getenv(HealthToken.VARIABLE))
        .map(token -> Map.of(HealthToken.HEADER, token.strip()))
        .orElse(Map.of());
  }

  /// Sends the request to a specific node of the server at this client port.
  public <Q extends Request, A> A sendTo(
      String node, Route<Q, A> route, Q parameters, Map<String, String> credentials)
      throws AdminException, InterruptedException {
    Map<String, String> headers = new TreeMap<>(credentials);
    headers.put(NODE_HEADER, node);
    return send(route, parameters, headers);
  }

  /// Whether the server lacks the route. On the client port, such a request reaches gRPC, which
  /// rejects its content type.
  private static boolean isUnknownRoute(HttpResponse<String> response) {
    return response.statusCode() == HttpURLConnection.HTTP_UNSUPPORTED_TYPE
        || (response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
            && (response.body().isBlank() || response.body().contains("/healthz")));
  }

  private HttpRequest.Builder request(String uri) {
    String scheme = certificates.isPresent() ? HTTPS : HTTP;
    return HttpRequest.newBuilder(URI.create(scheme + address + uri)).timeout(timeout);
  }

  private HttpResponse<String> exchange(HttpRequest request, Request parameters, boolean isChange)
      throws AdminException, InterruptedException {
    try {
      return parameters instanceof LedgerRequest
          ? sendBounded(request)
          : http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException unsent) {
      throw new AdminException(ErrorReason.UNAVAILABLE, explain(unsent), unsent);
    } catch (IOException lost) {
      if (isPlainTextAnswer(lost)) {
        throw new AdminException(ErrorReason.UNAVAILABLE, explain(lost), lost);
      }
      AdminException unconfirmed = AdminException.unconfirmed(isChange, explain(lost));
      unconfirmed.initCause(lost);
      throw unconfirmed;
    }
  }

  /// Bounds the response's size and total time, because an auditor does not trust the server. The
  /// request's own timeout covers only the response headers.
  private HttpResponse<String> sendBounded(HttpRequest request)
      throws IOException, InterruptedException {
    var response =
        http.sendAsync(
            request,
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofString(), LedgerRequest.RESPONSE_BYTES_MAX));
    try {
      return response.get(timeout.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    } catch (TimeoutException _) {
      throw new HttpTimeoutException("the response is incomplete");
    } finally {
      response.cancel(true);
    }
  }

  /// Whether the handshake was answered without TLS, so that no request was sent. The JDK has no
  /// exception of its own for that.
  private static boolean isPlainTextAnswer(IOException failure) {
    return String.valueOf(failure.getMessage()).startsWith("Unrecognized SSL message");
  }

  private String explain(IOException failure) {
    if (failure instanceof ConnectException || failure instanceof HttpTimeoutException) {
      return "no response from " + address + ": check that a node runs there, and the network";
    }
    if (String.valueOf(failure.getMessage()).contains("exceeds capacity")) {
      return address
          + ": the response exceeds the limit of "
          + LedgerRequest.RESPONSE_BYTES_MAX
          + " bytes; try another server";
    }
    String closed = "it closed the connection without an answer";
    String unexplained =
        failure instanceof SSLHandshakeException || isPlainTextAnswer(failure)
            ? "the TLS handshake failed (%s). If this is a health address without TLS, write --at %s%s"
                .formatted(failure.getMessage(), HTTP, address)
            : closed + ": " + failure.getMessage();
    return address
        + ": "
        + certificates
            .map(ours -> Handshakes.explain(failure, ours).orElse(unexplained))
            .orElse(closed + "; if it uses TLS, specify certificates with --tls");
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
