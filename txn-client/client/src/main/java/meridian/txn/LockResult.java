package meridian.txn;

import java.util.List;
import meridian.model.Key;

/// The result of an attempt to lock keys. Keys that were not locked are still validated at commit.
///
/// @param changed the keys whose latest version differs from the one that the transaction has read
public record LockResult(End end, List<Key> changed) {
  /// Why a claim has ended.
  public enum End {
    /// The cluster has answered it.
    ANSWERED,
    TIMED_OUT,
    /// The transaction is the youngest in a cycle of waits.
    DEADLOCK,
    /// The cluster has neither answered it nor reported it as queued.
    UNANSWERED
  }
}
