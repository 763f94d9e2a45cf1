package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.entry.Decision;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;

/// Commits clients' transactions, and replies as soon as the outcome is decided. A timeout is
/// reported as unknown, never as an abort, or a retry could commit twice (rule C6). Needs no
/// durable state.
public final class CommitHandler implements TwoPhaseCommit.Owner {
  private static final long TICK_MICROS = 20_000;

  /// A request of a client that waits for an outcome.
  private record Waiter(NodeId client, long request, long dueMicros) {}

  /// The cached result of a finished transaction.
  ///
  /// @param decision the commit or abort decision; empty if the outcome is permanently unknown
  private record Finished(
      Outcome outcome, Optional<Decision> decision, List<ShardId> participants) {
    static Finished of(Decision decision, List<ShardId> participants) {
      return new Finished(CommitHandler.outcome(decision), Optional.of(decision), participants);
    }
  }

  /// The client of a transaction that has read, and the epoch in which its commit was admitted.
  private record Reader(NodeId client, long epochId) {}

  private record Awaited(TwoPhaseCommit txn, Optional<Reader> reader, List<Waiter> waiters) {
    Awaited(TwoPhaseCommit txn, Optional<Reader> reader) {
      this(txn, reader, new ArrayList<>());
    }
  }

  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final CoordinatorLimits limits;
  private final CommitAdmission admission;
  private final VoteRequester canvass;
  private final VoteCollector collector;
  private final CommitWait commitWait;
  private final ContentionStats contention;
  private final Function<NodeId, EpochMark> marks;

  private final NavigableMap<TxnId, Awaited> running = new TreeMap<>();
  private final OutcomeCache<Finished> finished;
  private final PackedCommits plainCommits;
  private final LargeCommitQueue large = new LargeCommitQueue();
  private CommitCounts committed = CommitCounts.NOTHING;
  private long tickedMicros;

  public CommitHandler(
      NodeId self,
      Hlc hlc,
      Router router,
      VoteRequester canvass,
      VoteCollector collector,
      CoordinatorLimits limits,
      CommitWait commitWait,
      ContentionStats contention,
      Function<NodeId, EpochMark> marks) {
    this.marks = marks;
    this.self = self;
    this.hlc = hlc;
    this.router = router;
    this.canvass = canvass;
    this.collector = collector;
    this.limits = limits;
    this.commitWait = commitWait;
    this.contention = contention;
    this.admission = new CommitAdmission(hlc, limits, router);
    this.finished = new OutcomeCache<>(limits);
    this.plainCommits = new PackedCommits(limits);
  }

  public CommitCounts committed() {
    return committed;
  }

  public int inFlight() {
    return running.size();
  }

  // ---- requests

  public void on(ClientMessage.Commit m, NodeId client, String author, Now now, Effects out) {
    if (answerIfFinished(m.txn(), m.id(), client, now, out)) {
      return;
    }
    long due = now.monotonicMicros() + CommitAdmission.bounded(m.timeoutMicros());
    Awaited known = running.get(m.txn());
    if (known != null) {
      await(known, new Waiter(client, m.id(), due), now, out);
      return;
    }
    Optional<ClientMessage.Refused> refusal = admission.refusal(m, running.size(), now);
    if (refusal.isPresent()) {
      out.send(client, refusal.get());
      return;
    }
    if (large.begin(m)) {
      begin(m, client, author, due, now, out);
    } else if (!large.enqueue(new LargeCommitQueue.Waiting(m, client, author, due))) {
      out.send(client, admission.queueFull(m.id(), now));
    }
  }

  /// Refuses the queued large transactions that have expired, and starts those that now fit.
  private void startQueued(Now now, Effects out) {
    for (LargeCommitQueue.Waiting late : large.expired(now)) {
      out.send(late.client(), admission.expiredInQueue(late.commit().id(), now));
    }
    for (var next = large.next(); next.isPresent(); next = large.next()) {
      LargeCommitQueue.Waiting turn = next.get();
      begin(turn.commit(), turn.client(), turn.author(), turn.dueMicros(), now, out);
    }
  }

