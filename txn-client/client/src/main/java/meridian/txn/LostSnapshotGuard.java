package meridian.txn;

import java.util.Set;
import java.util.TreeSet;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Timestamp;

/// Keeps a session from reading at one timestamp both before and after a rebuild (rule N38).
/// Coordinators cannot ensure that, since the lost servers' clocks may have been ahead of theirs.
final class LostSnapshotGuard {
  /// Includes the ended epochs, so that a late reply does not look like another rebuild.
  private final Set<Long> epochIds = new TreeSet<>();

  private Timestamp readThrough = Timestamp.ZERO;
  private Timestamp lostThrough = Timestamp.ZERO;

  /// Returns the reply, or a refusal if it may continue a snapshot of an earlier epoch.
  ClientMessage.Reply checked(ClientMessage.Reply reply) {
    if (!(reply instanceof ClientMessage.ReadDone done) || done.at().equals(Timestamp.ZERO)) {
      return reply;
    }
    if (done.epochId() != 0 && epochIds.add(done.epochId())) {
      lostThrough = readThrough;
    }
    readThrough = Timestamp.max(readThrough, done.at());
    // A strict read gets a new timestamp, and so continues no snapshot.
    if (done.strong() || done.at().isAfter(lostThrough)) {
      return reply;
    }
    String why =
        "the state as of %s is gone: a shard was rebuilt after this client had read at %s, so read a later state, or connect again"
            .formatted(done.at(), lostThrough);
    return ClientMessage.Refused.of(
        done.id(), new Complaint(ErrorReason.SNAPSHOT_TOO_OLD, why), 0, done.clock());
  }
}
