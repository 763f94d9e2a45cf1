package meridian.federation.proxy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.federation.agreement.Agreement;
import meridian.federation.fast.KeyFilter;
import meridian.federation.replica.FederatedReplica;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading;
import meridian.validation.LatestReadResult;
import meridian.validation.SnapshotReads;
import meridian.validation.WorkLimits;

/// Serves an organization's reads from its own replica. Only strict reads involve other members.
final class ReadProxy implements SnapshotReads.Host {
  private static final int WAITING_MAX = 10_000;

  /// After this long a read stops waiting for undecided writes, and its client validates the result
  /// with a commit.
  private static final long UNDECIDED_WAIT_MICROS = 1_000_000;

  private static final long QUORUM_WAIT_MICROS = 5_000_000;

  /// After this long a strict read of several keys requests a vote, since steady writes could
  /// otherwise starve it (rule U4).
  private static final long VOTE_WAIT_MICROS = 200_000;

  /// Limits the replies of one event-loop turn, which stay in memory until the turn ends. Each
  /// shard has a fixed share.
  private static final long SERVER_TURN_BYTES_MAX = 16L * 1024 * 1024;

  private static final long ROW_OVERHEAD_BYTES = 128;

  private record ReadId(NodeId from, long id) {}

  private static final class WaitingRead {
    final ReadRequest request;
    final NodeId from;
    final long sinceMicros;

    /// The round of height queries that must confirm the read; 0 unless the read is strict.
    final long round;

    /// The last applied slot at the time when the read was confirmed.
    long slot = Long.MAX_VALUE;

    /// The newest version timestamp that the read has found. A strict read of several keys waits
    /// until it is closed.
    Timestamp newest = Timestamp.ZERO;

    Optional<TxnId> vote = Optional.empty();

    WaitingRead(ReadRequest request, NodeId from, long round, Now now) {
      this.request = request;
      this.from = from;
      this.round = round;
      this.sinceMicros = now.monotonicMicros();
    }

    Stream<KeyRange> keys() {
      return request.ranges().stream().map(Reading.Range::keys);
    }

    boolean isOfOneKey() {
      return request.ranges().size() == 1 && request.ranges().getFirst().keys().isPoint();
    }
  }

  private final FederatedReplica replica;
  private final ShardState state;
  private final ReadHeightQuorum quorum;
  private final SnapshotReads snapshots;
  private final ReadOnlyTxnSubmitter votes;
  private final Map<ReadId, WaitingRead> waiting = new LinkedHashMap<>();
  private final Map<TxnId, WaitingRead> voting = new LinkedHashMap<>();
  private final long turnBytesMax;
  private long turnBytes;
  private long awaitedRound;
  private boolean hasChanged;

  ReadProxy(FederatedReplica replica, ReadHeightQuorum quorum, ReadOnlyTxnSubmitter votes) {
    this.votes = votes;
    this.turnBytesMax =
        SERVER_TURN_BYTES_MAX / replica.agreement().committee().configuration().shardsPerServer();
    this.replica = replica;
    this.state = replica.state();
    this.quorum = quorum;
    this.snapshots = new SnapshotReads(state, WAITING_MAX, WorkLimits.DEFAULT, this);
  }

  /// Whether a state transfer has replaced the state that this object reads.
  boolean isObsolete() {
    return !state.equals(replica.state());
  }

  @Override
  public Optional<Ballot> leaderElsewhere() {
    return Optional.empty();
  }

  @Override
  public long pageSlot() {
    return state.slot();
  }

  @Override
  public Timestamp horizon(ShardState ignored, ReadRequest request) {
    Timestamp oldest = Timestamp.ZERO;
    for (Reading.Range range : request.ranges()) {
      oldest = Timestamp.max(oldest, replica.horizon(range.keys()));
    }
    return oldest;
  }

  @Override
  public boolean hasRoom() {
    return turnBytes < turnBytesMax;
  }