  private void begin(
      ClientMessage.Commit m, NodeId client, String author, long due, Now now, Effects out) {
    EpochMark mark = marks.apply(client);
    PartitionedTransaction division = PartitionedTransaction.of(m, router.map(client), mark);
    Optional<ClientMessage.Refused> refusal =
        admission.refusal(m, division, router.map(client), mark, now);
    if (refusal.isPresent()) {
      large.release(m.txn());
      out.send(client, refusal.get());
      return;
    }
    List<ShardId> participants = division.participants();
    Timestamp least =
        Timestamp.max(
            canvass.proposeTimestamp(participants, now),
            Timestamp.max(m.after(), m.snapshot()).next());
    Timestamp ts = m.lane().isPresent() ? m.lane().get().roundUp(least) : least;
    // Electors and leaderless replicas vote at the proposed timestamp (rule K20).
    if (m.lane().isPresent() && m.lane().get().endsBefore(ts)) {
      large.release(m.txn());
      out.send(client, admission.laneEnded(m.id(), now));
      return;
    }
    if (participants.isEmpty()) {
      large.release(m.txn());
      out.send(
          client,
          new ClientMessage.Ended(m.id(), m.txn(), new Outcome.Committed(ts), participants, ts));
      return;
    }
    Timestamp deadline = ts.plusMillis((due - now.monotonicMicros()) / 1_000);
    TwoPhaseCommit txn =
        TwoPhaseCommit.of(
            this,
            new Outcome.Token(m.txn(), participants, division.anchor()),
            division.parts(ts, deadline, self, author),
            large.send(m),
            due + limits.finishMicros());
    // A lane counts only in its epoch, like a read (rule K26).
    boolean hasRead =
        !division.reads().isEmpty()
            || m.isolation().isSnapshot()
            || m.isStaged()
            || m.lane().isPresent();
    Awaited awaited =
        new Awaited(
            txn, hasRead ? Optional.of(new Reader(client, mark.epochId())) : Optional.empty());
    awaited.waiters.add(new Waiter(client, m.id(), due));
    running.put(m.txn(), awaited);
    collector.begin(txn, now, out);
  }

  public void on(ClientMessage.Resolve m, NodeId client, Now now, Effects out) {
    if (answerIfFinished(m.token().txn(), m.id(), client, now, out)) {
      return;
    }
    Optional<ClientMessage.Refused> refusal = admission.refusal(m, router, now);
    if (refusal.isPresent()) {
      out.send(client, refusal.get());
      return;
    }
    long due = now.monotonicMicros() + CommitAdmission.bounded(m.timeoutMicros());
    large.forget(m.token().txn());
    // Send queries about directory transactions to the directory shard. It has its own key space,
    // so the key in the token must not be looked up in the map of user keys.
    Outcome.Token token =
        client.equals(NodeId.DIRECTORY_CLIENT)
            ? new Outcome.Token(m.token().txn(), List.of(ShardId.DIRECTORY), m.token().anchor())
            : m.token();
    Awaited awaited =
        running.computeIfAbsent(
            m.token().txn(),
            id -> new Awaited(TwoPhaseCommit.ofClientsToken(this, token), Optional.empty()));
    await(awaited, new Waiter(client, m.id(), due), now, out);
    collector.resolve(awaited.txn, due, now, out);
  }

  private boolean answerIfFinished(TxnId txn, long request, NodeId client, Now now, Effects out) {
    Optional<Finished> known = findFinished(txn);
    known.ifPresent(
        entry ->
            commitWait.answer(
                client,
                new ClientMessage.Ended(
                    request,
                    txn,
                    entry.outcome(),
                    entry.participants(),
                    hlc.peek(now.wallMicros()),
                    executed(entry.decision())),
                revealed(entry.outcome()),
                now,
                out));
    return known.isPresent();
  }

  private void await(Awaited awaited, Waiter waiter, Now now, Effects out) {
    awaited.waiters.removeIf(
        w -> w.client().equals(waiter.client()) && w.request() == waiter.request());
    awaited.waiters.add(waiter);
    awaited.txn.decision().ifPresent(known -> answer(awaited.txn, outcome(known), now, out));
  }

  // ---- outcomes

  @Override
  public void decided(TwoPhaseCommit txn, Decision decision, Now now, Effects out) {
    if (decision instanceof Decision.Commit) {
      committed =
          committed.plus(txn.isProvenFast(), !txn.participants().contains(ShardId.DIRECTORY));
      // A commit proves that all parts have arrived, so stop counting their bytes as in transit. An
      // aborted transaction stays counted until it finishes, since its parts may still be on the
      // network. A retry would queue behind those parts, and its timeouts must allow for them, or
      // shards would abort the retry as abandoned (rule R4).
      large.arrived(txn.id());
    }
    contention.decided(decision, now);
    txn.votes.forEach((shard, vote) -> admission.voted(shard, vote, now));
    answer(txn, outcome(decision), now, out);
  }

