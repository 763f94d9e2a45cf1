package meridian.federation.http;

import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.LedgerRequest;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.FederatedServer;
import meridian.federation.validate.PruningConsent;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;

/// Logs this member's consent to pruning a federated shard (rule T32).
record PruningRoute(FederatedServer server) {
  private static final long WAIT_SECONDS = 8;

  Future<String> consent(LedgerRequest.Prune request) {
    var shard = new ShardId(request.shard());
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    return server
        .access()
        .call((node, now, _) -> check(request, FederatedLedgerRoutes.replica(node, shard), now))
        .compose(consent -> await(shard, consent, deadlineNanos));
  }

  private Request.Prune check(LedgerRequest.Prune request, FederatedReplica replica, Now now) {
    if (request.node().isPresent()) {
      throw new IllegalArgumentException("a federated server does not forward: omit node");
    }
    if (!replica.knownConfiguration().managesSpace()) {
      throw new IllegalArgumentException("pruning requires `rules: 2`: approve that first");
    }
    if (request.below() < 1
        || (request.below() > replica.archive().firstHeight()
            && !replica.archive().mayPruneBelow(request.below()))) {
      throw new IllegalArgumentException(
          "below must be the first block of a segment, up to " + replica.archive().prunableBelow());
    }
    return new Request.Prune(Timestamp.ofMicros(now.wallMicros()), request.below());
  }

  /// Polls, once per tick of the node, until the consent is logged or the deadline passes.
  private Future<String> await(ShardId shard, Request.Prune consent, long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos > 0) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.OUTCOME_UNKNOWN,
              "%s has not logged the consent within %d s. It may still count, and it is safe to retry"
                  .formatted(shard, WAIT_SECONDS)));
    }
    return server
        .access()
        .call((node, now, _) -> offer(FederatedLedgerRoutes.replica(node, shard), consent, now))
        .otherwise(Optional.empty())
        .compose(
            state ->
                state
                    .map(Future::succeededFuture)
                    .orElseGet(() -> await(shard, consent, deadlineNanos)));
  }

  private Optional<String> offer(FederatedReplica replica, Request.Prune consent, Now now) {
    PruningConsent logged = replica.validatorState().pruning();
    Committee committee = replica.agreement().committee();
    List<NodeId> supporters = logged.supporters(consent.below(), committee);
    if (logged.firstHeight() >= consent.below()) {
      return Optional.of("agreed");
    }
    if (consent.equals(logged.latest().get(server.identity().self()))) {
      return Optional.of(
          "pending: %d of %d members".formatted(supporters.size(), committee.quorum()));
    }
    var _ = replica.submit(consent, now); // If it is refused, the next poll retries.
    return Optional.empty();
  }
}
