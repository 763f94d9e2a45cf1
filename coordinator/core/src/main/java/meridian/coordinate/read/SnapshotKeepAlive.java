package meridian.coordinate.read;

import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.Router;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;

/// Forwards the snapshot claims of this coordinator's clients, so that servers retain those
/// versions. Sends one message per server, at most once per second, with the oldest new claim.
///
/// Earlier claims are not repeated: servers honor each until well after its renewal is due, and a
/// repetition would delay garbage collection after its reader has finished (rule G5).
public final class SnapshotKeepAlive {
  private static final long REPORT_MICROS = 1_000_000;

  private final Router router;
  private Optional<Timestamp> oldestUnreported = Optional.empty();

  private long reportedMicros = Long.MIN_VALUE / 2;

  public SnapshotKeepAlive(Router router) {
    this.router = router;
  }

  public void on(ClientMessage.KeepSnapshot m, Now now, Effects out) {
    oldestUnreported = Optional.of(Timestamp.min(m.at(), oldestUnreported.orElse(Timestamp.MAX)));
    tick(now, out);
  }

  public void tick(Now now, Effects out) {
    if (oldestUnreported.isEmpty() || now.monotonicMicros() - reportedMicros < REPORT_MICROS) {
      return;
    }
    Timestamp oldest = oldestUnreported.get();
    oldestUnreported = Optional.empty();
    reportedMicros = now.monotonicMicros();
    for (NodeId server : router.servers()) {
      out.send(server, new ParticipantMessage.KeepPast(ShardId.DIRECTORY, oldest));
    }
  }
}
