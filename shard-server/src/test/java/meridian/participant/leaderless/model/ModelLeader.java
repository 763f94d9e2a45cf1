package meridian.participant.leaderless.model;

import static meridian.participant.leaderless.model.ModelShard.has;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.participant.leaderless.model.ModelLog.Mode;
import meridian.participant.leaderless.model.ModelMessage.Report;
import meridian.participant.leaderless.model.ModelMessage.Subject;
import meridian.participant.leaderless.model.ModelMessage.Vote;

/// What a replica does while it leads (rules O5, O6, O8, O9).
final class ModelLeader {
  private record Findings(List<Subject> sure, List<Subject> inDoubt) {}

  private final ModelShard shard;
  private final ModelReplica replica;
  private final Map<Integer, Report> reports = new TreeMap<>();
  private final Map<Subject, Integer> holders = new LinkedHashMap<>();

  ModelLeader(ModelShard shard, ModelReplica replica) {
    this.shard = shard;
    this.replica = replica;
  }

  void reset() {
    reports.clear();
    holders.clear();
  }

  void addHolders(Subject subject, int replicas) {
    if (replica.leads) {
      holders.merge(subject, replicas | (1 << subject.proposer()), (known, added) -> known | added);
    }
  }

  void onReport(Report report, int from) {
    if (replica.leads && report.ballot() == replica.promised) {
      reports.put(from, report);
      int everyone = (1 << shard.size) - 1;
      report
          .votes()
          .forEach(vote -> addHolders(vote.subject(), vote.isProven() ? everyone : 1 << from));
    }
  }

  /// Records some of the votes that a majority holds.
  void recordSome() {
    holders.forEach(
        (subject, replicas) -> {
          boolean isSure =
              Integer.bitCount(replicas) >= shard.majority
                  || shard.breaks(ModelFlaw.O5_RECORD_MINORITY);
          if (isSure && shard.chance(70)) {
            record(subject, "record of a majority");
          }
        });
  }

  private void record(Subject subject, String occasion) {
    if (!shard.breaks(ModelFlaw.O19_RECORD_OUT_OF_ORDER)) {
      for (Subject predecessor : subject.predecessors()) {
        if (isAtHand(predecessor, subject)) {
          record(predecessor, "record of a predecessor");
        }
        if (!replica.log.hasVote(predecessor.txn())) {
          return;
        }
      }
    }
    ModelLog log = replica.log;
    ModelTxn txn = shard.txns.get(subject.txn());
    if (log.hasVote(txn.id)
        || log.mode == Mode.LEADER_BASED
        || subject.period() != shard.periodName(log)) {
      return;
    }
    boolean fits =
        !log.locksOut(txn)
            && log.readsHold(txn)
            && subject.ts() > Math.max(log.closedTs, log.floor(txn));
    if (fits || shard.breaks(ModelFlaw.O5_RECORD_UNCHECKED)) {
      logYes(txn, subject.ts(), occasion);
    }
  }

  /// Whether the leader has a predecessor's content. A replica reports it only with its successor.
  private boolean isAtHand(Subject predecessor, Subject successor) {
    return (replica.voter.holds(predecessor) && replica.voter.holds(successor))
        || reports.values().stream()
            .map(report -> report.votes().stream().map(Vote::subject).toList())
            .anyMatch(held -> held.contains(predecessor) && held.contains(successor));
  }

  /// Records the votes under a claim that may have been proven, and returns whether it could.
  private boolean settle(int slot, Predicate<Subject> covers, boolean isEnd) {
    reports.remove(replica.id);
    replica.voter.report().ifPresent(own -> reports.put(replica.id, own));
    Map<Integer, Report> fresh = new TreeMap<>(reports);
    fresh
        .values()
        .removeIf(report -> report.length() < slot && !shard.breaks(ModelFlaw.O8_OLD_REPORTS));
    if (fresh.size() < shard.majority - (shard.breaks(ModelFlaw.O8_MINORITY_REPORTS) ? 1 : 0)) {
      return false;
    }
    Findings found = classify(fresh, covers, isEnd);
    boolean passesDoubt =
        isEnd || shard.breaks(ModelFlaw.O8_IGNORE_DOUBT) || shard.breaks(ModelFlaw.O8_RECORD_DOUBT);
    if (!found.inDoubt().isEmpty() && !passesDoubt) {
      return false;
    }
    if (shard.breaks(ModelFlaw.O9_DOUBT_FIRST)) {
      found.inDoubt().forEach(subject -> record(subject, "record in doubt"));
    }
    found.sure().forEach(subject -> record(subject, "record under a claim"));
    if (isEnd ? !shard.breaks(ModelFlaw.O9_DROP_DOUBT) : shard.breaks(ModelFlaw.O8_RECORD_DOUBT)) {
      Collections.shuffle(found.inDoubt(), shard.random);
      found.inDoubt().forEach(subject -> record(subject, "record in doubt"));
    }
    return true;
  }

  private Findings classify(Map<Integer, Report> fresh, Predicate<Subject> covers, boolean isEnd) {
    Map<Subject, Integer> held = new LinkedHashMap<>();
    Set<Subject> proven = new HashSet<>();
    fresh.forEach(
        (reporter, report) -> {
          for (Vote vote : report.votes()) {
            held.merge(vote.subject(), 1 << reporter, (known, added) -> known | added);
            if (vote.isProven()) {
              proven.add(vote.subject());
            }
          }
        });
    held.keySet().removeIf(subject -> !covers.test(subject) || replica.log.hasVote(subject.txn()));
    int silent = shard.size - fresh.size();
    var found = new Findings(new ArrayList<>(), new ArrayList<>());
    held.forEach(
        (subject, reporters) -> {
          boolean isWithdrawn =
              fresh.containsKey(subject.proposer())
                  && !(isEnd && shard.breaks(ModelFlaw.O9_KEEP_WITHDRAWN));
          if (proven.contains(subject)
              || Integer.bitCount(reporters | (1 << subject.proposer())) >= shard.majority) {
            found.sure().add(subject);
          } else if (!isWithdrawn && Integer.bitCount(reporters) + silent >= shard.majority) {
            found.inDoubt().add(subject);
          }
        });
    return found;
  }

