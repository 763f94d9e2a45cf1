package meridian.simulate.oracle;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.commit.LeaderlessMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LeaderlessVote;
import meridian.entry.LogEntry;
import meridian.entry.Period;
import meridian.entry.Proposal;
import meridian.entry.Tentative;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.simulate.kernel.ChosenLogOracle;
import meridian.simulate.kernel.Observer;
import meridian.storage.LogWrite;
import meridian.validation.RebuildCountCodec;

/// Checks leaderless votes against the disks and the chosen logs. A vote is *proven* once its
/// proposer has durably recorded a majority for it. It then counts as its shard's YES, even if no
/// other node learns of it.
final class LeaderlessVoteOracle implements Observer {
  /// The state derived from a shard's chosen log.
  private static final class Log {
    Optional<Period> period = Optional.empty();
    Timestamp closed = Timestamp.ZERO;
    final Set<TxnId> voted = new TreeSet<>();
    final Map<TxnId, TxnPart> prepared = new TreeMap<>();

    /// The slot that committed the last put of each key.
    final Map<Key, Long> written = new TreeMap<>();

    /// The leaderless votes that have a recorded majority but are not in the log yet.
    final Map<TxnId, TxnPart> unrecorded = new TreeMap<>();

    void add(LogEntry entry) {
      if (entry.command() instanceof Command.Vote vote) {
        voted.add(vote.txn());
        unrecorded.remove(vote.txn());
      }
      switch (entry.command()) {
        case Command.BeginLeaderless _ ->
            period = Optional.of(new Period(entry.origin().configuration(), entry.slot()));
        case Command.EndLeaderless _ -> period = Optional.empty();
        case Command.ClosedTimestamp limit -> closed = Timestamp.max(closed, limit.limit());
        case Command.Prepare prepare -> prepared.put(prepare.txn(), prepare.part());
        case Command.OnePhase commit -> write(commit.part(), entry.slot());
        case Command.Decide decide ->
            Optional.ofNullable(prepared.remove(decide.txn()))
                .filter(_ -> decide.decision() instanceof Decision.Commit)
                .ifPresent(part -> write(part, entry.slot()));
        case Command.CommitBatch batch -> throw batch.unexpected();
        case Command.Fence _, Command.OfGroup _ -> {}
      }
    }

    private void write(TxnPart part, long slot) {
      part.writes().stream()
          .filter(Write.Put.class::isInstance)
          .forEach(put -> written.put(put.key(), slot));
    }
  }

  private record Subject(ShardId shard, LeaderlessVote.Subject vote) {}

  private final ChosenLogOracle chosenLog;
  private final OutcomeOracle outcomes;
  private final RebuildLosses losses;
  private final Map<ShardId, Log> logs = new TreeMap<>();

  /// The replicas that have ever had each vote on their disks.
  private final Map<Subject, Set<NodeId>> voters = new LinkedHashMap<>();

  private final Set<Subject> proven = new LinkedHashSet<>();

  /// The votes that their proposers have reported as lacking a majority.
  private final Set<Subject> withdrawn = new LinkedHashSet<>();

  LeaderlessVoteOracle(ChosenLogOracle chosenLog, OutcomeOracle outcomes, RebuildLosses losses) {
    this.chosenLog = chosenLog;
    this.outcomes = outcomes;
    this.losses = losses;
  }

  private Log log(ShardId shard) {
    return logs.computeIfAbsent(shard, _ -> new Log());
  }

  private Set<NodeId> voters(Subject subject) {
    return voters.computeIfAbsent(subject, _ -> new TreeSet<>());
  }

  void chosen(ShardId shard, LogEntry entry) {
    Log log = log(shard);
    boolean wasProven =
        entry.command() instanceof Command.Yes logged && log.unrecorded.containsKey(logged.txn());
    log.add(entry);
    boolean isChange =
        entry.command() instanceof Command.Configure || entry.command() instanceof Command.Remap;
    Invariant.check(
        !isChange || log.period.isEmpty(),
        "%s chooses %s during a leaderless period",
        shard,
        entry);
    for (TxnPart part : log.unrecorded.values()) {
      checkRecordable(log, part);
      if (entry.command() instanceof Command.Yes yes
          && !(wasProven && mayPrecede(yes.part(), part))) {
        checkNoConflict(part, yes.part());
      }
    }
  }

