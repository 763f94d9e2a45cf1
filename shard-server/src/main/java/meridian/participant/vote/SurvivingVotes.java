package meridian.participant.vote;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.entry.LeaderlessState;
import meridian.entry.LeaderlessVote;
import meridian.entry.LogEntry;
import meridian.entry.Period;
import meridian.entry.SurvivorVotes;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.group.ReplicatedLog;
import meridian.paxos.Log;
import meridian.validation.RebuildCountCodec;
import meridian.validation.UnloggedReadCodec;

/// Selects the leaderless votes that a rebuilt shard records (rule O17). Any vote of a survivor may
/// be an acknowledged commit, since the lost members were a majority.
public final class SurvivingVotes {
  /// What the survivors know of a vote's proof, strongest first.
  private enum Evidence {
    PROVEN,
    UNKNOWN,
    UNPROVEN;

    static Evidence of(
        LeaderlessVote vote, Set<LeaderlessVote.Subject> proven, List<NodeId> survivors) {
      if (proven.contains(vote.subject())) {
        return PROVEN;
      }
      return survivors.contains(vote.proposal().proposer()) ? UNPROVEN : UNKNOWN;
    }
  }

  private SurvivingVotes() {}

  /// Returns the last slot that was logged before the rebuild, or a lower bound if the log is
  /// truncated beyond it.
  static long lastSurvivingSlot(Log log, Period period) {
    for (long slot = log.slotLast(); slot >= log.slotFirst() - 1; slot--) {
      if (!period.isInterruptedBy(log.originOf(slot))) {
        return slot;
      }
    }
    return period.slot();
  }

  /// Returns the votes to record. Those most likely to have committed come first, since the first
  /// of two rivals can exclude the other. Each comes after its predecessors.
  static List<LeaderlessVote> select(
      List<LeaderlessVote> reported, List<NodeId> survivors, long lastSlot) {
    // A client retries only after an abort, so recording two attempts would run a transaction
    // twice.
    Map<TxnId, Integer> lastAttempts = new TreeMap<>();
    reported.forEach(
        vote -> lastAttempts.merge(vote.txn().firstAttempt(), vote.txn().attempt(), Math::max));
    Set<LeaderlessVote.Subject> proven = new LinkedHashSet<>();
    for (LeaderlessVote vote : reported) {
      proven.addAll(vote.proposal().predecessors());
      if (vote.proposal().isProven()) {
        proven.add(vote.subject());
      }
    }
    return reported.stream()
        .filter(
            vote -> vote.txn().attempt() == lastAttempts.getOrDefault(vote.txn().firstAttempt(), 0))
        .filter(vote -> !Loops.any(vote.part().reads(), read -> isLost(read, lastSlot)))
        .sorted(
            Comparator.comparing((LeaderlessVote vote) -> Evidence.of(vote, proven, survivors))
                .thenComparing(vote -> vote.part().ts()))
        .toList();
  }

  /// Returns the parts that a rebuild is certain to record. Of more than three members another may
  /// survive, whose vote can prevail over one that is not proven.
  ///
  /// @param own the votes of the replica with the best log
  /// @param others the votes of all other survivors, if they are known
  /// @param validator validates against the replica's whole log; this method appends to it
  /// @throws meridian.storage.CorruptRecord if a version that validation reads is damaged
  public static List<TxnPart> predict(
      SurvivorVotes own,
      Optional<SurvivorVotes> others,
      ReplicatedLog group,
      UnloggedVoteValidator validator) {
    List<SurvivorVotes> known = List.of(own, others.orElse(SurvivorVotes.NONE));
    List<NodeId> survivors = known.stream().flatMap(one -> one.survivors().stream()).toList();
    Optional<Period> period = validator.tail().leaderless().map(LeaderlessState::period);
    List<LeaderlessVote> current =
        known.stream()
            .flatMap(one -> one.votes().stream())
            .filter(vote -> period.equals(Optional.of(vote.proposal().period())))
            .toList();
    boolean knowsAllVotes = others.isPresent() || group.configuration().majority() <= 2;
    List<TxnPart> recorded = new ArrayList<>();
    long slot = group.log().slotLast();
    for (LeaderlessVote vote : select(current, survivors, slot)) {
      TxnPart part = vote.part();
      if (validator.allows(part)) {
        validator.tail().appended(new LogEntry(++slot, group.logBallot(), command(part)));
        if (knowsAllVotes || vote.proposal().isProven()) {
          recorded.add(part);
        }
      }
    }
    return recorded;
  }

  /// Returns the command that records a vote on a part.
  static Command command(TxnPart part) {
    return part.isOnlyParticipant()
        ? new Command.OnePhase(part, part.ts())
        : new Command.Prepare(part, part.ts());
  }

  /// Whether a read may have seen a lost commit, whose effects its transaction would keep in part.
  private static boolean isLost(Observed read, long lastSlot) {
    return !UnloggedReadCodec.isUnlogged(read) && RebuildCountCodec.inLog(read.slot()) > lastSlot;
  }
}
