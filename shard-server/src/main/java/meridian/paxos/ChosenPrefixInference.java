package meridian.paxos;

import java.util.Map;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.NodeId;

/// Infers from elections how much of a replica's log is chosen. After a state transfer or repair,
/// the state may hold chunks from slots that the replica has not applied, and is unusable until it
/// applies them (rule M5). Without a leader, nobody announces that those slots are chosen. A member
/// finds out by campaigning. A former member cannot, yet candidates may need its state.
///
/// A candidate fetches only a log that has every entry chosen before its ballot began. If the same
/// candidate fetches this log in two ballots, the second began after this replica promised the
/// first. Chunks received before that promise reflect slots that were already chosen by then, so
/// this log's entries up to those slots are the chosen ones.
final class ChosenPrefixInference {
  /// A promised ballot, and the newest slot that any installed state chunk reflected at the time of
  /// the promise.
  private record Shown(Ballot ballot, long slot) {}

  private Shown promised = new Shown(Ballot.ZERO, 0);

  /// The last ballot in which each candidate has fetched this log.
  private final Map<NodeId, Shown> fetched = new TreeMap<>();

  /// Records the promise of a higher ballot.
  void promised(Ballot ballot, long shownSlot) {
    promised = new Shown(ballot, shownSlot);
  }

  /// Records that the candidate of the promised ballot fetches this log.
  ///
  /// @return a slot up to which the log is chosen
  long fetched(Ballot ballot) {
    if (!promised.ballot().equals(ballot)) {
      return 0; // The ballot was promised before a restart.
    }
    Shown earlier = fetched.put(ballot.leader(), promised);
    return earlier != null && earlier.ballot().isBelow(ballot) ? earlier.slot() : 0;
  }
}
