package meridian.cli.learner;

import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.admin.FederationRequest;
import meridian.admin.Routes;
import meridian.admin.ShareQuery;
import meridian.admin.client.AdminClient;
import meridian.federation.archive.ChainPage;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.learner.FederatedLearnerHost;
import meridian.ledger.dispersal.HeadsAdvertisement;
import meridian.ledger.dispersal.Share;
import meridian.ledger.dispersal.ShareRequest;
import meridian.ledger.learner.LearnerHost;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Sends a learner's requests to the servers' admin API. The size and duration of each response are
/// bounded. Confined to the thread of its executor.
final class HttpLearnerHost implements LearnerHost, FederatedLearnerHost, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(1);

  /// The delay after a server rejects a request, so that failed logins do not flood the cluster's
  /// audit log.
  private static final Duration REJECTION_PAUSE = Duration.ofSeconds(5);

  private static final int LINE_CHARS_MAX = 400;

  private final LearnerConfig config;
  private final Executor executor;
  private final Consumer<String> log;
  private final Map<String, Long> loggedNanos = new HashMap<>();
  private Optional<Credentials> credentials;
  private HttpClient http;

  HttpLearnerHost(LearnerConfig config, Executor executor, Consumer<String> log) {
    this.config = config;
    this.executor = executor;
    this.log = log;
    credentials = config.tls().map(Certificates::current);
    http = client(credentials);
  }

  /// Picks up renewed certificates.
  void reloadCertificates() {
    config.tls().ifPresent(Certificates::look);
    Optional<Credentials> current = config.tls().map(Certificates::current);
    if (!current.equals(credentials)) {
      credentials = current;
      http.shutdown();
      http = client(current);
    }
  }

  private static HttpClient client(Optional<Credentials> credentials) {
    return AdminClient.httpBuilder(credentials).build();
  }

  @Override
  public void requestOffer(String address, Consumer<Optional<byte[]>> callback) {
    get(address, Routes.LEDGER_OFFER.path(), HeadsAdvertisement.BYTES_MAX, callback);
  }

  @Override
  public void requestShare(
      String address, ShareRequest request, Consumer<Optional<byte[]>> callback) {
    get(address, Routes.LEDGER_SHARE.uri(ShareQuery.of(request)), Share.BYTES_MAX, callback);
  }

  @Override
  public void requestConfigurations(String address, Consumer<Optional<byte[]>> callback) {
    get(
        address,
        Routes.FEDERATION_LINEAGE.path(),
        ConfigurationHistory.FILE_BYTES_MAX,
        answer -> callback.accept(answer.flatMap(text -> decodeBase64(address, text))));
  }

  private Optional<byte[]> decodeBase64(String address, byte[] text) {
    try {
      return Optional.of(Base64.getMimeDecoder().decode(text));
    } catch (IllegalArgumentException malformed) {
      faulty(address, "sent malformed configurations");
      return Optional.empty();
    }
  }

  @Override
  public void requestBlocks(
      String address, ShardId shard, long from, Consumer<Optional<byte[]>> callback) {
    get(
        address,
        Routes.FEDERATION_BLOCKS.uri(new FederationRequest.Blocks(shard.number(), from)),
        ChainPage.BYTES_MAX,
        callback);
  }

  @Override
  public void faulty(String server, String evidence) {
    logOccasionally("faulty replica: " + server, evidence);
  }

  @Override
  public void warn(String subject, String problem) {
    logOccasionally("warning: " + subject, problem);
  }

  private void get(String address, String path, int bytesMax, Consumer<Optional<byte[]>> callback) {
    CompletableFuture<HttpResponse<byte[]>> sent = send(address, path, bytesMax);
    var _ =
        sent.copy()
            .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .whenComplete(
                (response, failure) ->
                    executor.execute(
                        () -> {
                          if (failure == null) {
                            receive(address, response, callback);
                          } else {
                            sent.cancel(true);
                            warn(
                                address,
                                "does not answer; check the address and --tls: "
                                    + Objects.requireNonNullElse(failure.getCause(), failure));
                            callback.accept(Optional.empty());
                          }
                        }));
  }

  private CompletableFuture<HttpResponse<byte[]>> send(String address, String path, int bytesMax) {
    try {
      String scheme = credentials.isPresent() ? "https://" : "http://";
      String[] parts = address.split(HeadsAdvertisement.NODE_SEPARATOR, 2);
      var request = HttpRequest.newBuilder(URI.create(scheme + HostPort.parse(parts[0]) + path));
      if (parts.length > 1) {
        request.header(AdminClient.NODE_HEADER, parts[1]);
      }
      config.login().ifPresent(login -> request.header("authorization", login.authorization()));
      return http.sendAsync(
          request.build(),
          HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), bytesMax));
    } catch (IllegalArgumentException malformedAddress) {
      return CompletableFuture.failedFuture(malformedAddress);
    }
  }

  private void receive(
      String address, HttpResponse<byte[]> response, Consumer<Optional<byte[]>> callback) {
    int status = response.statusCode();
    if (status == HttpURLConnection.HTTP_OK) {
      callback.accept(Optional.of(response.body()).filter(body -> body.length > 0));
      return;
    }
    warn(
        address,
        "answers with status "
            + status
            + ": "
            + new String(response.body(), StandardCharsets.UTF_8).strip());
    long pauseMillis =
        status < HttpURLConnection.HTTP_INTERNAL_ERROR ? REJECTION_PAUSE.toMillis() : 0;
    CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, executor)
        .execute(() -> callback.accept(Optional.empty()));
  }

  /// Logs a message, with a rate limit per subject. The text is truncated and sanitized, so that a
  /// faulty server can neither flood the log nor forge lines.
  private void logOccasionally(String subject, String text) {
    long now = System.nanoTime();
    loggedNanos.values().removeIf(then -> now - then > REPEAT_INTERVAL.toNanos());
    if (loggedNanos.putIfAbsent(subject, now) == null) {
      log.accept(
          (subject + " " + text.substring(0, Math.min(text.length(), LINE_CHARS_MAX)))
              .replaceAll("\\p{C}", " "));
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
