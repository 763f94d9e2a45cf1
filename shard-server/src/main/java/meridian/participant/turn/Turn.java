package meridian.participant.turn;

import java.util.Comparator;
import java.util.TreeMap;
import meridian.model.TxnId;

/// The holders of a key, and its waiters by age. Only a shared turn has several holders (rule L24).
final class Turn {
  final TreeMap<TxnId, Claimant> holders = new TreeMap<>();
  final TreeMap<TxnId, Claimant> queue = new TreeMap<>();
  boolean isShared;
  long sinceMicros;
  long holderWaitedMicros;

  /// Whether a claimant can have the turn now.
  boolean admits(Claimant claimant, boolean shares) {
    return (isShared && shares) || holders.size() == (holders.containsKey(claimant.txn) ? 1 : 0);
  }

  boolean isExclusiveTo(Claimant claimant) {
    return !isShared && holders.containsKey(claimant.txn);
  }

  /// Returns the holder that stands for all in a waiter's chain of blockers. A deadlock through
  /// another holder is found once this one has ended, so those that wait themselves come first.
  Claimant blockerOf(Claimant waiter) {
    return holders.values().stream()
        .filter(holder -> !holder.txn.equals(waiter.txn))
        .min(
            Comparator.comparing((Claimant holder) -> !holder.blockers.contains(waiter.txn))
                .thenComparing(holder -> holder.blockers.isEmpty()))
        .orElseThrow();
  }
}
