package meridian.paxos;

import meridian.log.Ballot;

/// Tells a follower what is chosen before its leader can, where two votes make a majority: then the
/// leader's and the follower's own are enough (rule P6). Volatile, like all that is known of what
/// is chosen.
final class ChosenTracker {
  /// Of what follows; votes of different ballots never count together.
  private Ballot ballot = Ballot.ZERO;

  private long leaderHolds;
  private long selfHolds;

  /// The leader of a ballot holds its log up to a slot, durably; 0 if not yet up to its barrier.
  void leaderHolds(Ballot in, long slot) {
    if (enters(in)) {
      leaderHolds = Math.max(leaderHolds, slot);
    }
  }

  /// This replica does.
  void selfHolds(Ballot in, long slot) {
    if (enters(in)) {
      selfHolds = Math.max(selfHolds, slot);
    }
  }

  private boolean enters(Ballot in) {
    if (in.isAbove(ballot)) {
      ballot = in;
      leaderHolds = 0;
      selfHolds = 0;
    }
    return in.equals(ballot);
  }

  /// Whether it is news that this replica's log of a ballot is durable up to a slot.
  boolean wantsToKnow(Ballot in, long slot) {
    return !in.equals(ballot) || slot > selfHolds;
  }

  /// Every slot up to here is chosen, if this replica's log is one of that ballot.
  long chosenThrough(Ballot in) {
    return in.equals(ballot) ? Math.min(leaderHolds, selfHolds) : 0;
  }
}
