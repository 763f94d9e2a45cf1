package meridian.coordinate.read;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.coordinate.clock.CommitWait;
import meridian.coordinate.commit.TwoPhaseCommit;
import meridian.coordinate.commit.VoteCollector;
import meridian.coordinate.commit.VoteRequester;
import meridian.coordinate.program.ProgramForwarder;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.ReadReplyLimits;
import meridian.coordinate.routing.Router;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Projection;
import meridian.txn.Reading;

/// Executes strictly serializable multi-shard reads in one round, as a read-only transaction whose
/// votes return the data.
///
/// Once every participant is proven prepared, all hold their locks simultaneously. The values
/// therefore belong to one point in time between request and reply, and cannot mix two states (rule
/// S7). No clock is involved.
///
/// This is best effort. If a lock conflict persists, the data does not fit in a vote, or a reply is
/// lost, it falls back to ordinary reads that a commit validates. The abandoned transaction writes
/// nothing, and orphan recovery releases its locks (rule R3). If a participant is busy, the
/// coordinator aborts the transaction instead.
final class MultiShardStrictReads implements TwoPhaseCommit.Owner {
  /// How long to wait for votes before falling back to ordinary reads.
  private static final long TIMEOUT_MICROS = 700_000;

  /// How far the read transaction's begin time is backdated. Under wait-die deadlock prevention, a
  /// transaction may wait for a lock only if it is older than the holders, and aborts otherwise
  /// (rule L5). Backdating makes the read older than most writers, so it waits for them instead of
  /// aborting, and writers that arrive later cannot take the lock first.
  private static final long HEAD_START_MILLIS = 500;

  /// The maximum number of attempts while an older transaction locks the keys. Retrying is faster
  /// than an ordinary read, which also waits and may then fail validation.
  private static final int TRIES_MAX = 4;

  private static final int SHARDS_MAX = 8;
  private static final long TICK_MICROS = 20_000;

  /// A client's read that waits for votes.
  ///
  /// @param map the map that partitioned its ranges among the shards
  private record Awaited(InFlightRead fetch, ShardMap map, TwoPhaseCommit txn, long dueMicros) {
    /// Whether the attempt has timed out or aborted.
    boolean isLost(Now now) {
      return now.monotonicMicros() >= dueMicros
          || txn.decision().filter(Decision.Abort.class::isInstance).isPresent();
    }
  }

  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final VoteRequester canvass;
  private final VoteCollector collector;
  private final CoordinatorLimits limits;
  private final CommitWait commitWait;

  /// The pending reads, oldest first.
  private final Map<TxnId, Awaited> waiting = new LinkedHashMap<>();

  private long tickedMicros;

  MultiShardStrictReads(
      NodeId self,
      Hlc hlc,
      Router router,
      VoteRequester canvass,
      VoteCollector collector,
      CoordinatorLimits limits,
      CommitWait commitWait) {
    this.self = self;
    this.hlc = hlc;
    this.router = router;
    this.canvass = canvass;
    this.collector = collector;
    this.limits = limits;
    this.commitWait = commitWait;
  }

  /// Returns the ranges to read from each shard if the request is eligible: strict, on several
  /// shards, for whole rows, and without a row limit that they would have to share.
  private Optional<NavigableMap<ShardId, List<KeyRange>>> questions(InFlightRead fetch) {
    ClientMessage.Read request = fetch.request;
    if (request.mode() != Reading.Mode.STRICT || request.at().isAfter(Timestamp.ZERO)) {
      return Optional.empty();
    }
    NavigableMap<ShardId, List<KeyRange>> questions = new TreeMap<>();
    for (Reading.Range range : request.ranges()) {
      boolean isPartial = range.limit() > 0 || range.projection() != Projection.Plain.ROWS;
      if (isPartial && !range.keys().isPoint()) {
        return Optional.empty();
      }
      for (ShardMap.Shard shard : router.map(fetch.client).overlapping(range.keys())) {
        questions
            .computeIfAbsent(shard.id(), s -> new ArrayList<>())
            .add(range.keys().intersect(shard.range()));
      }
    }
    boolean suits = questions.size() > 1 && questions.size() <= SHARDS_MAX;
    return suits ? Optional.of(questions) : Optional.empty();
  }