  /// Reports the outcome as permanently unknown, and stops retrying.
  @Override
  public void forgotten(TwoPhaseCommit txn, Now now, Effects out) {
    Outcome unknown = new Outcome.Unknown(txn.token);
    answer(txn, unknown, now, out);
    release(txn);
    finished.put(txn.id(), new Finished(unknown, Optional.empty(), txn.participants()), now);
  }

  @Override
  public void onFinished(TwoPhaseCommit txn, Now now) {
    release(txn);
    txn.decision().ifPresent(decision -> remember(txn, decision, now));
  }

  private void remember(TwoPhaseCommit txn, Decision decision, Now now) {
    if (decision instanceof Decision.Commit commit && commit.isPlain()) {
      plainCommits.put(txn.id(), new PackedCommits.Commit(commit.ts(), txn.participants()), now);
    } else {
      finished.put(txn.id(), Finished.of(decision, txn.participants()), now);
    }
  }

  private Optional<Finished> findFinished(TxnId txn) {
    return plainCommits
        .find(txn)
        .map(commit -> Finished.of(new Decision.Commit(commit.ts()), commit.participants()))
        .or(() -> finished.find(txn));
  }

  private void release(TwoPhaseCommit txn) {
    running.remove(txn.id());
    large.release(txn.id());
  }

  private static Outcome outcome(Decision decision) {
    return switch (decision) {
      case Decision.Commit commit -> new Outcome.Committed(commit.ts());
      case Decision.Abort abort -> new Outcome.Aborted(abort.reason());
    };
  }

  private void answer(TwoPhaseCommit txn, Outcome outcome, Now now, Effects out) {
    Timestamp revealed = txn.isReadOnly() ? Timestamp.ZERO : revealed(outcome);
    List<Waiter> waiters = Optional.ofNullable(running.get(txn.id())).orElseThrow().waiters;
    for (Waiter waiter : waiters) {
      commitWait.answer(
          waiter.client(),
          new ClientMessage.Ended(
              waiter.request(),
              txn.id(),
              outcome,
              txn.participants(),
              hlc.peek(now.wallMicros()),
              executed(txn.decision())),
          revealed,
          now,
          out);
    }
    waiters.clear();
  }

  /// Returns the program's result, if the decision is that of a program.
  private static Optional<ClientMessage.Executed> executed(Optional<Decision> decision) {
    return decision
        .flatMap(known -> known instanceof Decision.Commit c ? c.end() : Optional.empty())
        .map(end -> new ClientMessage.Executed(end, 0, 0));
  }

  /// Returns the commit timestamp that an outcome reveals, or zero.
  private static Timestamp revealed(Outcome outcome) {
    return outcome instanceof Outcome.Committed committed ? committed.ts() : Timestamp.ZERO;
  }

  /// Resends the decision to a participant that missed it, whose keys would otherwise stay locked
  /// (rule C4).
  public void on(CoordinatorMessage.WhatBecameOf m, NodeId from, Effects out) {
    findFinished(m.txn())
        .flatMap(Finished::decision)
        .or(() -> collector.decision(m.txn(), from))
        .ifPresent(d -> out.send(from, new ParticipantMessage.Decided(m.shard(), m.txn(), d)));
  }

  @Override
  public boolean mayHaveLostReads(TwoPhaseCommit txn) {
    return Optional.ofNullable(running.get(txn.id()))
        .flatMap(Awaited::reader)
        .filter(reader -> marks.apply(reader.client()).epochId() != reader.epochId())
        .isPresent();
  }

  // ---- timeouts

  /// Reports an unknown outcome to clients that have timed out, and starts queued large
  /// transactions.
  public void tick(Now now, Effects out) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS) {
      return;
    }
    tickedMicros = now.monotonicMicros();
    running.values().forEach(awaited -> expireWaiters(awaited, now, out));
    startQueued(now, out);
    finished.tick(now);
    plainCommits.tick(now);
  }

  private void expireWaiters(Awaited awaited, Now now, Effects out) {
    TwoPhaseCommit txn = awaited.txn;
    for (Waiter waiter : List.copyOf(awaited.waiters)) {
      if (now.monotonicMicros() >= waiter.dueMicros()) {
        awaited.waiters.remove(waiter);
        txn.resolving = true;
        out.send(
            waiter.client(),
            new ClientMessage.Ended(
                waiter.request(),
                txn.id(),
                new Outcome.Unknown(txn.token),
                txn.participants(),
                hlc.peek(now.wallMicros())));
      }
    }
  }
}
