package meridian.server.http;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.HealthReport;
import meridian.admin.NodeShards;
import meridian.admin.ReplicaStatus;
import meridian.admin.Routes;
import meridian.admin.Serving;
import meridian.config.ShardDescriptions;
import meridian.control.RecoveryGate;
import meridian.directory.ClusterMap;
import meridian.directory.RecoveryState;
import meridian.directory.SiblingMapOperations;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.participant.leaderless.LeaderlessObstacle;
import meridian.rights.Right;
import meridian.rights.User;
import meridian.runtime.DiskStatus;
import meridian.runtime.PeerStatus;
import meridian.server.host.DirectoryServices;
import meridian.server.host.HostedNode;
import meridian.server.host.NodeGroup;
import meridian.server.host.NodeView;
import meridian.storage.tables.ShardSizeScanner;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Reports a node's health and replicas.
///
/// A server is healthy if each of its replicas leads, or is connected to its leader and not far
/// behind. A node without replicas must reach a majority of every shard. A stalled node is never
/// healthy.
///
/// A server with a full disk is healthy only while it leads a shard. Such a server tries to hand
/// over leadership, so if it still leads, no other server could take over. Clients can still read
/// and delete through it.
public final class HealthRoutes {
  /// The most chosen log entries that a healthy replica has not applied.
  private static final long LAG_MAX = 10_000;

  /// A node whose loop has not run for this long is stalled.
  public static final long STALL_MICROS = 2_000_000;

  /// The time limit for measuring the size of all shards.
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private HealthRoutes() {}

  static void register(Handlers handlers, Vertx vertx, HostedNode node) {
    handlers.immediate(
        Routes.HEALTH,
        (caller, _) ->
            caller.user().isAdmin()
                ? ofServer(node.group())
                : ofServer(node.group()).withoutDetails());
    handlers.async(Routes.SERVING, (_, _) -> serving(node.view()));
    // These requests run one at a time, so that anonymous callers cannot occupy every worker.
    handlers.async(
        Routes.SHARDS,
        (caller, _) -> vertx.executeBlocking(() -> shards(node.group(), caller.user())));
  }

  private static Future<Serving> serving(NodeView view) {
    return view.knowsTime()
        ? Future.succeededFuture(new Serving(view.whyCutOff()))
        : Future.failedFuture(
            new AdminException(
                ErrorReason.UNAVAILABLE, "it has not reached a majority of the servers yet"));
  }

  /// Combines the health of a server's first node and its siblings (the additional nodes in the
  /// same process). Skips a sibling that is still joining and has no replicas.
  private static HealthReport ofServer(NodeGroup group) {
    return group.siblings().stream()
        .filter(
            node ->
                !node.view().replicas().isEmpty()
                    || node.map().map().replicasOf(node.server().self()) > 0)
        .map(HealthRoutes::report)
        .reduce(report(group.first()), HealthReport::withSibling);
  }

  public static HealthReport report(HostedNode node) {
    NodeView view = node.view();
    SortedMap<NodeId, PeerStatus> peers = node.server().peers();
    List<ReplicaStatus> replicas =
        view.replicas().stream()
            .map(replica -> status(replica, peers, Optional.empty(), Optional.empty()))
            .toList();
    boolean isStalled = node.viewAgeMicros() > STALL_MICROS;
    // Check connectivity even without replicas, since the peers may be refusing this server.
    boolean isConnected =
        replicas.isEmpty()
            ? reachesMajorities(node, peers)
            : replicas.stream().allMatch(each -> each.leaderReached() && each.lag() <= LAG_MAX);
    Optional<String> disk = diskTrouble(node, isStalled);
    Optional<String> stale = loginTrouble(node);
    Optional<Certificates> certificates = node.config().tls().certificates();
    Optional<String> withdrawn =
        certificates.flatMap(ours -> ours.current().ownWithdrawal(Instant.now()));
    Optional<String> missing = missingSibling(node);
    boolean isUsable = disk.isEmpty() || replicas.stream().anyMatch(ReplicaStatus::leads);
    return new HealthReport(
        !isStalled
            && isConnected
            && view.whyCutOff().isEmpty()
            && isUsable
            && stale.isEmpty()
            && withdrawn.isEmpty()
            && missing.isEmpty(),
        withdrawn.or(() -> disk).or(() -> stale).or(() -> missing).or(view::whyCutOff),
        certificates.map(ours -> tls(ours.current())),
        certificates.flatMap(Certificates::warning),
        node.directory().store().timeSinceRefresh().map(Duration::toMillis),
        Optional.of(view.node().toString()),
        Optional.of(view.region().name()),
        Optional.of(node.config().cluster().name()),
        Optional.of(List.copyOf(node.featuresInUse())),
        Optional.of(view.inFlight()),
        Optional.of(replicas),
        Optional.of(peers.values().stream().map(HealthRoutes::peer).toList()),
        node.gateway());
  }