  @Override
  public void served(List<Reading.Page> pages) {
    for (Reading.Page page : pages) {
      for (Reading.Row row : page.rows()) {
        turnBytes += ROW_OVERHEAD_BYTES + row.key().size() + row.value().size();
      }
    }
  }

  void on(ReadRequest request, NodeId from, Now now, Effects out) {
    // Ignore duplicates: a coordinator retries a slow read, and has no other replica to ask.
    var id = new ReadId(from, request.id());
    boolean isOfSnapshot = request.isSnapshot() && !request.asksForProvenCeiling();
    if (isOfSnapshot ? snapshots.isWaiting(request, from) : waiting.containsKey(id)) {
      return;
    }
    if (isOfSnapshot) {
      snapshots.on(request, from, now, out);
      return;
    }
    var read =
        new WaitingRead(
            request, from, request.mode() == Reading.Mode.STRICT ? quorum.nextRound() : 0, now);
    if (waiting.size() >= WAITING_MAX) {
      refuse(read, "too many reads are waiting here", out);
    } else if (!answer(read, now, out)) {
      waiting.put(id, read);
      awaitedRound = Math.max(awaitedRound, read.round);
    }
  }

  /// Handles an applied entry. If it commits the read-only transaction that was submitted for a
  /// waiting strict read, answers that read.
  void applied(LogEntry entry, Effects out) {
    changed();
    if (entry.command() instanceof Command.OfTxn step && !isObsolete()) {
      WaitingRead read = voting.remove(step.txn());
      if (read != null && step instanceof Command.OnePhase && hasRoom()) {
        reply(read, latest(read), true, out);
        waiting.remove(new ReadId(read.from, read.request.id()));
      }
    }
  }

  /// Marks the waiting reads for another check, because an entry was applied or time has passed.
  void changed() {
    hasChanged = true;
    snapshots.changed();
  }

  void endTurn(Now now, Effects out) {
    if (!hasRoom()) {
      changed();
    }
    turnBytes = 0;
    serveWaiting(now, out);
    snapshots.serveWaiting(now, out);
    snapshots.takeDamage().ifPresent(replica::readFailed);
  }

  private void serveWaiting(Now now, Effects out) {
    if (waiting.isEmpty()) {
      return;
    }
    Agreement agreement = replica.agreement();
    if (quorum.advance(agreement.committee(), replica.appliedHeight()) || hasChanged) {
      hasChanged = false;
      waiting.values().removeIf(read -> review(read, now, out));
    }
    quorum.startRoundIfDue(awaitedRound, this::unconfirmedKeys, agreement, now, out);
  }

  /// Returns whether a waiting read has ended.
  private boolean review(WaitingRead read, Now now, Effects out) {
    if (answer(read, now, out)) {
      read.vote.ifPresent(voting::remove);
      return true;
    }
    if (read.round > 0
        && !read.isOfOneKey()
        && !read.request.asksForProvenCeiling()
        && read.vote.isEmpty()
        && quorum.hasConfirmed(read.round)
        && hasRoom()
        && now.monotonicMicros() - read.sinceMicros > VOTE_WAIT_MICROS) {
      read.vote = Optional.of(votes.request(read.keys(), now));
      voting.put(read.vote.get(), read);
    }
    return false;
  }

  private KeyFilter unconfirmedKeys() {
    return KeyFilter.of(
        waiting.values().stream()
            .filter(read -> !quorum.hasConfirmed(read.round))
            .flatMap(WaitingRead::keys));
  }

