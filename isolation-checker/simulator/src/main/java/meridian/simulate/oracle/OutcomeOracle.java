package meridian.simulate.oracle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.BatchedProgram;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.simulate.kernel.Observer;
import meridian.txn.ClientMessage;

/// Derives every transaction's outcome from the chosen votes alone, and checks each outcome that a
/// node or client reports against it.
///
/// A transaction commits once every participant has chosen a YES, at the largest of their
/// timestamps, and aborts once one has chosen a NO. Reporting a commit earlier, or a different
/// outcome, would expose half of a transaction (rule C3).
///
/// A YES is chosen in a log, or by a fast quorum of tentative votes. In the second case it must
/// reach the log with the same timestamp, so that a leader change cannot lose it (rule E8).
/// Tentative votes are counted from replicas' messages, which may be sent only once the vote is
/// durable.
public final class OutcomeOracle implements Observer, ClientOutcomeChecks {
  /// The state of one transaction according to the chosen logs.
  private static final class Txn {
    final TxnId id;

    /// Maps the hash of each part to the participant shards that the part lists. The lists can
    /// differ, because coordinators with different shard maps divide a transaction differently.
    final SortedMap<Long, List<ShardId>> divisions = new TreeMap<>();

    final Set<TxnPart> parts = new LinkedHashSet<>();

    /// The participant list for which each shard voted YES.
    final SortedMap<ShardId, List<ShardId>> votedWith = new TreeMap<>();

    /// YES votes in logs.
    final SortedMap<ShardId, Timestamp> prepared = new TreeMap<>();

    /// YES votes of fast quorums, whether they are in logs by now or not.
    final SortedMap<ShardId, Timestamp> fast = new TreeMap<>();

    /// Whether the transaction committed before every YES vote was in a log.
    boolean committedFast;

    /// The first shard that voted NO.
    Optional<ShardId> fenced = Optional.empty();

    /// The decision in each shard's log.
    final SortedMap<ShardId, Decision> decided = new TreeMap<>();

    /// Whether any node or client has reported it as aborted.
    boolean toldAborted;

    /// Whether it is a program that needed undeclared keys. It then commits without writes, so that
    /// it changes no unlocked key (rule Q10).
    boolean hasStrayed;

    /// If this transaction is a batch of programs, maps each program to its shards. Omits a program
    /// that has the same id as the batch.
    final Map<Txn, List<ShardId>> programs = new LinkedHashMap<>();

    /// For a program, the batches that contained it, of which at most one may commit.
    final Set<Txn> batches = new LinkedHashSet<>();

    Txn(TxnId id) {
      this.id = id;
    }

    boolean isCommitted() {
      return commits() > 0;
    }

    boolean hasEffect() {
      return isCommitted() && !hasStrayed;
    }

    boolean awaitsVote(ShardId shard) {
      return !prepared.containsKey(shard)
          && !decided.containsKey(shard)
          && !toldAborted
          && parts.stream().anyMatch(part -> part.shard().equals(shard));
    }

    /// Returns how many times the transaction has committed, over all participant lists and
    /// batches.
    long commits() {
      return votedWith.values().stream().distinct().filter(this::haveVoted).count()
          + batches.stream().filter(Txn::isCommitted).count();
    }

    private boolean haveVoted(List<ShardId> division) {
      return division.stream().allMatch(shard -> division.equals(votedWith.get(shard)));
    }

    void votes(ShardId shard, long hash) {
      List<ShardId> division =
          Invariant.present(
              divisions.get(hash), "%s votes on a part of %s that was never sent", shard, id);
      List<ShardId> before = votedWith.put(shard, division);
      Invariant.check(
          before == null || before.equals(division),
          "%s voted with %s before: %s",
          shard,
          before,
          this);
    }

    /// Returns the committed batch that ran this program, if any.
    Optional<Txn> batch() {
      return batches.stream().filter(Txn::isCommitted).findFirst();
    }

    Timestamp ts() {
      if (batch().isPresent()) {
        return batch().get().ts();
      }
      List<Timestamp> all = new ArrayList<>(prepared.values());
      all.addAll(fast.values());
      return Collections.max(all, Comparator.naturalOrder());
    }

