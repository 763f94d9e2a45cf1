package meridian.federation.http;

import io.vertx.core.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.federation.archive.Segment;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.FederatedServer;
import meridian.model.ErrorReason;
import meridian.model.ShardId;
import meridian.server.http.Handlers;
import meridian.server.http.VirtualThreads;

/// Serves a federated server's segments and configurations.
record FederatedLedgerRoutes(FederatedServer server) {
  private static final long WAIT_SECONDS = 5;

  void register(Handlers handlers) {
    handlers.async(
        Routes.FEDERATION_LINEAGE, (_, _) -> server.access().call((node, _, _) -> lineage(node)));
    handlers.async(
        Routes.LEDGER_SEGMENT,
        (_, request) ->
            request.node().isPresent()
                ? Future.failedFuture(
                    new IllegalArgumentException("a federated server does not forward: omit node"))
                : segment(new ShardId(request.shard()), request.from(), System.nanoTime()));
    handlers.async(Routes.LEDGER_PRUNE, (_, request) -> new PruningRoute(server).consent(request));
    handlers.refuseUnhandled(
        "/ledger", "learners and the ledger commands require --cluster in a federation");
  }

  private static byte[] lineage(FederatedNode node) {
    return ConfigurationHistory.encode(
        node.identity().domain().federation(), node.configurations().all());
  }

  /// Polls, once per tick of the node, for the segment that contains `height`.
  private Future<byte[]> segment(ShardId shard, long height, long startNanos) {
    if (server.access().view().hasPruned(shard.number(), height)) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.SNAPSHOT_TOO_OLD,
              "block %d of %s is pruned: use or extend a copy of a member's export"
                  .formatted(height, shard)));
    }
    if (System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(WAIT_SECONDS)) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.UNAVAILABLE,
              "block %d of %s is not committed yet, or too few members are reachable to restore it: check `meridian federation status`"
                  .formatted(height, shard)));
    }
    return server
        .access()
        .call((node, _, _) -> read(node, shard, height))
        .compose(
            found ->
                found.isPresent()
                    ? VirtualThreads.call(found.get()::encode)
                    : segment(shard, height, startNanos));
  }

  private static Optional<Segment> read(FederatedNode node, ShardId shard, long height) {
    if (height < 1) {
      throw new IllegalArgumentException("from must be at least 1");
    }
    return replica(node, shard).archive().read(height);
  }

  static FederatedReplica replica(FederatedNode node, ShardId shard) {
    return node.replica(shard)
        .orElseThrow(() -> new IllegalArgumentException("this server has no shard " + shard));
  }
}
