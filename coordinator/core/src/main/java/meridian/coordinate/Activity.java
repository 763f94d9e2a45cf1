package meridian.coordinate;

import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Message;
import meridian.node.Now;
import meridian.paxos.PaxosMessage;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Whether a server has next to nothing to do but reads near by. Whoever reads much, as a backup
/// does, need not hold back then.
final class Activity {
  private static final long PERIOD_MICROS = 250_000;

  /// A cluster keeps its directory with fewer messages than this in a period.
  private static final int QUIET_MAX = 10;

  private long period;
  private int count;

  /// A coordinator without shards sees nothing of what the servers have to do, and is never quiet.
  private boolean isOfServer;

  private long busyUntilMicros;

  /// A message has arrived at the server.
  void saw(Message message, Now now) {
    isOfServer = true;
    if (!isWork(message)) {
      return;
    }
    long present = now.monotonicMicros() / PERIOD_MICROS;
    count = present == period ? count + 1 : 1;
    period = present;
    if (count > QUIET_MAX) {
      busyUntilMicros = now.monotonicMicros() + 2 * PERIOD_MICROS;
    }
  }

  private static boolean isWork(Message message) {
    if (message instanceof PaxosMessage.Accept accept) {
      // Idle shards send entries too, which close the past.
      return !accept.entries().isEmpty()
          && accept.entries().getLast().command().content().isPresent();
    } else if (message instanceof ParticipantMessage.ReadRequest read) {
      return read.mode() != Reading.Mode.NEAREST;
    }
    return message instanceof ParticipantMessage.PrepareTxn
        || message instanceof LeaderlessMessage.Propose
        || message instanceof LeaderlessMessage.PreAccept
        || message instanceof LeaderlessMessage.QuorumRead
        || message instanceof ClientMessage.Commit
        || message instanceof ClientMessage.Execute;
  }

  boolean isQuiet(Now now) {
    return isOfServer && now.monotonicMicros() >= busyUntilMicros;
  }
}
