package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import meridian.client.MeridianException;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.MessageBudget;
import meridian.model.ErrorReason;
import meridian.runtime.Histogram;
import meridian.server.telemetry.MetricCatalog;
import meridian.server.telemetry.Scrape;

/// Runs each call on a virtual thread: logs in, parses, executes and responds.
final class CallExecutor {
  private static final String BASIC = "Basic ";
  private static final int AUTHORIZATION_CHARS_MAX = 4_096;

  private final CallerConnectionPool callers;
  private final MessageBudget budget;
  private final PortLimits limits;
  private final RequestBodyReader uploads;
  private final Semaphore running;
  private final Semaphore watching;
  private final Map<Series, Histogram> durations = new ConcurrentHashMap<>();
  private volatile boolean isServing = true;

  private record Series(Rpc rpc, boolean isOk) {}

  private record Call(
      Rpc rpc,
      Encoding encoding,
      CallerCredentials claim,
      String address,
      CallMemoryBudget allowance,
      Responder responder) {}

  CallExecutor(Vertx vertx, CallerConnectionPool callers, MessageBudget budget, PortLimits limits) {
    this.callers = callers;
    this.budget = budget;
    this.limits = limits;
    this.uploads = new RequestBodyReader(vertx, limits);
    this.running = new Semaphore(limits.calls());
    this.watching = new Semaphore(limits.calls());
  }

  void addTo(Scrape scrape) {
    durations.forEach(
        (series, histogram) ->
            scrape.add(
                MetricCatalog.GATEWAY_CALLS,
                histogram,
                series.rpc.name().toLowerCase(Locale.ROOT),
                series.isOk ? "ok" : "error"));
  }

  boolean isServing() {
    return isServing;
  }

  /// Refuses new calls, and ends watches.
  void stopServing() {
    isServing = false;
  }

  /// Reads a request and starts its call. Must be called on the request's event loop.
  void accept(Rpc rpc, HttpServerRequest request) {
    var call =
        new Call(
            rpc,
            Encoding.of(request),
            claim(request),
            request.remoteAddress().hostAddress(),
            new CallMemoryBudget(budget),
            new Responder(request, limits.transfer(), this::isServing));
    uploads
        .read(request, call.allowance)
        .map(body -> start(call, body))
        .onFailure(
            failure -> {
              call.allowance.close();
              if (!request.response().closed()) {
                call.encoding.fail(request.response(), CallFailure.of(failure, false));
              }
            });
  }

  private Thread start(Call call, byte[] body) {
    if (!isServing) {
      throw new CallFailure(FailureReason.UNAVAILABLE, "the gateway is shutting down: try again");
    }
    Semaphore slots = call.rpc == Rpc.WATCH ? watching : running;
    if (!slots.tryAcquire()) {
      throw new CallFailure(
          FailureReason.UNAVAILABLE,
          "the gateway is running "
              + limits.calls()
              + " such calls, which is its limit: try again");
    }
    return Thread.startVirtualThread(
        () -> {
          long startNanos = System.nanoTime();
          boolean isOk = false;
          try {
            run(call, body);
            isOk = true;
          } catch (RuntimeException | Error failure) {
            call.responder.fail(CallFailure.of(failure, call.rpc.isWrite()));
          } finally {
            call.allowance.close();
            slots.release();
            durations
                .computeIfAbsent(new Series(call.rpc, isOk), _ -> new Histogram())
                .record((System.nanoTime() - startNanos) / 1_000);
          }
        });
  }

  private void run(Call call, byte[] body) {
    try (CallerConnectionPool.Lease lease = callers.lease(call.claim, call.address)) {
      Message request = call.encoding.decode(body, call.rpc.request, call.allowance);
      try {
        new KeyValueService(lease.database(), call.claim.user().orElse(""), call.allowance)
            .execute(call.rpc, request, call.responder);
      } catch (MeridianException failure) {
        if (failure.errorReason() == ErrorReason.UNAUTHENTICATED) {
          lease.invalidate();
        }
        throw failure;
      }
    }
  }

  private static CallerCredentials claim(HttpServerRequest request) {
    CallerCredentials claim =
        request.isSSL() ? CallerCredentials.of(request.sslSession()) : CallerCredentials.ANONYMOUS;
    String header = request.getHeader("authorization");
    if (header == null) {
      return claim;
    }
    return basicCredentials(header)
        .map(text -> text.split(":", 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> claim.withPassword(parts[0], parts[1]))
        .orElseThrow(
            () ->
                new CallFailure(
                    FailureReason.UNAUTHENTICATED,
                    "expected Basic authorization with a user name and a password or token"));
  }

  private static Optional<String> basicCredentials(String header) {
    if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())
        || header.length() > AUTHORIZATION_CHARS_MAX) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new String(
              Base64.getDecoder().decode(header.substring(BASIC.length()).strip()),
              StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }
}
