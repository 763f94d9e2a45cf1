package meridian.http;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.client.MeridianException;
import meridian.client.UnknownOutcomeException;
import meridian.directory.Refused;
import meridian.host.HostedNode;
import meridian.login.Caller;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.rights.User;
import meridian.runtime.Authenticator;
import meridian.runtime.grpc.TlsPort;

/// What an operator can have a node do over HTTP. `POST /leaders/s1?pin=n2` has n2 lead s1 whatever
/// the load, and `?pin=none` lets the load decide. `POST /upgrade/finish` has the cluster use what
/// only this release knows. `GET /hot-keys` tells which keys many wanted at once. [UserOperations]
/// have their own rules. All others take an administrator where there are users. Over TLS
/// everything takes a certificate of the cluster. 200 says that it is done, anything else what is
/// wrong.
public final class Operations {
  private static final int OK = 200;
  private static final int WRONG = 400;
  private static final int WHO = 401;
  private static final int FORBIDDEN = 403;

  private static final int UNREACHABLE = 503;

  private static final int BODY_BYTES_MAX = 256 * 1024;

  private static final String LEADERS = "/leaders/";
  private static final String UPGRADE = "/upgrade/finish";

  public static final String HOT_KEYS = "/hot-keys";

  /// What a node says in the end.
  private record Answer(int status, String text) {
    static Answer of(Optional<String> complaint, String done) {
      return new Answer(complaint.isPresent() ? WRONG : OK, complaint.orElse(done));
    }
  }

  private final Vertx vertx;
  private final HostedNode node;
  private final MapOperations map;
  private final UserOperations users;

  Operations(Vertx vertx, HostedNode node) {
    this.vertx = vertx;
    this.node = node;
    this.map = new MapOperations(node);
    this.users = new UserOperations(node.directory());
  }

  /// Whether a request is for here.
  boolean concerns(HttpServerRequest request) {
    boolean isPost = request.method().equals(HttpMethod.POST);
    return (isPost && request.path().startsWith(LEADERS))
        || (isPost && request.path().equals(UPGRADE))
        || request.path().equals(HOT_KEYS)
        || List.of(MapOperations.MAP, MapOperations.EVENTS, MapOperations.PLAN)
            .contains(request.path())
        || (isPost && request.path().startsWith(MapOperations.MAP))
        || UserOperations.isList(request.path())
        || (isPost && UserOperations.isChange(request.path()));
  }

  void answer(HttpServerRequest request) {
    Optional<String> stranger = stranger(request);
    if (stranger.isPresent()) {
      request.response().setStatusCode(FORBIDDEN).end(stranger.get() + "\n");
      return;
    }
    Future<Buffer> body = body(request);
    whenLoggedIn(
        request,
        caller ->
            body.compose(content -> carryOut(caller, request, content))
                .otherwise(Operations::explain)
                .onSuccess(
                    said -> {
                      note(caller.user(), request, body.otherwise(Buffer.buffer()).result(), said);
                      request.response().setStatusCode(said.status()).end(said.text() + "\n");
                    }));
  }

  /// Goes on with whoever sent a request, or answers why they are not let in.
  void whenLoggedIn(HttpServerRequest request, Consumer<Caller> then) {
    node.directory()
        .logins()
        .caller(
            Optional.ofNullable(request.getHeader("authorization")),
            TlsPort.shownOn(request.connection()).filter(shown -> stranger(request).isEmpty()),
            request.remoteAddress().hostAddress())
        .onSuccess(then::accept)
        .onFailure(
            why ->
                request
                    .response()
                    .putHeader("www-authenticate", "Basic realm=\"meridian\"")
                    .setStatusCode(why instanceof Authenticator.NotLetIn ? WHO : UNREACHABLE)
                    .end(why.getMessage() + "\n"));
  }

  private static Answer explain(Throwable failure) {
    String why = String.valueOf(failure.getMessage());
    return switch (failure) {
      case UserOperations.Forbidden forbidden -> new Answer(FORBIDDEN, why);
      case IllegalArgumentException wrong -> new Answer(WRONG, why);
      case MeridianException silent -> unreachable(silent);
      default -> new Answer(500, why);
    };
  }

