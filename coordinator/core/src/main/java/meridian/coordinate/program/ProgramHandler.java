package meridian.coordinate.program;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.commit.SequencerMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.commit.CommitAdmission;
import meridian.coordinate.commit.ContentionStats;
import meridian.coordinate.commit.TwoPhaseCommit;
import meridian.coordinate.commit.VoteCollector;
import meridian.coordinate.commit.VoteRequester;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.ReplicaProber;
import meridian.coordinate.routing.Router;
import meridian.coordinate.sequence.QueuedProgram;
import meridian.coordinate.sequence.Sequencer;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.program.Inputs;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.state.ProgramEffects;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Executed;
import meridian.wire.ProgramCodec;

/// Runs clients' programs. A single-shard program is sent alone, and waits at its leader for
/// conflicting transactions instead of failing (rule Q9). Others are sequenced here into batches.
/// Each batch is one transaction, so its effects are atomic (rule Q1). The programs of a refused
/// batch join a later one, so no client fails because of another (rule Q7).
///
/// A result comes only from the program's own outcome record, or from the inputs with which all
/// participants have voted.
public final class ProgramHandler implements TwoPhaseCommit.Owner {
  private static final long TICK_MICROS = 5_000;

  /// The initial backoff after a refused batch, doubled at each attempt. Meanwhile conflicting
  /// transactions finish, and the program gains priority by age.
  private static final long RETRY_MICROS = 2_000;

  private static final int DOUBLINGS_MAX = 5;

  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final VoteCollector collector;
  private final CoordinatorLimits limits;
  private final ProgramReplies answers;
  private final ProgramForwarder forwarder;
  private final ProgramBatches batches;
  private final CommitAdmission admission;
  private final ContentionStats contention;
  private final Sequencer sequencer = new Sequencer();

  private final NavigableMap<TxnId, PendingProgram> pending = new TreeMap<>();

  /// The next timeout or retry of each pending program.
  private final ProgramTimers alarms = new ProgramTimers();

  private long tickedMicros;

  public ProgramHandler(
      NodeId self,
      Hlc hlc,
      Router router,
      ReplicaProber silent,
      VoteRequester canvass,
      VoteCollector collector,
      CoordinatorLimits limits,
      CommitWait commitWait,
      ContentionStats contention) {
    this.self = self;
    this.hlc = hlc;
    this.router = router;
    this.collector = collector;
    this.limits = limits;
    this.answers = new ProgramReplies(hlc, limits, commitWait);
    this.contention = contention;
    this.admission = new CommitAdmission(hlc, limits, router);
    this.forwarder = new ProgramForwarder(self, router, silent, limits);
    this.batches = new ProgramBatches(self, hlc, router, canvass, limits, contention);
  }

  public int inFlight() {
    return pending.size();
  }

  // --- from clients ---

  public void on(ClientMessage.Execute m, NodeId client, String author, Now now, Effects out) {
    var waiter = new PendingProgram.Waiter(client, m.id(), due(m.timeoutMicros(), now), false);
    take(m, author, waiter, now, out).ifPresent(refusal -> out.send(client, refusal));
  }

  private static long due(long timeoutMicros, Now now) {
    return now.monotonicMicros() + CommitAdmission.bounded(timeoutMicros);
  }

  /// Admits a program, or answers a repeated request for it.
  ///
  /// @return the refusal, if the program is not admitted
  private Optional<ClientMessage.Refused> take(
      ClientMessage.Execute m, String author, PendingProgram.Waiter waiter, Now now, Effects out) {
    if (isAnotherProgram(m)) {
      return Optional.of(admission.idInUse(m, now));
    }
    if (answers.repeat(m.txn(), waiter, now, out)) {
      return Optional.empty();
    }
    PendingProgram program = pending.get(m.txn());
    if (program != null) {
      await(program, waiter);
      return Optional.empty();
    }
    Optional<ClientMessage.Refused> refusal = admission.refusal(m, pending.size(), now);
    if (refusal.isEmpty()) {
      List<ShardId> participants = PendingProgram.participants(m.call(), router.map());
      program = new PendingProgram(m.txn(), m.call(), code(m.call(), participants), participants);
      program.after = m.after();
      program.author = author;
      pending.put(m.txn(), program);
      await(program, waiter);
      begin(program, now, out);
    }
    return refusal;
  }

  /// Whether the request reuses the id of a different program known here, whose result must not be
  /// returned for it.
  private boolean isAnotherProgram(ClientMessage.Execute m) {
    return answers
        .codeHash(m.txn())
        .or(() -> Optional.ofNullable(pending.get(m.txn())).map(first -> first.codeHash()))
        .filter(hash -> hash != ProgramCodec.encode(m.call()).hashCode())
        .filter(hash -> hash != ProgramCodec.encode(m.call().inBatches()).hashCode())
        .isPresent();
  }

