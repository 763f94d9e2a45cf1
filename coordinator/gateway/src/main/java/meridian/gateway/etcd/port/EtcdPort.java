package meridian.gateway.etcd.port;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.cluster.SpaceAlarm;
import meridian.gateway.http.BrowserPolicy;
import meridian.gateway.http.CallDurations;
import meridian.gateway.http.HttpPort;
import meridian.gateway.http.PortLimits;
import meridian.net.HostPort;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;
import meridian.tls.Certificates;

/// The port at which a gateway serves etcd's API.
public final class EtcdPort implements AutoCloseable {
  /// @param whyCutOff why the gateway's nodes can serve no shard, if they cannot
  /// @param whyNotReady why clients should use another gateway, if they should
  public record Options(
      HostPort listen,
      Optional<Certificates> certificates,
      MessageBudget budget,
      PortLimits limits,
      Supplier<Optional<String>> whyCutOff,
      Supplier<Optional<String>> whyNotReady) {
    public Options alsoNotReadyIf(Supplier<Optional<String>> why) {
      return new Options(
          listen, certificates, budget, limits, whyCutOff, () -> whyNotReady.get().or(why));
    }
  }

  /// What the event loops share.
  record Shared(
      Options options,
      Map<String, Route> routes,
      Logins logins,
      SpaceAlarm alarm,
      HeaderStamp stamp,
      BrowserPolicy browsers,
      Semaphore calls,
      Semaphore longCalls,
      CallDurations durations) {
    boolean isCutOff() {
      return options.whyCutOff().get().isPresent();
    }
  }

  private final Shared shared;
  private final HttpPort port;

  /// Adds the `Auth` service to the methods. The port does not listen yet.
  public EtcdPort(Vertx vertx, Options options, Methods methods, Logins logins, SpaceAlarm alarm) {
    logins.register(methods);
    shared =
        new Shared(
            options,
            Route.all(methods),
            logins,
            alarm,
            new HeaderStamp(),
            new BrowserPolicy(options.listen, List.of(), ""),
            new Semaphore(options.limits.calls()),
            new Semaphore(options.limits.waiting()),
            new CallDurations());
    // A watch may be silent for any time. TCP keep-alives detect a dead caller.
    port =
        new HttpPort(
            vertx,
            options.certificates,
            options.limits,
            Duration.ZERO,
            loop -> new Router(loop, shared));
  }

  /// @return the port that was bound
  public int listen() throws IOException {
    port.listen(shared.options.listen);
    return port.port();
  }

  public void setMember(long id) {
    shared.stamp.setMember(id);
  }

  public void addTo(Scrape scrape) {
    shared.durations.addTo(scrape);
    scrape.add(
        MetricCatalog.GATEWAY_ETCD_STREAMS,
        shared.options.limits.waiting() - shared.longCalls.availablePermits());
  }

  /// Stops listening, ends the streams, and waits for other calls.
  public void drain(Duration timeout) {
    port.drain(timeout);
  }

  @Override
  public void close() {
    port.close();
  }
}
