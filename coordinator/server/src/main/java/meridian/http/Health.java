package meridian.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.config.Contents;
import meridian.config.HealthToken;
import meridian.config.TlsConfig;
import meridian.directory.ClusterMap;
import meridian.host.HostedNode;
import meridian.host.NodeView;
import meridian.login.Caller;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.node.Room;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.runtime.DiskStatus;
import meridian.runtime.PeerStatus;
import meridian.runtime.grpc.PortGuard;
import meridian.runtime.grpc.TlsPort;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Tells load balancers and people how a node is: `GET /healthz` answers 200 if clients can be sent
/// to it, 503 if they had better be sent elsewhere, and says why in JSON. `GET /metrics` answers
/// what the node has counted since its start, as Prometheus reads it; `GET /shards` which keys its
/// shards have, and how much lies there. Anybody may look, unless there is a [HealthToken], but
/// keys are shown only to those who may read them. [Operations] are asked for at the same address.
///
/// A node is fit if for every group it holds it leads, or has a stream to who leads and is not far
/// behind; a coordinator of its own, if it has streams to a majority of every group. None is fit
/// that stands still. One whose disk is full is fit only while it leads: where nobody could take
/// over all disks are full, and clients still read and delete.
public final class Health {
  /// How far behind what it knows to be chosen a replica may be.
  private static final long LAG_MAX = 10_000;

  /// For how long a node may do nothing, not even notice that time passes.
  private static final long STILL_MICROS_MAX = 2_000_000;

  /// How long to count what lies in all shards together.
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int FIT = 200;
  private static final int UNFIT = 503;
  private static final int WHO = 401;
  public static final String SHARDS = "/shards";

  /// Prometheus 3 refuses what does not say which of its formats it is.
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4";

  private final HttpServer server;

  private Health(HttpServer server) {
    this.server = server;
  }

  /// Begins to answer.
  ///
  /// @throws IOException if the address cannot be listened on
  public static Health start(Vertx vertx, HostPort address, HostedNode node) throws IOException {
    Operations operations = new Operations(vertx, node);
    TlsConfig config = node.config().tls();
    String name = "the health address of " + node.server().self();
    Optional<TlsPort> tls =
        config
            .certificates()
            .filter(ours -> config.health())
            .map(ours -> new TlsPort(ours, ClientAuth.REQUEST, name, () -> {}));
    HttpServerOptions plain = new HttpServerOptions();
    HttpServer server =
        new PortGuard(PortGuard.Bounds.OF_HEALTH, name, () -> {})
            .server(
                vertx,
                tls.map(port -> port.secured(plain)).orElse(plain),
                request -> admit(request, vertx, node, operations));
    try {
      server
          .listen(address.port(), address.host())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException failed) {
      throw HostedNode.cannotListen(address, failed);
    }
    tls.ifPresent(port -> port.follow(vertx, server));
    return new Health(server);
  }

  /// Has the port of clients answer `meridian admin`, too, for the same people as the health
  /// address. A web page that somebody has open gets nothing there.
  public static void answerOperators(Vertx vertx, HostedNode node) {
    Operations operations = new Operations(vertx, node);
    node.server()
        .operators(
            request -> {
              if (request.headers().contains("origin")) {
                return false;
              }
              if (operations.concerns(request)) {
                admit(request, vertx, node, operations);
                return true;
              }
              boolean isStatus = SHARDS.equals(request.path());
              if (isStatus) {
                operations.whenLoggedIn(request, user -> admit(request, vertx, node, operations));
              }
              return isStatus;
            });
  }

  public int port() {
    return server.actualPort();
  }

  /// Where there is a token, it takes that or a user. Load balancers have neither, and learn only
  /// whether the node is fit.
  private static void admit(
      HttpServerRequest request, Vertx vertx, HostedNode node, Operations operations) {
    Optional<HealthToken> token = node.config().rights().healthToken();
    if (token.isEmpty()) {
      answer(request, vertx, node, operations, () -> userOf(request, node));
    } else if (token.get().isShownBy(request)) {
      answer(request, vertx, node, operations, () -> Future.succeededFuture(User.ANYBODY));
    } else if (request.path().equals("/healthz")) {
      answerFitness(request, JsonObject.of("fit", describe(node).getBoolean("fit")));
    } else if (!node.directory().store().areThereUsers()) {
      request
          .response()
          .setStatusCode(WHO)
          .putHeader("www-authenticate", "Bearer")
          .end(HealthToken.WANTED + "\n");
    } else if (operations.concerns(request)) {
      operations.answer(request);
    } else {
      operations.whenLoggedIn(
          request,
          caller ->
              answer(
                  request, vertx, node, operations, () -> Future.succeededFuture(caller.user())));
    }
  }