  /// Encodes a program for the shards. A single-shard program is never batched.
  private Value code(ProgramCall call, List<ShardId> participants) {
    return ProgramCodec.encode(participants.size() > 1 ? call.inBatches() : call);
  }

  private void await(PendingProgram program, PendingProgram.Waiter waiter) {
    program.waiters.removeIf(
        w -> w.client().equals(waiter.client()) && w.request() == waiter.request());
    program.waiters.add(waiter);
    alarms.set(program.txn(), program.alarmMicros());
  }

  /// Whether a program of this id is or was run here.
  public boolean knows(TxnId txn) {
    return pending.containsKey(txn) || answers.codeHash(txn).isPresent();
  }

  /// Handles an outcome query for a program that is known here.
  public void on(ClientMessage.Resolve m, NodeId client, Now now, Effects out) {
    TxnId txn = m.token().txn();
    var waiter = new PendingProgram.Waiter(client, m.id(), due(m.timeoutMicros(), now), false);
    if (answers.repeat(txn, waiter, now, out)) {
      return;
    }
    PendingProgram program = Optional.ofNullable(pending.get(txn)).orElseThrow();
    await(program, waiter);
    if (sequencer.isWaiting(txn) || program.retryMicros.isPresent()) {
      resolve(program, now, out);
    }
  }

  // --- from other coordinators ---

  public void on(SequencerMessage message, NodeId from, Now now, Effects out) {
    forwarder.heard(from);
    switch (message) {
      case SequencerMessage.HandOn(ClientMessage.Execute m, String author) -> {
        var waiter = new PendingProgram.Waiter(from, m.id(), due(m.timeoutMicros(), now), true);
        if (take(m, author, waiter, now, out).isPresent()) {
          out.send(from, new SequencerMessage.Declined(m.txn()));
        }
      }
      case SequencerMessage.Declined(TxnId txn) ->
          handedTo(from, txn).ifPresent(program -> order(program, now, out));
      case SequencerMessage.Ran m when m.ended().outcome() instanceof Outcome.Unknown -> {}
      case SequencerMessage.Ran m ->
          handedTo(from, m.ended().txn())
              .ifPresent(
                  program -> {
                    forwarder.ran(program, m, now);
                    end(program, m.ended().outcome(), m.ended().executed(), now, out);
                  });
    }
  }

  /// Sequences locally the programs that were forwarded to a server that is down, instead of
  /// waiting for their timeouts (rule C19).
  public void takeBack(NodeId server, Now now, Effects out) {
    forwarder.down(server, now);
    for (TxnId txn : List.copyOf(pending.keySet())) {
      handedTo(server, txn).ifPresent(forwarded -> order(forwarded, now, out));
    }
  }

  private Optional<PendingProgram> handedTo(NodeId server, TxnId txn) {
    return Optional.ofNullable(pending.get(txn))
        .filter(program -> program.handedTo.equals(Optional.of(server)));
  }

  // --- sending ---

  private void begin(PendingProgram program, Now now, Effects out) {
    if (program.token.participants().isEmpty()) {
      // A program without keys needs no shard, so it runs here and commits immediately.
      var at = new Decision.Commit(hlc.tick(now.wallMicros()));
      var batch = ProgramEffects.run(List.of(program.code), Inputs.NONE);
      end(program, at, batch.ends().getFirst(), true, now, out);
    } else if (program.isOfOneShard()) {
      collector.begin(batches.ofOneShard(this, program, now), now, out);
    } else {
      Optional<Key> obstacle = sequencer.conflictingKey(program.queued());
      order(program, now, out);
      sendNext(now, out);
      if (sequencer.isWaiting(program.txn())) {
        contention.waited();
        obstacle.ifPresent(key -> contention.wanted(key, now));
      }
    }
  }

  /// Queues a program in the local sequencer, or forwards it to the server that sequences its keys.
  private void order(PendingProgram program, Now now, Effects out) {
    program.retryMicros = Optional.empty();
    if (forwarder.send(program, now, out)) {
      contention.handedOn();
      alarms.set(program.txn(), program.alarmMicros());
    } else {
      sequencer.add(program.queued());
    }
  }

  private void sendNext(Now now, Effects out) {
    for (List<QueuedProgram> batch : sequencer.next()) {
      List<PendingProgram> programs = new ArrayList<>();
      for (PendingProgram program : batch.stream().map(p -> pending.get(p.txn())).toList()) {
        if (program.fits(router.map())) {
          programs.add(program);
        } else {
          // The previous owners of its keys may have run the program, so resending could run it
          // twice (rule H6). Query them; if they have not, the client resubmits it.
          sequencer.ended(List.of(program.txn()));
          resolve(program, now, out);
        }
      }
      if (!programs.isEmpty()) {
        collector.begin(batches.ofSeveralShards(this, programs, now), now, out);
      }
    }
  }