    Optional<Timestamp> prepared(ShardId shard) {
      return Optional.ofNullable(prepared.get(shard))
          .or(() -> Optional.ofNullable(fast.get(shard)));
    }

    @Override
    public String toString() {
      return id
          + " over "
          + divisions.values().stream().distinct().toList()
          + ", prepared "
          + prepared
          + (fast.isEmpty() ? "" : ", by fast quorums " + fast)
          + fenced.map(shard -> ", refused by " + shard).orElse("")
          + ", decided "
          + decided;
    }
  }

  private final SortedMap<TxnId, Txn> txns = new TreeMap<>();

  private final List<Set<TxnId>> requests = new ArrayList<>();
  private final FastQuorumCounter fastVotes;
  private boolean hasMigrations;
  private final RebuildLosses losses;

  /// For each shard, the timestamp up to which it may forget transaction outcomes. Later outcomes
  /// must be kept, or a late message could revive an aborted transaction (rule G3).
  private final SortedMap<ShardId, Timestamp> watermarks = new TreeMap<>();

  /// The ballot that created each shard's last chosen entry.
  private final SortedMap<ShardId, Ballot> origins = new TreeMap<>();

  OutcomeOracle(FastQuorumCounter.Members members, RebuildLosses losses) {
    this.fastVotes = new FastQuorumCounter(members);
    this.losses = losses;
  }

  /// Exempts from checking the transactions that a rebuild's loss of log entries affects.
  ///
  /// @return their keys in that shard
  List<KeyRange> rebuilt(ShardId shard, List<Command> kept, List<Command> lost) {
    watermarks.remove(shard);
    for (Command command : kept) {
      if (command instanceof Command.Collect collect) {
        watermarks.merge(shard, collect.watermark(), Timestamp::max);
      }
    }
    Ballot last = origins.getOrDefault(shard, Ballot.ZERO);
    for (Command command : lost) {
      if (command instanceof Command.Remap remap && remap.map().migrations().plan().isEmpty()) {
        remap
            .map()
            .migrations()
            .last()
            .filter(made -> made.from().equals(shard))
            .ifPresent(made -> losses.loseMigration(shard, made.keys(), last));
      }
    }
    Set<Txn> affected = new LinkedHashSet<>();
    lost.forEach(command -> subject(command).map(this::txn).ifPresent(affected::add));
    txns.values().stream().filter(txn -> txn.awaitsVote(shard)).forEach(affected::add);
    for (Txn txn : affected) {
      losses.affect(txn.id);
      txn.parts.forEach(this::exempt);
    }
    return affected.stream()
        .flatMap(txn -> txn.parts.stream())
        .filter(part -> part.shard().equals(shard))
        .flatMap(TxnPart::keys)
        .toList();
  }

  /// Exempts a transaction from the checks if a rebuild has chosen a deposed leader's vote on keys
  /// that had already migrated. The migration's target shard lacks that transaction's writes.
  private void exemptIfMoved(TxnPart part, Ballot origin) {
    List<KeyRange> moved = losses.movedKeys(part, origin);
    if (!moved.isEmpty()) {
      moved.forEach(losses::forget);
      losses.affect(part.txn());
      txn(part.txn()).parts.forEach(this::exempt);
    }
  }

  private void exempt(TxnPart part) {
    part.programs().forEach(program -> losses.affect(program.txn()));
    if (!part.shard().equals(ShardId.DIRECTORY)) {
      part.keys().forEach(losses::tear);
    }
  }

  private static Optional<TxnId> subject(Command command) {
    return switch (command) {
      case Command.Prepare prepare -> Optional.of(prepare.part().txn());
      case Command.OnePhase onePhase -> Optional.of(onePhase.part().txn());
      case Command.Fence fence -> Optional.of(fence.txn());
      case Command.Decide decide -> Optional.of(decide.txn());
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.OfGroup upkeep -> Optional.empty();
    };
  }

  @Override
  public boolean hasSeenLossOf(TxnId txn) {
    return losses.isAffected(txn);
  }

  private boolean isChecked(TxnId txn) {
    return !losses.isAffected(txn);
  }