  /// Starts a one-round read.
  ///
  /// @return false if the request is not eligible
  boolean begin(InFlightRead fetch, Now now, Effects out) {
    Optional<NavigableMap<ShardId, List<KeyRange>>> questions = questions(fetch);
    if (questions.isEmpty()) {
      return false;
    }
    // Build a unique transaction id. It includes this coordinator, since another may run the same
    // request with a different shard map and outcome (rule H12). Its sequence number stays below
    // the range reserved for batches. That number must not repeat: begin times can recur after a
    // clock reset, and the read would get an earlier transaction's outcome (rule K10).
    long sequence = hlc.unique(now.wallMicros()).packed() % ProgramForwarder.CLIENT_SEQUENCE_MAX;
    Timestamp begin = hlc.peek(now.wallMicros()).minusMillis(HEAD_START_MILLIS);
    TxnId id = new TxnId(begin, ~self.number(), sequence, 0);
    long dueMicros = Math.min(fetch.dueMicros, now.monotonicMicros() + TIMEOUT_MICROS);
    begin(id, fetch, questions.get(), dueMicros, now, out);
    return true;
  }

  private void begin(
      TxnId id,
      InFlightRead fetch,
      NavigableMap<ShardId, List<KeyRange>> questions,
      long dueMicros,
      Now now,
      Effects out) {
    Timestamp ts = canvass.proposeTimestamp(questions.keySet(), now);
    List<ShardId> participants = List.copyOf(questions.keySet());
    Key anchor = questions.firstEntry().getValue().getFirst().start();
    List<TxnPart> parts = new ArrayList<>();
    questions.forEach((shard, ranges) -> parts.add(part(id, shard, ts, participants, ranges)));
    TwoPhaseCommit txn =
        TwoPhaseCommit.attempt(
            this,
            new Outcome.Token(id, participants, anchor),
            parts,
            now.monotonicMicros() + limits.finishMicros());
    waiting.put(id, new Awaited(fetch, router.map(fetch.client), txn, dueMicros));
    collector.begin(txn, now, out);
  }

  private TxnPart part(
      TxnId id, ShardId shard, Timestamp ts, List<ShardId> participants, List<KeyRange> ranges) {
    return TxnPart.of(
        id,
        shard,
        ts,
        ts.plusMillis(TIMEOUT_MICROS / 1_000),
        self,
        participants,
        ranges.stream().distinct().map(range -> new Observed(range, Observed.AT_VOTE)).toList(),
        List.of());
  }

  /// Records the data that a vote has read. An incomplete page means that the data does not fit in
  /// a vote, which ends the attempt.
  ///
  /// @return the read, if it must fall back to ordinary reads
  Optional<InFlightRead> on(CoordinatorMessage.ReadAtVote m, Now now, Effects out) {
    Awaited awaited = waiting.get(m.txn());
    if (awaited == null || !awaited.txn.participants().contains(m.shard())) {
      return Optional.empty();
    }
    if (m.pages().stream().anyMatch(page -> page.rest().isPresent())) {
      waiting.remove(m.txn());
      return Optional.of(awaited.fetch);
    }
    awaited.txn.recordRead(m);
    answerIfComplete(awaited, now, out);
    return Optional.empty();
  }