  // --- outcomes ---

  @Override
  public void decided(TwoPhaseCommit txn, Decision decision, Now now, Effects out) {
    List<PendingProgram> programs = takeBatch(txn);
    if (programs.isEmpty()) {
      resolved(txn, decision, now, out);
      return;
    }
    txn.votes.forEach((shard, vote) -> admission.voted(shard, vote, now));
    contention.decided(decision, now);
    switch (decision) {
      case Decision.Commit commit -> committed(txn, programs, commit, now, out);
      case Decision.Abort(AbortReason reason) -> refused(txn, programs, reason, now, out);
    }
    sendNext(now, out);
  }

  private void committed(
      TwoPhaseCommit txn,
      List<PendingProgram> programs,
      Decision.Commit commit,
      Now now,
      Effects out) {
    if (commit.end().isPresent()) {
      end(programs.getFirst(), commit, commit.end().get(), false, now, out);
    } else if (!commit.inputs().values().keySet().containsAll(txn.inputKeys())) {
      // Another node has finished the batch, and its inputs are no longer stored.
      programs.forEach(program -> resolve(program, now, out));
    } else {
      var batch =
          ProgramEffects.run(
              programs.stream().map(program -> program.code).toList(), commit.inputs());
      int lastWriter = batch.hasWritten().lastIndexOf(true);
      for (int i = 0; i < programs.size(); i++) {
        end(programs.get(i), commit, batch.ends().get(i), i >= lastWriter, now, out);
      }
    }
  }

  private void refused(
      TwoPhaseCommit txn, List<PendingProgram> programs, AbortReason reason, Now now, Effects out) {
    if (txn.id().equals(programs.getFirst().txn())) {
      // The transaction has the program's own id, so the abort is the program's outcome.
      end(programs.getFirst(), new Outcome.Aborted(reason), Optional.empty(), now, out);
      return;
    }
    contention.refused();
    forwarder.refused(programs, reason, now, out);
    boolean hasEnded =
        programs.stream().anyMatch(program -> reason.holder().equals(Optional.of(program.txn())));
    for (PendingProgram program : programs) {
      boolean isOver = reason.holder().equals(Optional.of(program.txn()));
      boolean isHopeless =
          programs.size() == 1
              && (!reason.kind().isRetriable() || reason.kind() == AbortReason.Kind.OVERLOADED);
      program.refusal = isOver ? Optional.empty() : Optional.of(reason);
      program.goesAlone |= !reason.kind().isRetriable() || reason.isQuotaSpent();
      program.goesAlone |= isLockedOut(program, reason);
      program.endedCompanions += hasEnded ? 1 : 0;
      // A shard refuses a batch in which a program already has an outcome, but names only one such
      // program. A sequencer that crashed may have run hundreds of this batch's programs, and
      // finding them would take one retry each. So after the second refusal of this kind, query
      // this program's outcome even if the refusal names another.
      boolean mayBeOver = isOver || program.endedCompanions > 1;
      if (mayBeOver || isHopeless || now.monotonicMicros() >= program.dueMicros()) {
        resolve(program, now, out);
      } else {
        long pause = RETRY_MICROS << Math.min(program.attempts - 1, DOUBLINGS_MAX);
        program.retryMicros = Optional.of(now.monotonicMicros() + pause);
        alarms.set(program.txn(), program.alarmMicros());
      }
    }
  }

  /// Whether a stage may hold one of a program's keys. Its lock names no holder and can last an
  /// hour, so the program must not keep the others of its batch from running (rule L58).
  private static boolean isLockedOut(PendingProgram program, AbortReason reason) {
    return reason.kind() == AbortReason.Kind.LOCK_CONFLICT
        && reason.holder().isEmpty()
        && reason.key().filter(program.call.footprint().keys()::contains).isPresent();
  }

  /// Queries the shards for a program's outcome, which aborts it if it has not run.
  private void resolve(PendingProgram program, Now now, Effects out) {
    sequencer.remove(program.txn());
    program.retryMicros = Optional.empty();
    program.handedTo = Optional.empty();
    program.isAbandoned = false;
    long untilMicros = Math.max(program.dueMicros(), now.monotonicMicros());
    collector.resolve(
        TwoPhaseCommit.ofAnother(this, program.token),
        untilMicros + limits.finishMicros(),
        now,
        out);
  }

