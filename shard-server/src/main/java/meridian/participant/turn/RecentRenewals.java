package meridian.participant.turn;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.model.Loops;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.txn.Turns;

/// The renewals that a follower has received. If it becomes the leader, they protect the turns from
/// writers until their holders renew them again (rule L12).
public final class RecentRenewals {
  private static final long ENTRY_BYTES = 256 + 64 * Turns.CHAIN_MAX;

  private record Received(Turns.Renewal renewal, Now at) {
    long sizeBytes() {
      return ENTRY_BYTES
          + Loops.sum(renewal.held(), Turns::sizeBytes)
          + Loops.sum(renewal.shared(), Turns::sizeBytes);
    }
  }

  /// The last renewal of each transaction, oldest first.
  private final SequencedMap<TxnId, Received> last = new LinkedHashMap<>();

  private long bytes;

  public void add(Turns.Renewal renewal, Now now) {
    remove(renewal.txn());
    var received = new Received(renewal, now);
    if (!renewal.held().isEmpty() && bytes + received.sizeBytes() <= TurnQueues.BYTES_MAX) {
      last.put(renewal.txn(), received);
      bytes += received.sizeBytes();
    }
  }

  public void remove(TxnId txn) {
    Received removed = last.isEmpty() ? null : last.remove(txn.firstAttempt());
    bytes -= removed == null ? 0 : removed.sizeBytes();
  }

  public void expire(Now now) {
    while (!last.isEmpty()
        && now.monotonicMicros() - last.firstEntry().getValue().at().monotonicMicros()
            >= Turns.LEASE_MICROS) {
      bytes -= last.pollFirstEntry().getValue().sizeBytes();
    }
  }

  public void restoreInto(TurnQueues queues) {
    last.values().forEach(received -> queues.renew(received.renewal(), received.at()));
    last.clear();
    bytes = 0;
  }
}