  @Override
  public void decided(TwoPhaseCommit txn, Decision decision, Now now, Effects out) {
    Awaited awaited = waiting.get(txn.id());
    if (awaited == null) {
      return;
    }
    boolean isHeld =
        decision instanceof Decision.Abort abort
            && abort.reason().kind() == AbortReason.Kind.LOCK_CONFLICT;
    // Check eligibility again before retrying: after a merge, one shard may own all the keys.
    if (isHeld
        && questions(awaited.fetch).isPresent()
        && txn.id().attempt() + 1 < TRIES_MAX
        && now.monotonicMicros() < awaited.dueMicros) {
      // The retry keeps its begin time, so it eventually has priority over all conflicting
      // transactions.
      waiting.remove(txn.id());
      begin(
          txn.id().nextAttempt(),
          awaited.fetch,
          questions(awaited.fetch).orElseThrow(),
          awaited.dueMicros,
          now,
          out);
    } else {
      answerIfComplete(awaited, now, out);
    }
  }

  /// Does nothing: the read falls back to ordinary reads after its timeout.
  @Override
  public void forgotten(TwoPhaseCommit txn, Now now, Effects out) {}

  @Override
  public void onFinished(TwoPhaseCommit txn, Now now) {}

  /// Replies once the transaction has committed and the data of every proven vote has arrived.
  private void answerIfComplete(Awaited awaited, Now now, Effects out) {
    TwoPhaseCommit txn = awaited.txn;
    if (txn.decision().filter(Decision.Commit.class::isInstance).isEmpty()) {
      return;
    }
    Map<KeyRange, Reading.Page> proven = new LinkedHashMap<>();
    Timestamp revealed = Timestamp.ZERO;
    for (ShardId shard : txn.participants()) {
      Optional<CoordinatorMessage.ReadAtVote> read = txn.proven(shard);
      if (read.isEmpty()) {
        return;
      }
      read.get().pages().forEach(page -> proven.put(page.covered(), page));
      revealed =
          Timestamp.max(revealed, CommitWait.newest(read.get().pages(), read.get().deletion()));
    }
    waiting.remove(txn.id());
    InFlightRead fetch = awaited.fetch;
    commitWait.answer(
        fetch.client,
        new ClientMessage.ReadDone(
            fetch.request.id(),
            fetch.mark.applyTo(results(awaited, proven)),
            true,
            hlc.peek(now.wallMicros()),
            Timestamp.ZERO,
            revealed),
        revealed,
        now,
        out);
  }

  /// Collects the pages of each range in its scan direction. Ranges may overlap, so each takes only
  /// the pages requested for it.
  private static List<ClientMessage.RangeResult> results(
      Awaited awaited, Map<KeyRange, Reading.Page> proven) {
    List<ClientMessage.RangeResult> results = new ArrayList<>();
    for (Reading.Range range : awaited.fetch.request.ranges()) {
      List<Reading.Page> pages =
          awaited.map.overlapping(range.keys()).stream()
              .map(shard -> proven.get(range.keys().intersect(shard.range())))
              .filter(Objects::nonNull)
              .toList();
      results.add(
          new ClientMessage.RangeResult(
              range.reverse() ? reversed(pages) : pages, Optional.empty()));
    }
    return ReadReplyLimits.truncate(awaited.fetch.request.ranges(), results);
  }

  /// Reverses pages and rows, since votes always read in ascending order.
  private static List<Reading.Page> reversed(List<Reading.Page> pages) {
    return pages.reversed().stream()
        .map(
            page ->
                new Reading.Page(
                    page.shard(),
                    page.generation(),
                    page.slot(),
                    page.covered(),
                    page.rows().reversed(),
                    page.rest()))
        .toList();
  }

  /// Removes the attempts that have timed out or aborted.
  ///
  /// @return the reads that must fall back to ordinary reads
  List<InFlightRead> tick(Now now) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS || waiting.isEmpty()) {
      return List.of();
    }
    tickedMicros = now.monotonicMicros();
    List<InFlightRead> back =
        waiting.values().stream().filter(any -> any.isLost(now)).map(Awaited::fetch).toList();
    waiting.values().removeIf(any -> any.isLost(now));
    return back;
  }

  int inFlight() {
    return waiting.size();
  }
}