  private void resolved(TwoPhaseCommit txn, Decision decision, Now now, Effects out) {
    PendingProgram program = pending.get(txn.id());
    if (program == null) {
      return;
    }
    program.batchSize = 0; // the outcome record does not identify the batch
    switch (decision) {
      // The commit is not this program's: a client has also used its id for a transaction.
      case Decision.Commit commit
          when commit.end().isEmpty() && !program.canRunOn(commit.inputs()) ->
          end(program, new Outcome.Unknown(program.token), Optional.empty(), now, out);
      case Decision.Commit commit -> {
        ProgramEnd end =
            commit
                .end()
                .orElseGet(
                    () ->
                        ProgramEffects.run(List.of(program.code), commit.inputs())
                            .ends()
                            .getFirst());
        end(program, commit, end, false, now, out);
      }
      case Decision.Abort(AbortReason reason) -> {
        // The last batch's refusal is more informative than the abort that the query forced.
        Outcome aborted = new Outcome.Aborted(program.refusal.orElse(reason));
        end(program, aborted, Optional.empty(), now, out);
      }
    }
  }

  private void end(
      PendingProgram program,
      Decision.Commit commit,
      ProgramEnd end,
      boolean isFinal,
      Now now,
      Effects out) {
    contention.ended();
    Executed executed =
        new Executed(
            end,
            program.attempts,
            program.batchSize,
            program.batchSize > 0 ? self : NodeId.NONE,
            isFinal);
    end(program, new Outcome.Committed(commit.ts()), Optional.of(executed), now, out);
  }

  private void end(
      PendingProgram program, Outcome outcome, Optional<Executed> executed, Now now, Effects out) {
    // `program` may have been dropped from `pending`, and a late duplicate request may have created
    // a new entry with the same id. Answer that entry's waiters too.
    Optional.ofNullable(pending.remove(program.txn()))
        .filter(copy -> !copy.equals(program))
        .ifPresent(copy -> program.waiters.addAll(copy.waiters));
    sequencer.remove(program.txn());
    alarms.clear(program.txn());
    answers.end(program, outcome, executed, now, out);
  }

  @Override
  public void forgotten(TwoPhaseCommit txn, Now now, Effects out) {
    List<PendingProgram> programs = takeBatch(txn);
    if (programs.isEmpty()) {
      Optional.ofNullable(pending.get(txn.id()))
          .ifPresent(
              program ->
                  end(program, new Outcome.Unknown(program.token), Optional.empty(), now, out));
    } else {
      programs.forEach(program -> resolve(program, now, out));
    }
  }

  @Override
  public void onFinished(TwoPhaseCommit txn, Now now) {
    Stream.concat(Stream.of(txn.id()), takeBatch(txn).stream().map(PendingProgram::txn))
        .flatMap(id -> Optional.ofNullable(pending.get(id)).stream())
        .forEach(program -> abandon(program));
  }

  /// Schedules an outcome query after the shards failed to answer in time. Otherwise a waiting
  /// client would get no answer after a long outage (rule Q15).
  private void abandon(PendingProgram program) {
    program.isAbandoned = true;
    alarms.set(program.txn(), program.alarmMicros());
  }

  /// Removes a finished batch and returns its programs; none if the transaction is not a batch.
  private List<PendingProgram> takeBatch(TwoPhaseCommit txn) {
    List<PendingProgram> programs = batches.remove(txn.id());
    if (!programs.isEmpty()) {
      sequencer.ended(programs.stream().map(PendingProgram::txn).toList());
    }
    return programs;
  }

  // --- timeouts ---

  /// Reports an unknown outcome to clients that have timed out, and retries refused programs.
  public void tick(Now now, Effects out) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS) {
      return;
    }
    tickedMicros = now.monotonicMicros();
    for (TxnId txn : alarms.due(now.monotonicMicros())) {
      Optional.ofNullable(pending.get(txn)).ifPresent(program -> onTimer(program, now, out));
    }
    sendNext(now, out);
    answers.tick(now);
    forwarder.tick(now);
  }

  private void onTimer(PendingProgram program, Now now, Effects out) {
    answers.expire(program, now, out);
    if (program.waiters.isEmpty()) {
      drop(program);
      return;
    }
    if (program.isAbandoned) {
      resolve(program, now, out);
    } else if (program.retryMicros.filter(due -> due <= now.monotonicMicros()).isPresent()) {
      order(program, now, out);
    }
    alarms.set(program.txn(), program.alarmMicros());
  }

  /// Drops a program without waiters. A batch in flight continues, but a queued program is never
  /// sent.
  private void drop(PendingProgram program) {
    pending.remove(program.txn());
    sequencer.remove(program.txn());
  }
}