  /// Takes the next step that a transaction's coordinator asks for.
  void serve(ModelTxn txn) {
    ModelLog log = replica.log;
    boolean isClaimed = has(log.claimedIds, txn.id);
    if (log.hasVote(txn.id)) {
      if (txn.isOver() && !log.hasOutcome(txn.id)) {
        logDecision(txn);
      }
    } else if (txn.isAborted) {
      logNo(txn);
    } else if ((txn.wantsLeader || txn.wantsFence || isClaimed) && log.mode != Mode.ENDING) {
      boolean wantsYes = isClaimed ? has(log.claimedParts, txn.id) : !txn.wantsFence;
      if (claim(txn, wantsYes) && !replica.log.hasVote(txn.id)) {
        vote(txn, wantsYes);
      }
    }
  }

  /// Logs or settles a transaction's claim, and returns whether the leader may vote.
  private boolean claim(ModelTxn txn, boolean withKeys) {
    ModelLog log = replica.log;
    if (log.mode == Mode.LEADER_BASED
        || shard.breaks(withKeys ? ModelFlaw.O6_YES_UNCLAIMED : ModelFlaw.O6_NO_UNCLAIMED)) {
      return true;
    }
    if (has(log.claimedIds, txn.id)) {
      int covered = txn.bit | (withKeys ? txn.conflicts : 0);
      return settle(log.claimSlots[txn.id], subject -> has(covered, subject.txn()), false);
    }
    ModelLog next = log.next();
    next.claimedIds |= txn.bit;
    next.claimedParts |= withKeys ? txn.bit : 0;
    next.claimSlots = log.claimSlots.clone();
    next.claimSlots[txn.id] = next.length;
    replica.store(next, withKeys ? "claim of part" : "claim of id", txn.id);
    return false;
  }

  private void vote(ModelTxn txn, boolean wantsYes) {
    ModelLog log = replica.log;
    boolean waitsForLock = wantsYes && log.locksOut(txn) && !txn.wantsFence && shard.chance(70);
    if (waitsForLock) {
      return;
    }
    if (!wantsYes
        || log.locksOut(txn)
        || !log.readsHold(txn)
        || (txn.wantsFence && shard.chance(50))) {
      logNo(txn);
    } else {
      logYes(txn, Math.max(txn.proposedTs, Math.max(log.closedTs, log.floor(txn)) + 1), "own YES");
    }
  }

  private void logYes(ModelTxn txn, int ts, String occasion) {
    ModelLog next = replica.log.next();
    next.prepared |= txn.bit;
    next.voteTs = next.voteTs.clone();
    next.voteTs[txn.id] = ts;
    if (txn.isOnePhase) {
      next.decided |= txn.bit;
      next.install(txn, ts);
    }
    shard.reached.add(occasion);
    replica.store(next, occasion, txn.id);
  }

  private void logNo(ModelTxn txn) {
    ModelLog next = replica.log.next();
    next.fenced |= txn.bit;
    replica.store(next, "NO", txn.id);
  }

  private void logDecision(ModelTxn txn) {
    ModelLog next = replica.log.next();
    next.decided |= txn.bit;
    if (txn.isCommitted) {
      next.install(txn, txn.commitTs);
    }
    replica.store(next, txn.isCommitted ? "commit" : "abort", txn.id);
  }

  /// Takes the next step towards closing a timestamp.
  void closeTimestamp() {
    ModelLog log = replica.log;
    int ts = shard.clock() - shard.random.nextInt(4);
    if (log.mode == Mode.ENDING) {
      return;
    }
    if (log.mode == Mode.LEADER_BASED || shard.breaks(ModelFlaw.O6_LIMIT_UNCLAIMED)) {
      logClosed(ts);
    } else if (log.claimedTs > log.closedTs) {
      if (settle(
          Math.max(log.claimedTsSlot, log.period),
          subject -> subject.ts() <= log.claimedTs,
          false)) {
        logClosed(log.claimedTs);
      }
    } else if (ts > log.closedTs) {
      ModelLog next = log.next();
      next.claimedTs = ts;
      next.claimedTsSlot = next.length;
      replica.store(next, "claim of the past", ts);
    }
  }

  private void logClosed(int ts) {
    ModelLog next = replica.log.next();
    next.closedTs = Math.max(next.closedTs, ts);
    replica.store(next, "closed timestamp", ts);
  }

  /// Takes the next step of ending a period or beginning one.
  void switchMode(boolean mayEnd) {
    Mode mode = replica.log.mode;
    if ((mode == Mode.LEADERLESS && !mayEnd)
        || (mode == Mode.ENDING && !settle(replica.log.claimAllSlot, _ -> true, true))) {
      return;
    }
    ModelLog next = replica.log.next();
    switch (mode) {
      case LEADERLESS -> {
        next.mode = Mode.ENDING;
        next.claimAllSlot = next.length;
      }
      case ENDING -> {
        next.mode = Mode.LEADER_BASED;
        next.releaseClaims();
      }
      case LEADER_BASED -> {
        next.mode = Mode.LEADERLESS;
        next.period = next.length;
      }
    }
    replica.store(next, next.mode.name(), next.period);
  }
}
