package meridian.txn;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Timestamp;

/// Keeps a session from reading at one timestamp both before and after a rebuild (rule N38).
/// Coordinators cannot ensure that, since the lost servers' clocks may have been ahead of theirs.
final class LostSnapshotGuard {
  /// The highest timestamp read under each epoch id. Ids have no order, and replies of an ended
  /// epoch can arrive after those of the current one.
  private final Map<Long, Timestamp> readThrough = new TreeMap<>();

  /// The endpoints whose id 0 means the first epoch. Learners always send 0.
  private final Set<Integer> reportingEpochs = new TreeSet<>();

  private long lastEpochId;

  /// Returns the reply, or a refusal if it may continue a snapshot of another epoch.
  ClientMessage.Reply checked(int endpoint, ClientMessage.Reply reply) {
    if (reply instanceof ClientMessage.Welcome welcome) {
      if (welcome.isLearner() || welcome.epoch().equals(ClusterEpoch.UNKNOWN)) {
        reportingEpochs.remove(endpoint);
      } else {
        reportingEpochs.add(endpoint);
      }
    }
    if (!(reply instanceof ClientMessage.ReadDone done) || done.at().equals(Timestamp.ZERO)) {
      return reply;
    }
    lastEpochId = epochIdOf(endpoint, done).orElse(lastEpochId);
    Timestamp lostThrough = readInOtherEpochs();
    // A strict read gets a new timestamp, and so continues no snapshot.
    if (done.strong() || done.at().isAfter(lostThrough)) {
      readThrough.merge(lastEpochId, done.at(), Timestamp::max);
      return reply;
    }
    String why =
        "the state as of %s is gone: a shard was rebuilt after this client had read at %s, so read a later state, or connect again"
            .formatted(done.at(), lostThrough);
    return ClientMessage.Refused.of(
        done.id(), new Complaint(ErrorReason.SNAPSHOT_TOO_OLD, why), 0, done.clock());
  }

  /// Returns the epoch of a read at a timestamp, if its endpoint reports epochs.
  Optional<Long> epochIdOf(int endpoint, ClientMessage.ReadDone done) {
    return done.at().isAfter(Timestamp.ZERO)
            && (done.epochId() != 0 || reportingEpochs.contains(endpoint))
        ? Optional.of(done.epochId())
        : Optional.empty();
  }

  private Timestamp readInOtherEpochs() {
    Timestamp highest = Timestamp.ZERO;
    for (Map.Entry<Long, Timestamp> epoch : readThrough.entrySet()) {
      if (epoch.getKey() != lastEpochId) {
        highest = Timestamp.max(highest, epoch.getValue());
      }
    }
    return highest;
  }
}
