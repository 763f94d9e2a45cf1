package meridian.participant.turn;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.TxnId;

/// What a leader knows of a transaction that has, awaits or recently had turns.
final class Claimant {
  final TxnId txn;
  final TreeSet<Key> held = new TreeSet<>();

  /// The number of its latest claim or release. Messages with a lower one are late.
  int step;

  long heardMicros;
  boolean isFirm;

  /// The keys whose turns a waiter has taken over. The first of the two to commit then wins.
  final TreeSet<Key> displacedFrom = new TreeSet<>();

  Optional<TxnId> displacedBy = Optional.empty();

  /// The keys granted in the current step, which a renewal may not list yet.
  final TreeSet<Key> newlyHeld = new TreeSet<>();

  /// The transactions that it waits for, in any shard, as its client has reported them.
  List<TxnId> blockers = List.of();

  Optional<PendingClaim> pending = Optional.empty();

  Claimant(TxnId txn) {
    this.txn = txn;
  }

  void advanceTo(int next) {
    if (next > step) {
      step = next;
      newlyHeld.clear();
    }
  }
}
