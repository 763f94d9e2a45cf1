package meridian.gateway.kv;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.BrowserPolicy;
import meridian.gateway.http.HttpPort;
import meridian.gateway.http.PortLimits;
import meridian.net.HostPort;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;

/// The HTTP port of a gateway, which serves the key-value API.
public final class KeyValueServer implements AutoCloseable {
  /// The idle timeout of a connection. It exceeds both the longest call and the interval between a
  /// watch's progress reports.
  private static final Duration IDLE = Duration.ofMinutes(2);

  /// The settings of the HTTP port.
  ///
  /// @param origins the web origins that browsers may call it from
  /// @param whyCutOff why the gateway's nodes can serve no shard, if they cannot
  public record Options(
      HostPort listen,
      Optional<Certificates> certificates,
      List<String> origins,
      Supplier<Optional<String>> whyCutOff) {
    public Options(HostPort listen, Optional<Certificates> certificates, List<String> origins) {
      this(listen, certificates, origins, Optional::empty);
    }
  }

  private final CallAdmission admission;
  private final HttpPort port;

  private KeyValueServer(
      Vertx vertx,
      Options options,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits) {
    this.admission = new CallAdmission(limits.calls(), limits.waiting());
    var browsers = new BrowserPolicy(options.listen, options.origins, GrpcEncoding.STATUS_HEADERS);
    var cutOff = new CutOffGuard(options.whyCutOff);
    this.port =
        new HttpPort(
            vertx,
            options.certificates,
            limits,
            IDLE,
            loop ->
                new HttpRequestRouter(
                    vertx,
                    browsers,
                    new CallExecutor(loop, admission, cutOff, callers, budget, limits)));
  }

  /// @throws IOException if the address cannot be bound
  public static KeyValueServer start(
      Vertx vertx, Options options, CallerConnectionPool callers, MessageBudget budget)
      throws IOException {
    return start(vertx, options, callers, budget, PortLimits.DEFAULT);
  }

  static KeyValueServer start(
      Vertx vertx,
      Options options,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits)
      throws IOException {
    var started = new KeyValueServer(vertx, options, callers, budget, limits);
    started.port.listen(options.listen);
    return started;
  }

  public void addTo(Scrape scrape) {
    admission.addTo(scrape);
  }

  public int port() {
    return port.port();
  }

  /// Stops listening, and waits for running calls.
  public void drain(Duration timeout) {
    admission.stopServing();
    port.drain(timeout);
  }

  @Override
  public void close() {
    admission.stopServing();
    port.close();
  }
}