  /// Resets a shard to the entries that a rebuild has kept. Leaderless votes that had a majority
  /// but were not yet logged may be lost (rule O17).
  void rebuilt(ShardId shard, Stream<LogEntry> kept) {
    log(shard).unrecorded.values().forEach(outcomes::loseProof);
    logs.remove(shard);
    kept.forEach(log(shard)::add);
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    for (LogWrite write : batch) {
      if (write instanceof LogWrite.Vote(_, Tentative vote)) {
        vote.proposal()
            .ifPresent(proposal -> stored(machine, new LeaderlessVote(vote.part(), proposal)));
      }
    }
  }

  private void stored(NodeId machine, LeaderlessVote vote) {
    var subject = new Subject(vote.part().shard(), vote.subject());
    voters(subject).add(machine);
    if (!vote.proposal().isProven() || !proven.add(subject)) {
      return;
    }
    List<NodeId> members =
        chosenLog
            .configurations(subject.shard())
            .getOrDefault(vote.proposal().period().configuration(), List.of());
    Invariant.check(
        members.containsAll(voters(subject)) && voters(subject).size() > members.size() / 2,
        "%s is proven by %s of %s",
        subject,
        voters(subject),
        members);
    Invariant.check(!withdrawn.contains(subject), "%s is proven after its report", subject);
    if (!losses.isAffected(vote.txn())) {
      outcomes.proven(vote.part());
      awaitRecord(vote.part());
    }
  }

  private void awaitRecord(TxnPart part) {
    Log log = log(part.shard());
    if (log.voted.contains(part.txn())) {
      return;
    }
    checkRecordable(log, part);
    log.prepared.values().forEach(other -> checkNoConflict(part, other));
    log.unrecorded.values().stream()
        .filter(other -> !mayPrecede(other, part))
        .forEach(other -> checkNoConflict(part, other));
    for (Observed read : part.reads()) {
      log.written.forEach(
          (key, slot) ->
              Invariant.check(
                  slot <= RebuildCountCodec.inLog(read.slot()) || !read.range().contains(key),
                  "slot %s has overwritten %s, and yet %s is proven",
                  slot,
                  key,
                  part));
    }
    log.unrecorded.put(part.txn(), part);
  }

  /// Whether a proven part is a commit that a conflicting one may follow (rule O18).
  private static boolean mayPrecede(TxnPart proven, TxnPart later) {
    return proven.isOnlyParticipant() && proven.ts().isBefore(later.ts());
  }

  private static void checkRecordable(Log log, TxnPart part) {
    Invariant.check(log.period.isPresent(), "a period has ended without the proven %s", part);
    Invariant.check(
        part.ts().isAfter(log.closed), "%s is closed without the proven %s", log.closed, part);
  }

  private static void checkNoConflict(TxnPart part, TxnPart other) {
    Invariant.check(
        part.txn().equals(other.txn()) || !(writesKeyOf(part, other) || writesKeyOf(other, part)),
        "the proven %s conflicts with the YES on %s",
        part,
        other);
  }

  private static boolean writesKeyOf(TxnPart writer, TxnPart other) {
    return writer.writes().stream()
        .anyMatch(write -> other.keys().anyMatch(write.keys()::overlaps));
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    switch (message) {
      case LeaderlessMessage.PreAccept m ->
          checkVoted(
              from,
              new Subject(
                  m.shard(),
                  new LeaderlessVote(m.part(), new Proposal(m.period(), from, false)).subject()));
      case LeaderlessMessage.PreAcceptReply m when m.hasVoted() ->
          checkVoted(from, new Subject(m.shard(), m.subject()));
      case LeaderlessMessage.Proven m ->
          Invariant.check(
              proven.contains(new Subject(m.shard(), m.subject())),
              "%s sends %s before it is durable",
              from,
              m);
      case LeaderlessMessage.CommitNotice m ->
          sent(from, to, stamp, new LeaderlessMessage.Proven(m.shard(), m.subject()));
      case LeaderlessMessage.VoteReport m -> reported(from, m);
      default -> {}
    }
  }

  private void reported(NodeId from, LeaderlessMessage.VoteReport report) {
    chosenLog.verifyHeld(report.shard(), from, report.ballot(), report.slot());
    for (LeaderlessVote vote : report.votes()) {
      var subject = new Subject(report.shard(), vote.subject());
      checkVoted(from, subject);
      if (vote.proposal().proposer().equals(from) && !vote.proposal().isProven()) {
        withdrawn.add(subject);
      }
    }
  }

  private void checkVoted(NodeId replica, Subject subject) {
    Invariant.check(
        voters(subject).contains(replica),
        "%s shows its vote on %s before it is durable",
        replica,
        subject);
  }
}
