package meridian.server.console;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import meridian.admin.AdminException;
import meridian.admin.ConsoleRequest;
import meridian.admin.Request;
import meridian.admin.ResponseFormat;
import meridian.admin.Route;
import meridian.admin.RouteAccess;
import meridian.admin.Routes;
import meridian.client.MeridianException;
import meridian.model.ErrorReason;
import meridian.server.auth.Caller;
import meridian.server.host.HostedNode;
import meridian.server.http.ApiRouter;
import meridian.server.http.VirtualThreads;

/// Serves the web console of a node below `/console/`.
public final class Console {
  public static final String PATH = "/console/";

  private static final String API = PATH + "api/";

  /// The labels of the controls, by group.
  public record Buttons(SortedMap<String, List<String>> groups) {}

  /// The answer to a login.
  ///
  /// @param ticket see [Tickets]
  public record Login(String ticket) {}

  private static final Route<Request.None, Login> LOGIN =
      route("login", RouteAccess.USER, Request.None.class, ResponseFormat.compact(Login.class));
  private static final Route<ConsoleRequest.Logout, Login> LOGOUT =
      route(
          "logout",
          RouteAccess.USER,
          ConsoleRequest.Logout.class,
          ResponseFormat.compact(Login.class));
  private static final Route<Request.None, KeyBrowser.Readable> READABLE =
      route(
          "readable",
          RouteAccess.USER,
          Request.None.class,
          ResponseFormat.compact(KeyBrowser.Readable.class));
  private static final Route<ConsoleRequest.Keys, KeyBrowser.Page> KEYS =
      route(
          "keys",
          RouteAccess.USER,
          ConsoleRequest.Keys.class,
          ResponseFormat.compact(KeyBrowser.Page.class));
  private static final Route<ConsoleRequest.Value, Bytes> VALUE =
      route("value", RouteAccess.USER, ConsoleRequest.Value.class, Bytes.FORMAT);
  private static final Route<ConsoleRequest.Sql, Rows> SQL =
      route("sql", RouteAccess.USER, ConsoleRequest.Sql.class, Rows.FORMAT);
  private static final Route<ConsoleRequest.Control, Buttons> CONTROLS =
      route(
          "controls",
          RouteAccess.ADMIN,
          ConsoleRequest.Control.class,
          ResponseFormat.compact(Buttons.class));

  private final HostedNode node;
  private final FaultControls controls;
  private final ApiRouter router;

  /// Allows one key or SQL query at a time, to bound the memory and CPU that the console takes from
  /// the server.
  private final Semaphore reader = new Semaphore(1);

  public Console(Vertx vertx, HostedNode node, FaultControls controls) {
    this.node = node;
    this.controls = controls;
    this.router = ApiRouter.ofHealthAddress(vertx, node);
  }

  /// Answers a request if it is for the console, and returns whether it is.
  public boolean tryHandle(HttpServerRequest http) {
    String path = String.valueOf(http.path());
    // Redirect only browsers from the root path; health probes still get a 404 there.
    boolean isBrowser = String.valueOf(http.getHeader("accept")).contains("text/html");
    if (path.equals("/console") || (path.equals("/") && isBrowser)) {
      http.response()
          .setStatusCode(HttpURLConnection.HTTP_MOVED_TEMP)
          .putHeader("location", "console/")
          .end();
      return true;
    }
    if (!path.startsWith(PATH)) {
      return false;
    }
    BrowserGuard.protect(http.response());
    if (path.startsWith(API)) {
      BrowserGuard.refusal(http, node)
          .ifPresentOrElse(
              why -> ApiRouter.fail(http, new AdminException(ErrorReason.PERMISSION_DENIED, why)),
              () -> serveApi(path.substring(API.length()), http));
    } else {
      Assets.send(
          path.equals(PATH) ? "index.html" : path.substring(PATH.length()), http.response());
    }
    return true;
  }

  private void serveApi(String name, HttpServerRequest http) {
    try {
      Tickets.redeem(http);
    } catch (AdminException ended) {
      ApiRouter.fail(http, ended);
      return;
    }
    switch (name) {
      case "status" -> router.serve(Routes.STATUS, http);
      case "map" -> router.serve(Routes.MAP, http);
      case "events" -> router.serve(Routes.EVENTS, http);
      case "activity" -> router.serve(Routes.SQL_ACTIVITY, http);
      case "tables" -> router.serve(Routes.SQL_TABLES, http);
      case "key-names" -> router.serve(Routes.SQL_KEY_NAMES, http);
      case "login" ->
          router.serve(
              LOGIN, http, (_, _) -> Future.succeededFuture(new Login(Tickets.issue(http))));
      case "logout" ->
          router.serve(
              LOGOUT,
              http,
              (_, logout) -> {
                Tickets.revoke(logout.ticket());
                return Future.succeededFuture(new Login(""));
              });
      case "readable" ->
          router.serve(
              READABLE,
              http,
              (caller, _) -> VirtualThreads.call(() -> browser(caller, http).readable()));
      case "keys" ->
          router.serve(KEYS, http, (caller, keys) -> read(() -> browser(caller, http).page(keys)));
      case "value" ->
          router.serve(
              VALUE, http, (caller, value) -> read(() -> browser(caller, http).value(value)));
      case "sql" ->
          router.serve(
              SQL,
              http,
              (_, sql) -> read(() -> QueryProcess.run(DataAccess.uri(node, http), sql.text())));
      case "controls" ->
          router.serve(
              CONTROLS, http, (_, request) -> VirtualThreads.call(() -> press(request, http)));
      default -> ApiRouter.fail(http, new AdminException(ErrorReason.NOT_FOUND, "unknown path"));
    }
  }

  private KeyBrowser browser(Caller caller, HttpServerRequest http) throws AdminException {
    return new KeyBrowser(DataAccess.uri(node, http), caller.user(), node.sqlSchema());
  }

  private <T> Future<T> read(Callable<T> work) {
    if (!reader.tryAcquire()) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.RESOURCE_EXHAUSTED,
              "a server runs one console query at a time: try again"));
    }
    return VirtualThreads.call(work)
        .andThen(_ -> reader.release())
        .recover(
            failure ->
                Future.failedFuture(
                    failure instanceof MeridianException read
                        ? new AdminException(read.errorReason(), String.valueOf(read.getMessage()))
                        : failure));
  }

  private Buttons press(ConsoleRequest.Control request, HttpServerRequest http) throws IOException {
    if (request.id().isPresent()) {
      String label = request.id().get();
      controls.current().stream()
          .filter(control -> control.label().equals(label))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("'" + label + "' is not available now"))
          .action()
          .run(DataAccess.login(http).orElse(""));
    }
    return new Buttons(
        controls.current().stream()
            .collect(
                Collectors.groupingBy(
                    FaultControls.Control::group,
                    TreeMap::new,
                    Collectors.mapping(FaultControls.Control::label, Collectors.toList()))));
  }

  private static <Q extends Request, A> Route<Q, A> route(
      String name, RouteAccess access, Class<Q> request, ResponseFormat<A> answer) {
    return new Route<>("POST", API + name, access, false, request, answer, name);
  }
}