  /// Notes who has changed something, or had no right to.
  private void note(User who, HttpServerRequest request, Buffer content, Answer said) {
    String address = request.remoteAddress().hostAddress();
    JsonObject more = JsonObject.of("request", request.uri());
    if (said.status() == FORBIDDEN) {
      node.directory().audit().note("refused", who.name(), address, more.put("why", said.text()));
    } else if (request.method().equals(HttpMethod.POST) && said.status() == OK) {
      // Only a change of users has read the content; anything may stand there otherwise.
      boolean isTold = UserOperations.isChange(request.path()) && content.length() > 0;
      JsonObject what = isTold ? content.toJsonObject() : new JsonObject();
      what.remove(UserOperations.PASSWORD);
      node.directory().audit().note("change", who.name(), address, more.put("with", what));
    }
  }

  /// What a request carries. Nobody knows yet who has sent it, so that it may not be long.
  private static Future<Buffer> body(HttpServerRequest request) {
    Promise<Buffer> whole = Promise.promise();
    Buffer read = Buffer.buffer();
    request.exceptionHandler(whole::tryFail);
    request.handler(
        part -> {
          if (read.length() + part.length() <= BODY_BYTES_MAX) {
            read.appendBuffer(part);
          } else {
            whole.tryFail(
                new IllegalArgumentException(
                    "the request has more than " + BODY_BYTES_MAX + " bytes: send less at a time"));
          }
        });
    request.endHandler(ended -> whole.tryComplete(read));
    return whole.future();
  }

  /// Why somebody may change nothing, if he may not.
  private Optional<String> stranger(HttpServerRequest request) {
    if (!request.isSSL()) {
      return Optional.empty();
    }
    Optional<X509Certificate> shown = TlsPort.shownOn(request.connection());
    if (shown.isEmpty()) {
      return Optional.of("whoever changes something must show a certificate of this cluster");
    }
    return node.config()
        .tls()
        .certificates()
        .flatMap(ours -> ours.membership().complaintAboutClient(shown.get()))
        .map(what -> "your certificate " + what);
  }

  private Future<Answer> carryOut(Caller caller, HttpServerRequest request, Buffer content) {
    String path = request.path();
    if (UserOperations.isList(path) || UserOperations.isChange(path)) {
      return vertx.executeBlocking(
          () -> new Answer(OK, users.answer(caller, path, content)), false);
    }
    if (!caller.user().isAdmin()) {
      return Future.failedFuture(UserOperations.Forbidden.notAdmin(caller.user()));
    }
    if (path.startsWith(LEADERS)) {
      String shard = path.substring(LEADERS.length());
      return Future.succeededFuture(Answer.of(pin(shard, request.getParam("pin", "")), "told"));
    }
    if (path.equals(UPGRADE)) {
      return node.finishUpgrade().map(complaint -> Answer.of(complaint, "finished"));
    }
    if (path.startsWith(MapOperations.MAP)) {
      return change(path, request.params());
    }
    return Future.succeededFuture(new Answer(OK, hotKeys()));
  }

  private Future<Answer> change(String path, MultiMap asked) {
    return vertx
        .executeBlocking(() -> map.answer(path, asked), false)
        .map(said -> new Answer(OK, said))
        .recover(
            wrong ->
                wrong instanceof MeridianException
                    ? Future.succeededFuture(unreachable(wrong))
                    : wrong instanceof Refused
                        ? Future.succeededFuture(
                            new Answer(WRONG, String.valueOf(wrong.getMessage())))
                        : Future.failedFuture(wrong));
  }

  /// Rule C12.
  private static Answer unreachable(Throwable why) {
    String detail =
        why instanceof UnknownOutcomeException
            ? "it has not confirmed the change, which may still take effect."
                + " Check the result before you repeat the command"
            : why.getMessage();
    return new Answer(UNREACHABLE, "the directory cannot be reached: " + detail);
  }

  /// @return what is wrong, if something is
  private Optional<String> pin(String shard, String to) {
    boolean none = to.equals("none");
    if (!shard.matches("s\\d{1,9}") || !(none || to.matches("n\\d{1,9}"))) {
      return Optional.of("want a shard and a node, as /leaders/s1?pin=n2, or pin=none");
    }
    return node.pinLeader(
        new ShardId(Integer.parseInt(shard.substring(1))),
        none ? Optional.empty() : Optional.of(new NodeId(Long.parseLong(to.substring(1)))));
  }

  /// A line for each key that many wanted at once: how often somebody waited for it, and the key.
  private String hotKeys() {
    return node.view().wanted().stream()
        .map(wanted -> wanted.times() + " " + wanted.key())
        .collect(Collectors.joining("\n"));
  }
}