  /// Checks and records a newly chosen entry.
  void chosen(ShardId shard, LogEntry entry) {
    origins.put(shard, entry.origin());
    if (entry.command() instanceof Command.Prepare prepare) {
      exemptIfMoved(prepare.part(), entry.origin());
    } else if (entry.command() instanceof Command.OnePhase onePhase) {
      exemptIfMoved(onePhase.part(), entry.origin());
    }
    if (subject(entry.command()).filter(losses::isAffected).isPresent()) {
      return;
    }
    switch (entry.command()) {
      case Command.Prepare prepare -> {
        Txn txn = preparing(shard, prepare.part().txn());
        registerPart(txn, prepare.part());
        txn.votes(shard, prepare.part().hash());
        txn.prepared.put(shard, prepare.ts());
        checkOneTimestamp(shard, txn);
        checkCommitted(txn);
      }
      case Command.OnePhase onePhase -> {
        Txn txn = preparing(shard, onePhase.part().txn());
        registerPart(txn, onePhase.part());
        txn.votes(shard, onePhase.part().hash());
        Invariant.check(
            onePhase.part().participants().equals(List.of(shard)),
            "%s: one phase for %s",
            shard,
            txn);
        txn.prepared.put(shard, onePhase.ts());
        checkOneTimestamp(shard, txn);
        txn.decided.put(shard, new Decision.Commit(onePhase.ts()));
        checkCommitted(txn);
      }
      case Command.Fence fence -> {
        // A shard may vote NO on a transaction of which it knows only the id.
        Txn txn = voting(shard, fence.txn());
        Invariant.check(
            !txn.fast.containsKey(shard), "%s refuses what a fast quorum chose: %s", shard, txn);
        txn.fenced = txn.fenced.or(() -> Optional.of(shard));
        txn.decided.put(shard, new Decision.Abort(fence.reason()));
        checkCommitted(txn);
      }
      case Command.Decide decide -> {
        Txn txn = txn(decide.txn());
        Invariant.check(
            txn.prepared.containsKey(shard), "%s decides what it has not prepared: %s", shard, txn);
        Invariant.check(!txn.decided.containsKey(shard), "%s decides twice: %s", shard, txn);
        check(txn, decide.decision(), shard + "'s log");
        txn.decided.put(shard, decide.decision());
        if (decide.decision() instanceof Decision.Commit commit) {
          txn.programs.entrySet().stream()
              .filter(
                  program -> program.getValue().contains(shard) && isChecked(program.getKey().id))
              .forEach(program -> ran(program.getKey(), shard, commit));
        }
      }
      case Command.Collect collect -> watermarks.merge(shard, collect.watermark(), Timestamp::max);
      case Command.CommitBatch batch -> throw batch.unexpected();
      case Command.Barrier barrier -> {}
      case Command.Configure configure -> {}
      case Command.Import _, Command.ByReference _ -> {}
      case Command.OfLedger _, Command.OfLeaderless _ -> {}
      case Command.Sweep _, Command.OfStage _ -> {}
      case Command.Remap remap -> hasMigrations = true;
      case Command.ClosedTimestamp limit -> {}
    }
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    switch (message) {
      case CoordinatorMessage.Voted m -> votes(m, from);
      case LeaderlessMessage.Propose m -> registerPart(txn(m.part().txn()), m.part());
      case ParticipantMessage.PrepareTxn m -> registerPart(txn(m.part().txn()), m.part());
      case ParticipantMessage.Decided m when isChecked(m.txn()) ->
          check(txn(m.txn()), m.decision(), from + " to " + m.shard());
      case ParticipantMessage.StatusReport m when isChecked(m.txn()) ->
          check(m.from(), txn(m.txn()), m.status(), from);
      case CoordinatorMessage.Status m when isChecked(m.txn()) ->
          check(m.shard(), txn(m.txn()), m.status(), from);
      case ClientMessage.Ended m when isChecked(m.txn()) -> {
        switch (m.outcome()) {
          case Outcome.Committed committed ->
              check(txn(m.txn()), new Decision.Commit(committed.ts()), from + " to its client");
          case Outcome.Aborted aborted ->
              check(txn(m.txn()), new Decision.Abort(aborted.reason()), from + " to its client");
          case Outcome.Unknown unknown -> {}
        }
      }
      default -> {}
    }
  }

