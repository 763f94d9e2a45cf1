package meridian.shard.transfer;

import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.state.StateMessage;

/// Detects messages that may carry state from before a rebuild, which would make replicas diverge
/// (rule N13). Checking the sender is not enough: it may have been erased and become a member again
/// since it sent the message.
public final class PreRebuildFilter {
  private PreRebuildFilter() {}

  /// Returns whether a message may carry state from before the shard's last rebuild, or ask for
  /// rows to add to such state.
  ///
  /// @param newest the latest configuration that the receiver knows
  public static boolean mayPredateRebuild(StateMessage message, NodeId from, Configuration newest) {
    if (!newest.isAfterRebuild()) {
      return false;
    }
    boolean isPeer = newest.isMember(from) || newest.before().contains(from);
    return switch (message) {
      case StateMessage.SnapshotOffer offer -> !isPeer || isLost(offer.ballot(), newest);
      case StateMessage.SnapshotChunk chunk -> !isPeer || isLost(chunk.ballot(), newest);
      // The asker may not know of the rebuild, and would add the answer to its lost history. A
      // survivor waits too: an answer could make its state partial, and it would then ignore the
      // rebuild.
      case StateMessage.SnapshotFetch fetch -> isLost(fetch.ballot(), newest);
      case StateMessage.Holding _, StateMessage.Inspect _, StateMessage.Inspection _ -> false;
    };
  }

  private static boolean isLost(Ballot ballot, Configuration newest) {
    return isLost(ballot.configuration(), newest);
  }

  /// Returns whether a configuration predates the last rebuild. Rebuilds are counted by the
  /// thousands of the configuration number, but an ordinary membership change can also reach a
  /// multiple of 1,000. So if `newest` comes from an ordinary change, this compares with its
  /// predecessor, which may still have a leader and must not count as lost.
  private static boolean isLost(int configuration, Configuration newest) {
    int oldestLive = newest.isRebuilt() ? newest.number() : newest.number() - 1;
    return Configuration.rebuilds(configuration) < Configuration.rebuilds(oldestLive);
  }
}