  /// Reports a sibling node that has replicas but is not running. This makes the server unhealthy,
  /// so that a rolling restart does not stop the next server while these replicas are down.
  private static Optional<String> missingSibling(HostedNode node) {
    ClusterMap map = node.map().map();
    return SiblingMapOperations.of(map, node.server().self()).stream()
        .map(ClusterMap.Node::id)
        .filter(id -> map.replicasOf(id) > 0 && node.group().named(id.toString()).isEmpty())
        .findFirst()
        .map(
            id ->
                ("its node %s has replicas but is not running: if its directory under siblings/ is"
                        + " lost, drain and retire it")
                    .formatted(id));
  }

  /// Returns the reason if this node currently refuses every client. This makes the node unhealthy,
  /// so that a rolling restart does not stop the next server until clients can log in here.
  private static Optional<String> loginTrouble(HostedNode node) {
    if (RecoveryState.isRecovering(node.map().map(), node.server().features().epoch())) {
      return Optional.of(RecoveryGate.MESSAGE);
    }
    Optional<String> conflict = node.server().features().conflict();
    if (conflict.isPresent()) {
      return conflict;
    }
    DirectoryServices directory = node.directory();
    if (directory.logins().isStale()) {
      return Optional.of("its list of users is stale");
    }
    return directory.store().areThereUsers() && directory.store().users().isEmpty()
        ? Optional.of("it has not read the list of users yet")
        : Optional.empty();
  }

  private static Optional<String> diskTrouble(HostedNode node, boolean isStalled) {
    Optional<String> disk = node.disk().map(DiskStatus::trouble).filter(why -> !why.isEmpty());
    return isStalled && disk.isEmpty()
        ? Optional.of("it is stalled, possibly by an unresponsive disk")
        : disk.or(
            () ->
                node.server()
                    .features()
                    .obstacle()
                    .map(why -> "its disk is not confirmed: " + why));
  }

  public static HealthReport.Tls tls(Credentials current) {
    return new HealthReport.Tls(
        current.own().map(own -> own.chain().getFirst().getIssuerX500Principal().getName()),
        current.expiry().map(expiry -> expiry.at().toString()),
        current.authorityNames(),
        current.revokedCount(),
        current.unlistedCount());
  }

  public static HealthReport.Peer peer(PeerStatus peer) {
    return new HealthReport.Peer(
        peer.node().toString(),
        peer.region().name(),
        peer.connected(),
        peer.rttMicros(),
        Optional.of(peer.trouble()).filter(text -> !text.isEmpty()));
  }

  private static ReplicaStatus status(
      NodeView.Replica replica,
      SortedMap<NodeId, PeerStatus> peers,
      Optional<String> keys,
      Optional<ShardSizeScanner.Amount> size) {
    return new ReplicaStatus(
        replica.shard().number(),
        replica.ballot().leader().number(),
        replica.serves(),
        replica.serves() || isReached(replica.ballot().leader(), peers),
        replica.isNewcomer(),
        replica.ballot().toString(),
        replica.slotLast(),
        replica.chosen(),
        replica.applied(),
        replica.lag(),
        keys,
        size.map(ShardSizeScanner.Amount::bytes),
        size.map(ShardSizeScanner.Amount::isAll),
        replica.isLeaderless() ? Optional.of(true) : Optional.empty(),
        replica.leaderlessObstacle().map(LeaderlessObstacle::label));
  }

  private static NodeShards shards(NodeGroup group, User user) {
    long endNanos = System.nanoTime() + COUNT_NANOS;
    return new NodeShards(
        group.first().view().node().toString(),
        group.all().stream().flatMap(node -> shards(node, user, endNanos)).toList());
  }

  private static Stream<ReplicaStatus> shards(HostedNode node, User user, long endNanos) {
    SortedMap<NodeId, PeerStatus> peers = node.server().peers();
    return node.view().replicas().stream()
        .filter(replica -> !replica.shard().equals(ShardId.DIRECTORY))
        .map(
            replica ->
                status(
                    replica,
                    peers,
                    Optional.of(keys(replica.range(), user)),
                    node.storedSize(replica.shard(), () -> System.nanoTime() < endNanos)));
  }

  /// Describes a shard's key range. Its boundaries reveal keys or key prefixes, so the result is
  /// `hidden` unless the user may read both.
  static String keys(KeyRange range, User user) {
    boolean mayRead =
        Stream.concat(Stream.of(range.start()), range.end().stream())
            .allMatch(bound -> bound.isEmpty() || user.may(Right.READ, KeyRange.point(bound)));
    return mayRead ? ShardDescriptions.keys(range) : "hidden";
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