  private void votes(CoordinatorMessage.Voted m, NodeId from) {
    for (CoordinatorMessage.Vote vote : m.votes()) {
      fastVotes
          .count(m, vote, from)
          .filter(any -> isChecked(vote.txn()))
          .ifPresent(ts -> chosenFast(m.shard(), txn(vote.txn()), vote.hash(), ts));
    }
  }

  /// Counts a leaderless vote with a durably recorded majority as the shard's YES, like a fast
  /// quorum, since a restart cannot retract it (rule O3).
  void proven(TxnPart part) {
    chosenFast(part.shard(), txn(part.txn()), part.hash(), part.ts());
  }

  /// Discards a leaderless YES that no surviving log contains, which only a rebuild may lose (rule
  /// O17).
  void loseProof(TxnPart part) {
    txn(part.txn()).fast.remove(part.shard());
  }

  /// Records the YES of a fast quorum, which the log may already contain.
  private void chosenFast(ShardId shard, Txn txn, long hash, Timestamp ts) {
    boolean wasCommitted = txn.isCommitted();
    txn.votes(shard, hash);
    txn.fast.putIfAbsent(shard, ts);
    Invariant.check(
        txn.fast.get(shard).equals(ts), "%s has a fast quorum at %s, too: %s", shard, ts, txn);
    checkOneTimestamp(shard, txn);
    Invariant.check(
        txn.fenced.filter(shard::equals).isEmpty(),
        "a fast quorum of %s chose what it had refused: %s",
        shard,
        txn);
    checkCommitted(txn);
    txn.committedFast |= !wasCommitted && txn.isCommitted();
  }

  /// Checks that a shard's logged and fast votes have the same timestamp, so that a known outcome
  /// cannot change (rule L1).
  private static void checkOneTimestamp(ShardId shard, Txn txn) {
    Optional<Timestamp> fast = Optional.ofNullable(txn.fast.get(shard));
    Optional<Timestamp> logged = Optional.ofNullable(txn.prepared.get(shard));
    Invariant.check(
        fast.isEmpty() || logged.isEmpty() || fast.equals(logged),
        "%s prepared at %s in its log, and at %s by a fast quorum: %s",
        shard,
        logged,
        fast,
        txn);
  }

  /// Returns how many transactions committed by a fast quorum before all their YES votes were
  /// logged.
  public long fast() {
    return txns.values().stream().filter(txn -> txn.committedFast).count();
  }

  /// How many transactions are committed.
  long committed() {
    return txns.values().stream().filter(Txn::isCommitted).count();
  }

  /// Describes the transactions that some shard has prepared but not decided.
  List<String> unresolved() {
    return txns.values().stream()
        .filter(txn -> isChecked(txn.id))
        .filter(
            txn ->
                !txn.decided.keySet().containsAll(txn.prepared.keySet())
                    || !txn.decided.keySet().containsAll(txn.fast.keySet()))
        .map(Txn::toString)
        .toList();
  }

  @Override
  public void takesEffectOnce(Set<TxnId> attempts) {
    requests.add(attempts);
  }

  @Override
  public void strayed(TxnId id) {
    txn(id).hasStrayed = true;
  }

  /// A request of which several attempts have committed, if there is one.
  Optional<String> repeated() {
    return requests.stream()
        .map(
            attempts ->
                attempts.stream()
                    .filter(this::isChecked)
                    .map(this::txn)
                    .filter(Txn::hasEffect)
                    .toList())
        .filter(committed -> committed.size() > 1)
        .map(committed -> "one request has taken effect several times: " + committed)
        .findFirst();
  }

  @Override
  public void checkClient(TxnId id, boolean committed) {
    Txn txn = txn(id);
    Invariant.check(
        txn.hasEffect() == committed || !isChecked(id),
        "a client was told committed = %s of %s",
        committed,
        txn);
    txn.toldAborted |= !committed && !txn.hasStrayed;
  }

  private Txn txn(TxnId id) {
    return txns.computeIfAbsent(id, Txn::new);
  }

  private Timestamp watermark(ShardId shard) {
    return watermarks.getOrDefault(shard, Timestamp.ZERO);
  }

