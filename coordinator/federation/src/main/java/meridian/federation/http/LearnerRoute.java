package meridian.federation.http;

import io.vertx.core.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.FederationRequest;
import meridian.federation.archive.ChainPage;
import meridian.federation.node.ByzantineFault;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.FederatedServer;
import meridian.model.ErrorReason;
import meridian.model.ShardId;
import meridian.server.http.VirtualThreads;

/// Serves a federated server's blocks to learners.
record LearnerRoute(FederatedServer server) {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// @param isApplied whether the replica has the block, although its archive may still be loading
  ///   it
  private record Lookup(Optional<ChainPage> page, boolean isApplied, ByzantineFault fault) {}

  Future<byte[]> blocks(FederationRequest.Blocks request) {
    if (request.from() < 1) {
      return Future.failedFuture(new IllegalArgumentException("from must be at least 1"));
    }
    if (server.access().view().hasPruned(request.shard(), request.from())) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.SNAPSHOT_TOO_OLD,
              "block %d of s%d is pruned: start from a copy of a current learner's directory"
                  .formatted(request.from(), request.shard())));
    }
    return poll(request, System.nanoTime());
  }

  private Future<byte[]> poll(FederationRequest.Blocks request, long startNanos) {
    return server
        .access()
        .call((node, _, _) -> lookUp(node, request))
        .compose(
            found -> {
              if (found.page.isPresent()) {
                return VirtualThreads.call(() -> encode(found.page.orElseThrow(), found.fault));
              }
              return found.isApplied && System.nanoTime() - startNanos < WAIT_NANOS
                  ? poll(request, startNanos)
                  : Future.succeededFuture(new byte[0]);
            });
  }

  private Lookup lookUp(FederatedNode node, FederationRequest.Blocks request) {
    Optional<FederatedReplica> holder =
        node.replica(new ShardId(request.shard()))
            .filter(replica -> replica.isAvailable() && replica.appliedHeight() >= request.from());
    return new Lookup(
        holder.flatMap(replica -> replica.archive().readFrom(request.from())),
        holder.isPresent(),
        server.access().fault());
  }

  private static byte[] encode(ChainPage page, ByzantineFault fault) {
    byte[] bytes = page.encode();
    if (fault == ByzantineFault.GARBAGE) {
      bytes[bytes.length / 2] ^= 1;
    }
    return bytes;
  }
}
