package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.identity.Gatekeeper;
import meridian.identity.Greeting;
import meridian.model.ErrorReason;
import meridian.server.auth.RebuildPermit;
import meridian.server.host.HostedNode;
import meridian.storage.Feature;

/// Delays admin requests until the node knows whether the cluster has users.
///
/// A coordinator, or a server with a new disk, learns this from the first peer that it reaches.
/// Without the barrier, such a node would admit a request without a login, and execute it once a
/// peer connects. The same applies to a server that was down when the first user was created.
record AuthDiscoveryBarrier(HostedNode node) {
  private static final List<Route<?, ?>> DIRECTORY_READS =
      List.of(Routes.USERS, Routes.ROLES, Routes.TOKENS, Routes.FEEDS, Routes.EVENTS);

  private static final List<Route<?, ?>> REBUILDS = List.of(Routes.REBUILD, Routes.RECOVER);

  private static final String REBUILD_REMEDY =
      ". If they are lost, create the file "
          + RebuildPermit.FILE
          + " in this server's data directory: it cannot tell whether a rebuild needs a login";

  /// Whether the route must wait: changes and directory reads do. Other reads stay available, so
  /// that an operator can diagnose a node that finds no peer.
  static boolean mustPrecede(Route<?, ?> route) {
    // Creating a cluster has no effect on one that exists, and so could have users.
    return (route.isAudited() && !route.equals(Routes.INIT)) || DIRECTORY_READS.contains(route);
  }

  /// Waits a few seconds to learn whether there are users, and otherwise fails with an
  /// [AdminException].
  Future<Void> await(Route<?, ?> route, HttpServerRequest http) {
    return awaitPeer()
        .compose(_ -> mayPrecedeDirectory(route, http))
        .compose(may -> may ? Future.succeededFuture() : awaitDirectory(route));
  }

  /// Whether the request may run before this node has reached the directory. Rebuilds and
  /// membership changes may, because they can be needed to repair the directory. The node must
  /// instead be connected to a majority of the servers, from which it learns whether the cluster
  /// has users. A rebuild that passes [#mayRebuildInIsolation] does not need that majority.
  private Future<Boolean> mayPrecedeDirectory(Route<?, ?> route, HttpServerRequest http) {
    boolean isRebuild = REBUILDS.contains(route);
    if (isRebuild && mayRebuildInIsolation(route, http)) {
      return Future.succeededFuture(true);
    }
    return isRebuild || route.equals(Routes.MEMBERS)
        ? node.server().ask(Gatekeeper::reachesMajority)
        : Future.succeededFuture(false);
  }

  /// Whether a rebuild request may run without contacting other servers. It may if this node
  /// already requires a login or health token, which [HttpAuthenticator] checks afterward; if the
  /// operator has created a [RebuildPermit] file; or if the request changes nothing.
  private boolean mayRebuildInIsolation(Route<?, ?> route, HttpServerRequest http) {
    if (node.directory().store().areThereUsers()
        || node.config().rights().healthToken().isPresent()
        || node.group().first().config().data().filter(RebuildPermit::isIn).isPresent()) {
      return true;
    }
    return route.equals(Routes.RECOVER)
        ? Routes.RECOVER.parse(http.path(), http.params(), "").dry()
        : Routes.REBUILD.parse(http.path(), http.params(), "").dry();
  }

  private Future<Void> awaitDirectory(Route<?, ?> route) {
    String why =
        "the directory cannot be reached since %s started: start the other servers, and try again"
                .formatted(node.server().self())
            + (REBUILDS.contains(route) ? REBUILD_REMEDY : "");
    return node.directory()
        .restartCheck()
        .await()
        .compose(
            isKnown ->
                isKnown
                    ? Future.succeededFuture()
                    : Future.failedFuture(new AdminException(ErrorReason.UNAVAILABLE, why)));
  }

  private Future<Void> awaitPeer() {
    if (complaint(node.server().features().greeting()).isEmpty()) {
      return Future.succeededFuture();
    }
    return node.server()
        .askWithAll(gatekeeper -> complaint(gatekeeper.greeting()))
        .compose(
            why ->
                why.isEmpty()
                    ? Future.succeededFuture()
                    : Future.failedFuture(new AdminException(ErrorReason.UNAVAILABLE, why.get())));
  }

  /// Returns an error until a peer has told this node which features, such as authentication, the
  /// cluster uses. Normally a node knows the features once its identity is confirmed. A server that
  /// joined an existing cluster, however, counts as confirmed from the start. For such a server,
  /// also require that it knows `CONFIGURATIONS` to be in use: every join needs that feature, so
  /// its absence means that the server has not yet learned the cluster's features.
  private Optional<String> complaint(Greeting own) {
    boolean hasJoined =
        node.config().node().filter(id -> node.config().cluster().node(id).isEmpty()).isPresent();
    return own.identity().isConfirmed() && (!hasJoined || own.uses(Feature.CONFIGURATIONS))
        ? Optional.empty()
        : Optional.of(
            node.server().self() + " is not confirmed yet: start the other servers, and try again");
  }
}
