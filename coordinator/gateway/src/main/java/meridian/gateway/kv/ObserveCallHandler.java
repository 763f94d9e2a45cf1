package meridian.gateway.kv;

import dev.meridian.v1.ObserveRequest;
import dev.meridian.v1.ObserveResponse;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.Change;
import meridian.model.ErrorReason;

/// Implements one Observe call.
final class ObserveCallHandler {
  private static final String DEFAULT_HEARTBEAT = "10s";

  private final Database db;
  private final ObserveRequest request;
  private final CallMemoryBudget allowance;
  private final WatchStream stream;
  private final ObserveResponse.Builder state = ObserveResponse.newBuilder();
  private boolean isKnown;

  ObserveCallHandler(
      Database db, ObserveRequest request, CallMemoryBudget allowance, Responder responder) {
    this.db = db;
    this.request = request;
    this.allowance = allowance;
    this.stream =
        new WatchStream(
            responder,
            Optional.of(MessageFields.text(request, "heartbeat").orElse(DEFAULT_HEARTBEAT)));
  }

  /// Sends each leader, and returns the failure with which the call ends.
  CallFailure stream() {
    try (Watch watch = db.election(MessageFields.key(request)).observe()) {
      return stream.follow(watch, this::onRevision, this::onSilence);
    } catch (PermanentException failed) {
      if (failed.errorReason() != ErrorReason.SNAPSHOT_TOO_OLD) {
        throw failed;
      }
      return CallFailure.of(failed, false).resendable(); // a new call needs no history
    }
  }

  private void onRevision(Revision revision) {
    long heldBytes = state.getLeader().getSerializedSize();
    for (Change change : revision.changes()) {
      change
          .value()
          .ifPresentOrElse(
              value ->
                  state.setLeader(
                      LockCallHandler.holder(value, change.timestamp(), request.getBinary())),
              state::clearLeader);
    }
    allowance.charge(state.getLeader().getSerializedSize() - heldBytes);
    if (!isKnown || !revision.changes().isEmpty()) {
      isKnown = true;
      stream.send(state.setSession(db.sessionToken()).build());
    }
  }

  private void onSilence() {
    if (isKnown) {
      stream.send(state.clone().setHeartbeat(true).build());
    }
  }
}