  /// Answers a read if it need not wait, and returns whether it did.
  private boolean answer(WaitingRead read, Now now, Effects out) {
    long waitedMicros = now.monotonicMicros() - read.sinceMicros;
    // Also wait until the replica has applied its first log entry. Before that, it cannot tell
    // whether the shard has no keys or only its own disk is empty.
    if (!quorum.hasConfirmed(read.round) || state.slot() == 0) {
      boolean isLate = waitedMicros > QUORUM_WAIT_MICROS;
      if (isLate) {
        refuse(read, "this replica is catching up, or reaches no quorum of members", out);
      }
      return isLate;
    }
    read.slot = Math.min(read.slot, state.slot());
    if (read.request.asksForProvenCeiling()) {
      return answerWithCeiling(read, waitedMicros > QUORUM_WAIT_MICROS, out);
    }
    if (!hasRoom()) {
      return false;
    }
    boolean isLate = waitedMicros > UNDECIDED_WAIT_MICROS;
    // This server acknowledges a fast-path write before its replica has applied it. Wait for such
    // writes, because even a read that is not strict should see them.
    if (!isLate && read.keys().anyMatch(replica.fastPath().learner()::hasUnappliedWrite)) {
      return false;
    }
    boolean isClear =
        read.request.mode() == Reading.Mode.NEAREST
            || (isClosed(read) && !overlapsUndecidedWrite(read));
    try {
      return (isClear || isLate) && serve(read, isClear && read.round > 0, isLate, out);
    } catch (CorruptRecord damaged) {
      replica.readFailed(damaged);
      refuse(read, "a stored version is damaged", out);
      return true;
    }
  }

  /// Reports the ceiling once all earlier writers are decided, since another shard's vote may have
  /// raised the timestamp of an acknowledged commit (rule S24).
  private boolean answerWithCeiling(WaitingRead read, boolean isLate, Effects out) {
    if (state.prepared().values().stream()
        .anyMatch(vote -> vote.slot() <= read.slot && !vote.part().writes().isEmpty())) {
      if (isLate) {
        refuse(read, "an earlier transaction is still undecided", out);
      }
      return isLate;
    }
    Timestamp ceiling = Timestamp.max(state.ctsMax(), state.closedTimestamp());
    out.send(
        read.from,
        CoordinatorMessage.ReadReply.ofCeiling(read.request, ceiling, true, Ballot.ZERO));
    return true;
  }

  private boolean serve(WaitingRead read, boolean isStrict, boolean isLate, Effects out) {
    LatestReadResult found = latest(read);
    read.newest = found.newest();
    if (isStrict && !isClosed(read) && !isLate) {
      return false;
    }
    reply(read, found, isStrict && isClosed(read), out);
    return true;
  }

  private LatestReadResult latest(WaitingRead read) {
    return LatestReadResult.read(state, read.request, WorkLimits.DEFAULT, state.slot());
  }

  private void reply(WaitingRead read, LatestReadResult found, boolean isStrict, Effects out) {
    served(found.pages());
    out.send(
        read.from,
        new CoordinatorMessage.ReadReply(
            state.shard(),
            read.request.id(),
            found.pages(),
            isStrict,
            Ballot.ZERO,
            found.deletion()));
  }

  /// Whether the closed timestamp covers the versions read. A read of several keys needs this, so
  /// that no later write to them gets a lower timestamp (rule S5).
  private boolean isClosed(WaitingRead read) {
    return read.isOfOneKey() || !read.newest.isAfter(state.closedTimestamp());
  }

  /// Whether the read overlaps a write of a prepared transaction, whose commit may already have
  /// been acknowledged to a client. A single-key read ignores transactions that were prepared after
  /// a quorum confirmed the read (`read.slot`), since it can be serialized before them.
  private boolean overlapsUndecidedWrite(WaitingRead read) {
    return !state.prepared().isEmpty()
        && state.prepared().values().stream()
            .filter(prepared -> prepared.slot() <= read.slot || !read.isOfOneKey())
            .map(prepared -> prepared.part().writes())
            .anyMatch(RangeMaxima.writesTo(read.keys()));
  }

  private void refuse(WaitingRead read, String why, Effects out) {
    out.send(read.from, new CoordinatorMessage.ReadRefused(state.shard(), read.request.id(), why));
  }
}
