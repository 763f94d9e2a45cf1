package meridian.federation.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.federation.agreement.Agreement;
import meridian.federation.fast.KeyFilter;
import meridian.federation.replica.FederatedReplica;
import meridian.log.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.RangeMaxima;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.txn.Reading;
import meridian.validation.Budgets;
import meridian.validation.LatestPages;
import meridian.validation.SnapshotReads;

/// Serves an organization's reads from its own replica. Only strict reads involve other members.
final class ReadProxy implements SnapshotReads.Host {
  private static final int WAITING_MAX = 10_000;

  /// After this long a read passes undecided writes, and its client validates it by a commit.
  private static final long UNDECIDED_WAIT_MICROS = 1_000_000;

  private static final long QUORUM_WAIT_MICROS = 5_000_000;

  private static final class Waiting {
    final ReadRequest request;
    final NodeId from;
    final long sinceMicros;

    /// The round that must confirm it; 0 unless it is strict.
    final long round;

    /// The last slot that was applied when it was confirmed.
    long slot = Long.MAX_VALUE;

    /// The timestamp that must be closed, once that is known.
    Timestamp newest = Timestamp.ZERO;

    Waiting(ReadRequest request, NodeId from, long round, Now now) {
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
  private final HeightQuorum quorum;
  private final SnapshotReads snapshots;
  private final List<Waiting> waiting = new ArrayList<>();
  private long awaitedRound;
  private boolean hasChanged;

  ReadProxy(FederatedReplica replica, HeightQuorum quorum) {
    this.replica = replica;
    this.state = replica.state();
    this.quorum = quorum;
    this.snapshots = new SnapshotReads(state, WAITING_MAX, Budgets.DEFAULT, this);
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

  void on(ReadRequest request, NodeId from, Now now, Effects out) {
    if (request.isSnapshot()) {
      snapshots.on(request, from, now, out);
      return;
    }
    var read =
        new Waiting(
            request, from, request.mode() == Reading.Mode.STRICT ? quorum.nextRound() : 0, now);
    if (waiting.size() >= WAITING_MAX) {
      refuse(read, "too many reads are waiting here", out);
    } else if (!answer(read, now, out)) {
      waiting.add(read);
      awaitedRound = Math.max(awaitedRound, read.round);
    }
  }

  /// An entry was applied, or time has passed.
  void changed() {
    hasChanged = true;
    snapshots.changed();
  }

  void endTurn(Now now, Effects out) {
    snapshots.serveWaiting(now, out);
    snapshots
        .takeDamagedKey()
        .map(key -> new CorruptRecord(state.shard(), key, "met by a snapshot read"))
        .ifPresent(replica::damaged);
    if (waiting.isEmpty()) {
      return;
    }
    Agreement agreement = replica.agreement();
    if (quorum.advance(agreement.committee(), replica.appliedHeight()) || hasChanged) {
      hasChanged = false;
      waiting.removeIf(read -> answer(read, now, out));
    }
    quorum.ask(awaitedRound, this::unconfirmedKeys, agreement, now, out);
  }

  private KeyFilter unconfirmedKeys() {
    return KeyFilter.of(
        waiting.stream().filter(read -> !quorum.hasConfirmed(read.round)).flatMap(Waiting::keys));
  }

  /// Answers a read if it need not wait, and returns whether it did.
  private boolean answer(Waiting read, Now now, Effects out) {
    long waitedMicros = now.monotonicMicros() - read.sinceMicros;
    // An empty disk looks like a shard without keys.
    if (!quorum.hasConfirmed(read.round) || state.slot() == 0) {
      boolean isLate = waitedMicros > QUORUM_WAIT_MICROS;
      if (isLate) {
        refuse(read, "this replica is catching up, or reaches no quorum of members", out);
      }
      return isLate;
    }
    read.slot = Math.min(read.slot, state.slot());
    boolean isLate = waitedMicros > UNDECIDED_WAIT_MICROS;
    // Even a weak read should see what this server has acknowledged by a fast vote.
    if (!isLate && read.keys().anyMatch(replica.fastPath().learner()::hasUnappliedWrite)) {
      return false;
    }
    boolean isClear =
        read.request.mode() == Reading.Mode.NEAREST || (isClosed(read) && !meetsUndecided(read));
    try {
      return (isClear || isLate) && serve(read, isClear && read.round > 0, isLate, out);
    } catch (CorruptRecord damaged) {
      replica.damaged(damaged);
      refuse(read, "a stored version is damaged", out);
      return true;
    }
  }

  private boolean serve(Waiting read, boolean isStrict, boolean isLate, Effects out) {
    LatestPages found = LatestPages.read(state, read.request, Budgets.DEFAULT, state.slot());
    read.newest = found.newest();
    if (isStrict && !isClosed(read) && !isLate) {
      return false;
    }
    out.send(
        read.from,
        new CoordinatorMessage.ReadReply(
            state.shard(),
            read.request.id(),
            found.pages(),
            isStrict && isClosed(read),
            Ballot.ZERO,
            found.deletion()));
    return true;
  }

  /// No later write to one of several keys may get a timestamp below what was read (rule S5).
  private boolean isClosed(Waiting read) {
    return read.isOfOneKey() || !read.newest.isAfter(state.closedTimestamp());
  }

  /// A prepared transaction may already be acknowledged. A read of one key can precede those that
  /// were prepared after its confirmation.
  private boolean meetsUndecided(Waiting read) {
    return !state.prepared().isEmpty()
        && state.prepared().values().stream()
            .filter(prepared -> prepared.slot() <= read.slot || !read.isOfOneKey())
            .flatMap(prepared -> prepared.part().writes().stream())
            .anyMatch(RangeMaxima.writesTo(read.keys()));
  }

  private void refuse(Waiting read, String why, Effects out) {
    out.send(read.from, new CoordinatorMessage.ReadRefused(state.shard(), read.request.id(), why));
  }
}
