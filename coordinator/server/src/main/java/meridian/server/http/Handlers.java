package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import meridian.admin.AdminException;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.directory.ChangeRefusedException;
import meridian.server.auth.Caller;

/// Collects the handler of each route. A handler runs after the route's right has been checked.
public final class Handlers {
  /// The answer to a change without a result. Scripts may compare this text.
  static final String ACCEPTED = "told";

  /// Computes an answer. It may also throw `IllegalArgumentException` for an invalid request.
  interface Handler<Q, A> {
    A handle(Caller caller, Q request) throws AdminException, ChangeRefusedException;
  }

  /// A handler that also needs the headers of the request.
  interface RawHandler<Q, A> {
    Future<A> handle(Caller caller, Q request, HttpServerRequest http);
  }

  /// A route and its handler.
  record Bound<Q extends Request, A>(Route<Q, A> route, RawHandler<Q, A> handler) {}

  private final Vertx vertx;
  private final Map<String, Bound<?, ?>> byPath = new HashMap<>();

  public Handlers(Vertx vertx) {
    this.vertx = vertx;
  }

  public <Q extends Request, A> void async(
      Route<Q, A> route, BiFunction<Caller, Q, Future<A>> handler) {
    raw(route, (caller, request, _) -> handler.apply(caller, request));
  }

  <Q extends Request, A> void raw(Route<Q, A> route, RawHandler<Q, A> handler) {
    byPath.put(route.path(), new Bound<>(route, handler));
  }

  /// Registers a handler that runs on the event loop, so that it answers even while all workers
  /// wait for the directory.
  public <Q extends Request, A> void immediate(
      Route<Q, A> route, BiFunction<Caller, Q, A> handler) {
    async(route, (caller, request) -> Future.succeededFuture(handler.apply(caller, request)));
  }

  /// Registers a handler that runs on a worker thread.
  <Q extends Request, A> void blocking(Route<Q, A> route, Handler<Q, A> handler) {
    async(
        route,
        (caller, request) -> vertx.executeBlocking(() -> handler.handle(caller, request), false));
  }

  /// Refuses the routes below a path that have no handler.
  public void refuseUnhandled(String prefix, String why) {
    for (Route<?, ?> route : Routes.all()) {
      if (route.path().startsWith(prefix) && !byPath.containsKey(route.path())) {
        async(route, (_, _) -> Future.failedFuture(new IllegalArgumentException(why)));
      }
    }
  }

  Bound<?, ?> of(Route<?, ?> route) {
    return Optional.ofNullable(byPath.get(route.path()))
        .orElseThrow(() -> new IllegalStateException(route.path() + " has no handler"));
  }
}
