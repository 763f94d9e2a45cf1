package meridian.federation.http;

import io.vertx.core.Future;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.federation.entry.Request;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.FederatedServer;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Hash;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Now;

/// Submits a note, the hash of a file, to shard 0 of a federation. Waits until a quorum has synced
/// it, so that faulty members cannot suppress it (rule Y5).
final class NoteRoute {
  private static final long WAIT_SECONDS = 5;

  private final FederatedServer server;

  NoteRoute(FederatedServer server) {
    this.server = server;
  }

  Future<String> submit(String sha256) {
    if (!sha256.matches("\\p{XDigit}{64}")) {
      return invalid("sha256 must have 64 hexadecimal digits");
    }
    NodeId holder = server.identity().member().serverOf(ShardId.DIRECTORY).id();
    if (!holder.equals(server.identity().self())) {
      return invalid("notes belong to s0, which is not on this server: ask " + holder);
    }
    Hash note = Decoder.decode(HexFormat.of().parseHex(sha256), Hash::read);
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    return server
        .access()
        .call((node, _, _) -> exceededQuota(node, note))
        .compose(
            refusal ->
                refusal.isPresent()
                    ? Future.failedFuture(
                        new AdminException(ErrorReason.RESOURCE_EXHAUSTED, refusal.get().detail()))
                    : await(note, deadlineNanos));
  }

  private static Optional<AbortReason> exceededQuota(FederatedNode node, Hash note) {
    return node.replica(ShardId.DIRECTORY)
        .filter(replica -> !replica.fastPath().notes().isAccepted(note))
        .flatMap(
            replica ->
                replica
                    .validatorState()
                    .quotas()
                    .refusal(node.identity().self(), new Request.Note(note)));
  }

  /// Polls, once per tick of the node, until the note is accepted or the deadline passes.
  private Future<String> await(Hash note, long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos > 0) {
      return Future.failedFuture(
          new AdminException(
              ErrorReason.OUTCOME_UNKNOWN,
              "too few members have stored the note within "
                  + WAIT_SECONDS
                  + " s. It may still be recorded, and it is safe to retry"));
    }
    return server
        .access()
        .call((node, now, _) -> offer(node, note, now))
        .otherwise(false)
        .compose(
            isAccepted ->
                isAccepted ? Future.succeededFuture("accepted") : await(note, deadlineNanos));
  }

  private static boolean offer(FederatedNode node, Hash note, Now now) {
    var replica = node.replica(ShardId.DIRECTORY).filter(FederatedReplica::isAvailable);
    if (replica.isEmpty()) {
      return false;
    }
    if (replica.get().fastPath().notes().isAccepted(note)) {
      return true;
    }
    var _ =
        replica
            .get()
            .submit(
                new Request.Note(note), now); // if this fails, the next attempt resubmits the note
    return false;
  }

  private static Future<String> invalid(String problem) {
    return Future.failedFuture(new AdminException(ErrorReason.INVALID_ARGUMENT, problem));
  }
}