  /// Who has sent a request that needs no login. Without one, that is a user with no rights.
  private static Future<User> userOf(HttpServerRequest request, HostedNode node) {
    Optional<Certificates> ours = node.config().tls().certificates();
    Optional<X509Certificate> member =
        TlsPort.shownOn(request.connection())
            .filter(
                shown -> ours.flatMap(c -> c.membership().complaintAboutClient(shown)).isEmpty());
    Optional<String> authorization = Optional.ofNullable(request.getHeader("authorization"));
    boolean isAnonymous = authorization.isEmpty() && member.isEmpty();
    if ((request.isSSL() && member.isEmpty())
        || (isAnonymous && node.directory().store().areThereUsers())) {
      return Future.succeededFuture(User.NOBODY);
    }
    return node.directory()
        .logins()
        .caller(authorization, member, request.remoteAddress().hostAddress())
        .map(Caller::user)
        .otherwise(User.NOBODY);
  }

  /// @param asker looked up only where the answer depends on it
  private static void answer(
      HttpServerRequest request,
      Vertx vertx,
      HostedNode node,
      Operations operations,
      Supplier<Future<User>> asker) {
    boolean isMetrics = request.path().equals("/metrics");
    if (operations.concerns(request)) {
      operations.answer(request);
    } else if (request.path().equals(SHARDS) && request.method().equals(HttpMethod.GET)) {
      asker
          .get()
          .compose(user -> vertx.executeBlocking(() -> shards(node, user).encodePrettily()))
          .onSuccess(
              body ->
                  request.response().putHeader("content-type", "application/json").end(body + "\n"))
          .onFailure(broken -> request.response().setStatusCode(500).end(broken + "\n"));
    } else if (!isMetrics && !request.path().equals("/healthz")) {
      request.response().setStatusCode(404).end("there are /healthz, /metrics and /shards here\n");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      request.response().setStatusCode(405).end();
    } else if (isMetrics) {
      request
          .response()
          .putHeader("content-type", PROMETHEUS_TEXT)
          .end(
              node.counters().toText()
                  + damage(node)
                  + disk(node)
                  + certificates(node)
                  + ProcessMetrics.toText());
    } else {
      answerFitness(request, describe(node));
    }
  }

  private static void answerFitness(HttpServerRequest request, JsonObject body) {
    request
        .response()
        .setStatusCode(body.getBoolean("fit") ? FIT : UNFIT)
        .putHeader("content-type", "application/json")
        .end(body.encodePrettily() + "\n");
  }

  /// When certificates end, as Prometheus reads it.
  private static String certificates(HostedNode node) {
    return node.config()
        .tls()
        .certificates()
        .map(Certificates::current)
        .map(
            now -> ends("own", now.ownEnds()) + ends("authority", Optional.of(now.authorityEnds())))
        .orElse("");
  }

  private static String ends(String whose, Optional<Instant> end) {
    return end.map(
            at ->
                "meridian_certificate_expires_timestamp_seconds{of=\"%s\"} %d\n"
                    .formatted(whose, at.getEpochSecond()))
        .orElse("");
  }

  /// What was found damaged on this node's disk, as Prometheus reads it.
  private static String damage(HostedNode node) {
    List<NodeView.Replica> replicas = node.view().replicas();
    return """
    meridian_log_damages_found_total %d
    meridian_damaged_versions_met_total %d
    meridian_repairs_stored_total %d
    """
        .formatted(
            node.logDamages().size(),
            replicas.stream().mapToLong(NodeView.Replica::damagesMet).sum(),
            replicas.stream().mapToLong(NodeView.Replica::repairsStored).sum());
  }

  private static String disk(HostedNode node) {
    return node.disk()
        .map(
            disk ->
                """
                meridian_disk_free_bytes %d
                meridian_disk_full %d
                """
                    .formatted(disk.freeBytes(), disk.room() == Room.ENOUGH ? 0 : 1))
        .orElse("");
  }

  /// What is wrong with it, in a sentence that names the remedy.
  private static Optional<String> trouble(HostedNode node, boolean isStill) {
    Optional<String> disk = node.disk().map(DiskStatus::trouble).filter(why -> !why.isEmpty());
    return isStill && disk.isEmpty()
        ? Optional.of("it stands still, as when its disk does not answer")
        : disk.or(
            () ->
                node.server()
                    .features()
                    .obstacle()
                    .map(why -> "its disk is not confirmed: " + why));
  }

