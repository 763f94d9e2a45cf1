package meridian.entry;

import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// A replica's durable YES outside the log, at the timestamp of its part (rule O2).
public record LeaderlessVote(TxnPart part, Proposal proposal) {
  /// Identifies what a vote is for. Votes count toward the same majority only if their subjects are
  /// equal.
  public record Subject(TxnId txn, long hash, Timestamp ts, Period period, NodeId proposer) {}

  public TxnId txn() {
    return part.txn();
  }

  public Subject subject() {
    return new Subject(part.txn(), part.hash(), part.ts(), proposal.period(), proposal.proposer());
  }

  public LeaderlessVote proven() {
    return new LeaderlessVote(part, new Proposal(proposal.period(), proposal.proposer(), true));
  }

  /// Returns whether a part can commit without the leader. Programs, snapshot isolation, range
  /// deletions and reads made at vote time all require the leader: they need values, a horizon or a
  /// timestamp that depend on the newest log entries.
  public static boolean isPossibleFor(TxnPart part) {
    return !part.hasPrograms()
        && !part.isolation().isSnapshot()
        && part.deletedRanges().isEmpty()
        && !Loops.any(part.reads(), Observed::isAtVote);
  }
}