  /// Forgets a shard that has logged no transaction.
  void forget(ShardId shard) {
    watermarks.remove(shard);
    origins.remove(shard);
  }

  /// Checks that a shard votes only once on a transaction, even after collecting its outcome. A
  /// second vote could change that outcome (rule L1).
  private Txn voting(ShardId shard, TxnId id) {
    Txn txn = txn(id);
    Invariant.check(
        !txn.prepared.containsKey(shard) && !txn.decided.containsKey(shard),
        "%s votes twice on %s",
        shard,
        txn);
    return txn;
  }

  /// Like [#voting], but also checks that the transaction began after the shard's watermark. An
  /// older one may already have an outcome that the shard has forgotten (rule L2).
  private Txn preparing(ShardId shard, TxnId id) {
    Txn txn = voting(shard, id);
    Invariant.check(
        id.begin().isAfter(watermark(shard)),
        "%s votes on %s after its watermark rose to %s",
        shard,
        txn,
        watermark(shard));
    return txn;
  }

  /// Records that a shard has run a program, and checks that it has not run it before (rule Q5).
  private static void ran(Txn program, ShardId shard, Decision.Commit commit) {
    Decision before = program.decided.put(shard, commit);
    Invariant.check(before == null, "%s runs a program after %s: %s", shard, before, program);
  }

  private void registerPart(Txn txn, TxnPart part) {
    registerPart(txn, part.hash(), part.participants());
    txn.parts.add(part);
    if (!isChecked(txn.id)) {
      exempt(part);
    }
    for (BatchedProgram program : part.programs()) {
      if (!program.txn().equals(txn.id)) {
        Txn ran = txn(program.txn());
        registerPart(ran, part.hash(), program.participants());
        ran.batches.add(txn);
        txn.programs.put(ran, program.participants());
      }
    }
  }

  private void registerPart(Txn txn, long hash, List<ShardId> participants) {
    Invariant.check(
        hasMigrations || txn.divisions.values().stream().allMatch(participants::equals),
        "%s is over %s, too",
        txn,
        participants);
    txn.divisions.put(hash, participants);
  }

  private void checkCommitted(Txn txn) {
    if (!isChecked(txn.id)) {
      return;
    }
    Invariant.check(
        !(txn.isCommitted() && (txn.toldAborted || txn.fenced.isPresent())),
        "committed after it was said to be aborted: %s",
        txn);
    Invariant.check(txn.commits() <= 1, "run twice: %s", txn);
    if (txn.isCommitted()) {
      txn.programs.keySet().forEach(this::checkCommitted);
    }
  }

  /// Checks a reported decision against the chosen votes.
  private void check(Txn txn, Decision decision, String who) {
    switch (decision) {
      case Decision.Commit commit ->
          Invariant.check(
              txn.isCommitted() && txn.ts().equals(commit.ts()),
              "%s says %s committed at %s",
              who,
              txn,
              commit.ts());
      case Decision.Abort abort -> {
        Invariant.check(!txn.isCommitted(), "%s says %s aborted: %s", who, txn, abort.reason());
        txn.toldAborted = true;
      }
    }
  }

  /// Checks that a shard's status report follows from chosen entries, so that it cannot report an
  /// abort and commit later (rule R1).
  private void check(ShardId shard, Txn txn, TxnStatus status, NodeId who) {
    switch (status) {
      case TxnStatus.Prepared prepared ->
          Invariant.check(
              txn.prepared(shard).filter(prepared.ts()::equals).isPresent(),
              "%s says that %s has prepared at %s: %s",
              who,
              shard,
              prepared.ts(),
              txn);
      case TxnStatus.Settled settled -> {
        Decision known = txn.decided.get(shard);
        Invariant.check(
            known != null && known.agreesWith(settled.decision()),
            "%s says that %s has chosen %s: %s",
            who,
            shard,
            settled.decision(),
            txn);
      }
      case TxnStatus.Forgotten forgotten ->
          Invariant.check(
              !txn.id.begin().isAfter(watermark(shard)),
              "%s says that %s has forgotten %s, its watermark is %s",
              who,
              shard,
              txn,
              watermark(shard));
    }
  }
}