  /// How a node is.
  public static JsonObject describe(HostedNode node) {
    NodeView view = node.view();
    SortedMap<NodeId, PeerStatus> peers = node.server().peers();
    JsonArray shards = new JsonArray();
    boolean isStill = node.viewAgeMicros() > STILL_MICROS_MAX;
    // A server without replicas may be one that its peers refuse.
    boolean fit = !isStill && (!view.replicas().isEmpty() || reachesMajorities(node, peers));
    for (NodeView.Replica replica : view.replicas()) {
      JsonObject shard = describe(replica, peers);
      fit &= shard.getBoolean("leaderReached") && replica.lag() <= LAG_MAX;
      shards.add(shard);
    }
    Optional<String> trouble = trouble(node, isStill);
    fit &= trouble.isEmpty() || view.replicas().stream().anyMatch(NodeView.Replica::serves);
    if (node.directory().logins().isStale()) {
      fit = false;
      trouble = trouble.or(() -> Optional.of("it has not heard lately who the users are"));
    }
    Optional<Certificates> certificates = node.config().tls().certificates();
    Optional<String> withdrawn =
        certificates.flatMap(ours -> ours.current().ownWithdrawal(Instant.now()));
    if (withdrawn.isPresent()) {
      fit = false;
      trouble = withdrawn;
    }
    JsonArray others = new JsonArray();
    peers.values().forEach(peer -> others.add(describe(peer)));
    JsonObject body = new JsonObject().put("fit", fit);
    trouble.ifPresent(why -> body.put("trouble", why));
    certificates.ifPresent(ours -> describe(ours, body));
    node.directory()
        .store()
        .sinceHeard()
        .ifPresent(age -> body.put("usersHeardMillisAgo", age.toMillis()));
    return body.put("node", view.node().toString())
        .put("region", view.region().name())
        .put("cluster", node.config().cluster().name())
        .put("featuresInUse", new JsonArray(List.copyOf(node.featuresInUse())))
        .put("inFlight", view.inFlight())
        .put("shards", shards)
        .put("peers", others);
  }

  /// Shows which files a node has loaded, so that an operator knows when to take the next step.
  private static void describe(Certificates ours, JsonObject body) {
    Credentials current = ours.current();
    JsonObject tls = new JsonObject();
    current
        .own()
        .ifPresent(
            own -> tls.put("signedBy", own.chain().getFirst().getIssuerX500Principal().getName()));
    current.expiry().ifPresent(expiry -> tls.put("expires", expiry.at().toString()));
    tls.put("trusts", new JsonArray(current.authorityNames()))
        .put("revoked", current.revokedCount())
        .put("revokedButUnlisted", current.unlistedCount());
    body.put("tls", tls);
    ours.warning().ifPresent(warning -> body.put("warning", warning));
  }

  private static JsonObject describe(
      NodeView.Replica replica, SortedMap<NodeId, PeerStatus> peers) {
    return new JsonObject()
        .put("shard", replica.shard().number())
        .put("leader", replica.ballot().leader().number())
        .put("leads", replica.serves())
        .put("leaderReached", replica.serves() || isReached(replica.ballot().leader(), peers))
        .put("waitsForAllNodes", replica.isNewcomer())
        .put("ballot", replica.ballot().toString())
        .put("slotLast", replica.slotLast())
        .put("chosen", replica.chosen())
        .put("applied", replica.applied())
        .put("lag", replica.lag());
  }

  /// Which keys each of a node's shards has, and how much lies there.
  private static JsonObject shards(HostedNode node, User asker) {
    long endNanos = System.nanoTime() + COUNT_NANOS;
    SortedMap<NodeId, PeerStatus> peers = node.server().peers();
    JsonArray shards = new JsonArray();
    for (NodeView.Replica replica : node.view().replicas()) {
      if (!replica.shard().equals(ShardId.DIRECTORY)) {
        JsonObject shard = describe(replica, peers).put("keys", keys(replica.range(), asker));
        node.amount(replica.shard(), () -> System.nanoTime() < endNanos)
            .ifPresent(
                amount ->
                    shard.put("storedBytes", amount.bytes()).put("isAllCounted", amount.isAll()));
        shards.add(shard);
      }
    }
    return new JsonObject().put("node", node.view().node().toString()).put("shards", shards);
  }

  /// The boundaries of a shard are keys or their prefixes, so they take the right to read them.
  private static String keys(KeyRange range, User asker) {
    boolean mayRead =
        Stream.concat(Stream.of(range.start()), range.end().stream())
            .allMatch(bound -> bound.isEmpty() || asker.may(Right.READ, KeyRange.point(bound)));
    return mayRead ? Contents.keys(range) : "hidden";
  }

  private static JsonObject describe(PeerStatus peer) {
    JsonObject body =
        new JsonObject()
            .put("node", peer.node().toString())
            .put("region", peer.region().name())
            .put("connected", peer.connected());
    peer.rttMicros().ifPresent(rtt -> body.put("rttMicros", rtt));
    return peer.trouble().isEmpty() ? body : body.put("trouble", peer.trouble());
  }

  private static boolean isReached(NodeId node, SortedMap<NodeId, PeerStatus> peers) {
    PeerStatus peer = peers.get(node);
    return peer != null && peer.connected();
  }

  private static boolean reachesMajorities(HostedNode node, SortedMap<NodeId, PeerStatus> peers) {
    for (ClusterMap.Shard shard : node.map().map().shards().values()) {
      long reached = shard.members().stream().filter(member -> isReached(member, peers)).count();
      if (reached < shard.shard().majority()) {
        return false;
      }
    }
    return true;
  }
}
