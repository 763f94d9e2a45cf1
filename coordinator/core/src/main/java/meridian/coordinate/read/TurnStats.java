package meridian.coordinate.read;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.TxnId;

/// A coordinator's figures on waits for turns, for monitoring.
///
/// @param waits the number of answered claims that have waited since the coordinator started
/// @param waitedMicros their total time in queues
/// @param waiting the number of claims that leaders currently report as queued
/// @param longest the longest of the current waits
public record TurnStats(long waits, long waitedMicros, int waiting, List<Waiter> longest) {
  /// A transaction that waits for a key.
  ///
  /// @param user empty in a cluster without users
  /// @param holder empty while a new leader collects the turns of its predecessor
  public record Waiter(
      TxnId txn, String user, Key key, Optional<TxnId> holder, long waitedMicros) {}
}
