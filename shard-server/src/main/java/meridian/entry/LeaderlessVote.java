package meridian.entry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;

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
    return new LeaderlessVote(
        part, new Proposal(proposal.period(), proposal.proposer(), true, proposal.predecessors()));
  }

  /// Returns whether others may rely on this vote once it is proven: the proof commits it, and its
  /// writes do not depend on earlier values (rule O18).
  public boolean isSelfContained() {
    return part.isOnlyParticipant() && !Loops.any(part.writes(), Write.Add.class::isInstance);
  }

  /// Returns the named votes and all that precede them, as far as `lookup` has them. The order is
  /// that of their timestamps, so each comes after its predecessors.
  public static List<LeaderlessVote> withAncestors(
      List<Subject> named, Function<Subject, Optional<LeaderlessVote>> lookup) {
    List<LeaderlessVote> found = new ArrayList<>();
    Set<Subject> visited = new LinkedHashSet<>();
    Deque<Subject> open = new ArrayDeque<>(named);
    while (!open.isEmpty()) {
      Subject next = open.remove();
      if (visited.add(next)) {
        lookup
            .apply(next)
            .ifPresent(
                vote -> {
                  found.add(vote);
                  open.addAll(vote.proposal().predecessors());
                });
      }
    }
    found.sort(Comparator.comparing(vote -> vote.part().ts()));
    return found;
  }

  /// Returns whether a part can commit without the leader. Programs, snapshot isolation, range
  /// deletions, plain puts and reads made at vote time all require the leader: they need values, a
  /// horizon or a timestamp that depend on the newest log entries.
  public static boolean isPossibleFor(TxnPart part) {
    return !part.hasPrograms()
        && !part.isPlainPut()
        && !part.isolation().isSnapshot()
        && part.deletedRanges().isEmpty()
        && !Loops.any(part.reads(), Observed::isAtVote);
  }
}
