package meridian.harness.torture;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.MeridianException;
import meridian.client.Watch;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// The clients whose pauses are measured for one server. A Java client prefers that server but
/// knows all; it writes, watches and holds a lock. An HTTP client knows only that server's gateway.
final class RegionClients implements AutoCloseable {
  /// In the first shard.
  private static final String PREFIX = "0/pauses/";

  private static final Duration LOCK_TTL = Duration.ofSeconds(10);
  private static final Duration ATTEMPT = Duration.ofMillis(1_500);

  private final Database db;
  private final HttpClient http;
  private final int server;
  private Optional<Lease> lease = Optional.empty();

  final PauseProbe commits;
  final PauseProbe events;
  final PauseProbe gatewayCommits;

  /// Succeeds while the gateway is *not* ready.
  final PauseProbe unready;

  RegionClients(int server, Database db, HttpClient http) {
    this.server = server;
    this.db = db;
    this.http = http;

    Key key = Key.utf8(PREFIX + server);
    Watch watch = db.watch(KeyRange.prefix(Key.utf8(PREFIX)), From.now());
    commits =
        new PauseProbe(
            () -> {
              db.put(key, Value.EMPTY);
              return true;
            });
    events = new PauseProbe(() -> drain(watch));
    gatewayCommits = new PauseProbe(this::putThroughGateway);
    unready = new PauseProbe(() -> !isReady(http, server));
    probes().forEach(PauseProbe::start);
  }

  boolean holdsLock() {
    return lease.filter(Lease::isAlive).isPresent();
  }

  /// Takes a lock unless it holds one, and returns whether it does now.
  boolean ensureLock() {
    try {
      if (!holdsLock()) {
        Lease granted = db.leases().grant(LOCK_TTL);
        var _ = db.lock(Key.utf8("0/locks/" + UUID.randomUUID()), granted);
        lease = Optional.of(granted);
      }
      return true;
    } catch (MeridianException notYet) {
      return false;
    }
  }

  private static boolean drain(Watch watch) {
    boolean hasChanges = false;
    for (var next = watch.poll(ATTEMPT); next.isPresent(); next = watch.poll()) {
      hasChanges |= !next.get().changes().isEmpty();
    }
    return hasChanges;
  }

  private boolean putThroughGateway() throws IOException, InterruptedException {
    String body = "{\"key\": \"%sgateway%d\", \"value\": \"\"}".formatted(PREFIX, server);
    return isOk(
        http,
        request("https", server, NetworkTarget.HTTP_PORT, "/v1/put")
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  static boolean isReady(HttpClient http, int server) throws IOException, InterruptedException {
    return isOk(http, request("http", server, NetworkTarget.GATEWAY_HEALTH_PORT, "/readyz"));
  }

  private static HttpRequest.Builder request(String scheme, int server, int port, String path) {
    return HttpRequest.newBuilder(
            URI.create("%s://%s:%d%s".formatted(scheme, Namespaces.host(server), port, path)))
        .timeout(ATTEMPT);
  }

  private static boolean isOk(HttpClient http, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode()
        == HttpURLConnection.HTTP_OK;
  }

  int server() {
    return server;
  }

  List<PauseProbe> probes() {
    return List.of(commits, events, gatewayCommits, unready);
  }

  @Override
  public void close() {
    probes().forEach(PauseProbe::close);
    db.close();
    http.shutdownNow();
  }
}
