package meridian.coordinate.read;

import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.model.Message;
import meridian.node.Now;
import meridian.paxos.PaxosMessage;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Detects whether a server is nearly idle, apart from nearest-replica reads. Bulk readers such as
/// backups then need not throttle themselves.
public final class IdleDetector {
  private static final long PERIOD_MICROS = 250_000;

  /// The most messages per period at which a server counts as idle. Routine directory maintenance
  /// stays below it.
  private static final int QUIET_MAX = 10;

  private long period;
  private int count;

  /// Whether this detector runs on a server. A standalone coordinator cannot observe the servers'
  /// load, and never reports them as idle.
  private boolean isOfServer;

  private long busyUntilMicros;

  /// Counts a message that has arrived at the server.
  public void observe(Message message, Now now) {
    isOfServer = true;
    if (!isWork(message)) {
      return;
    }
    long present = now.monotonicMicros() / PERIOD_MICROS;
    int requests = message instanceof ParticipantMessage.ReadRequest read ? read.readCount() : 1;
    count = present == period ? count + requests : requests;
    period = present;
    if (count > QUIET_MAX) {
      busyUntilMicros = now.monotonicMicros() + 2 * PERIOD_MICROS;
    }
  }

  private static boolean isWork(Message message) {
    if (message instanceof PaxosMessage.Accept accept) {
      // Ignore closed-timestamp entries, which idle shards also replicate.
      return !accept.entries().isEmpty() && hasVotes(accept.entries().getLast().command());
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

  private static boolean hasVotes(Command command) {
    return command.content().isPresent() || command instanceof Command.CommitBatch;
  }

  boolean isQuiet(Now now) {
    return isOfServer && now.monotonicMicros() >= busyUntilMicros;
  }
}
