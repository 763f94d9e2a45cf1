package meridian.coordinate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.log.Decision;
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
import meridian.txn.Reading;

/// Strictly serializable reads of several shards in one round (rule S7): a transaction that writes
/// nothing, and whose votes read.
///
/// When every participant is proven prepared, all of them hold their locks at once, so what their
/// votes have read was true together at that moment, which lies between question and answer. No
/// clock has a part in it.
///
/// It is an attempt. Where something stays in the way, a shard holds more than goes with a vote, or
/// an answer is lost, the reads are done as they are otherwise, and validated by a commit; the
/// transaction begun here is left to end by itself (rule R3), which harms nobody, since it writes
/// nothing.
final class LockPointReads implements TwoPhaseCommit.Owner {
  /// So long an answer is waited for before the reads are done in the usual way.
  private static final long PATIENCE_MICROS = 700_000;

  /// So much older it calls itself than it is: then it waits for most of those who write what it
  /// reads, where it would be refused, and whoever comes later does not overtake it (rule L5).
  private static final long HEAD_START_MILLIS = 500;

  /// How often it is tried while an older transaction holds what it reads: that is over sooner than
  /// a read in the usual way, which waits and may be overtaken before its commit.
  private static final int TRIES_MAX = 4;

  private static final int SHARDS_MAX = 8;
  private static final long TICK_MICROS = 20_000;

  /// A request of a client that waits for votes.
  ///
  /// @param map by which its ranges were divided among the shards
  private record Awaited(Fetch fetch, ShardMap map, TwoPhaseCommit txn, long dueMicros) {
    /// Whether nothing can come of the votes any more.
    boolean isLost(Now now) {
      return now.monotonicMicros() >= dueMicros
          || txn.decision().filter(Decision.Abort.class::isInstance).isPresent();
    }
  }

  private final NodeId self;
  private final Hlc hlc;
  private final Router router;
  private final Canvass canvass;
  private final VoteCollector collector;
  private final CoordinatorLimits patience;
  private final CommitWait commitWait;

  /// In the order in which they began.
  private final Map<TxnId, Awaited> waiting = new LinkedHashMap<>();

  private long tickedMicros;

  LockPointReads(
      NodeId self,
      Hlc hlc,
      Router router,
      Canvass canvass,
      VoteCollector collector,
      CoordinatorLimits patience,
      CommitWait commitWait) {
    this.self = self;
    this.hlc = hlc;
    this.router = router;
    this.canvass = canvass;
    this.collector = collector;
    this.patience = patience;
    this.commitWait = commitWait;
  }

  /// What each shard is asked for, if a request is one for this class: strong, over several shards,
  /// and without a limit that would have to be shared among them.
  private Optional<NavigableMap<ShardId, List<KeyRange>>> questions(Fetch fetch) {
    ClientMessage.Read request = fetch.request;
    if (request.mode() != Reading.Mode.STRICT || request.at().isAfter(Timestamp.ZERO)) {
      return Optional.empty();
    }
    NavigableMap<ShardId, List<KeyRange>> questions = new TreeMap<>();
    for (Reading.Range range : request.ranges()) {
      if (range.limit() > 0 && !range.keys().isPoint()) {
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

  /// Begins to answer a request in one round.
  ///
  /// @return whether it is one that can be
  boolean begin(Fetch fetch, Now now, Effects out) {
    Optional<NavigableMap<ShardId, List<KeyRange>>> questions = questions(fetch);
    if (questions.isEmpty()) {
      return false;
    }
    // An id of this coordinator alone (rule H12): another may get the same request at the same
    // time, and divide it by another map. Larger sequences are those of batches.
    // The begin may repeat after a reset of the clock, so the sequence must not (rule K10).
    long sequence = hlc.unique(now.wallMicros()).packed() % HandingOn.CLIENT_SEQUENCE_MAX;
    Timestamp begin = hlc.peek(now.wallMicros()).minusMillis(HEAD_START_MILLIS);
    TxnId id = new TxnId(begin, ~self.number(), sequence, 0);
    long dueMicros = Math.min(fetch.dueMicros, now.monotonicMicros() + PATIENCE_MICROS);
    begin(id, fetch, questions.get(), dueMicros, now, out);
    return true;
  }

  private void begin(
      TxnId id,
      Fetch fetch,
      NavigableMap<ShardId, List<KeyRange>> questions,
      long dueMicros,
      Now now,
      Effects out) {
    Timestamp ts = canvass.proposed(questions.keySet(), now);
    List<ShardId> participants = List.copyOf(questions.keySet());
    Key anchor = questions.firstEntry().getValue().getFirst().start();
    List<TxnPart> parts = new ArrayList<>();
    questions.forEach((shard, ranges) -> parts.add(part(id, shard, ts, participants, ranges)));
    TwoPhaseCommit txn =
        TwoPhaseCommit.attempt(
            this,
            new Outcome.Token(id, participants, anchor),
            parts,
            now.monotonicMicros() + patience.finishMicros());
    waiting.put(id, new Awaited(fetch, router.map(fetch.client), txn, dueMicros));
    collector.begin(txn, now, out);
  }

  private TxnPart part(
      TxnId id, ShardId shard, Timestamp ts, List<ShardId> participants, List<KeyRange> ranges) {
    return TxnPart.of(
        id,
        shard,
        ts,
        ts.plusMillis(PATIENCE_MICROS / 1_000),
        self,
        participants,
        ranges.stream().distinct().map(range -> new Observed(range, Observed.AT_VOTE)).toList(),
        List.of());
  }

  /// Takes in what a vote has read. A page that leaves a rest says that there is more than goes
  /// with a vote; then nothing is to be waited for.
  ///
  /// @return a read to be done in the usual way
  Optional<Fetch> on(CoordinatorMessage.ReadAtVote m, Now now, Effects out) {
    Awaited awaited = waiting.get(m.txn());
    if (awaited == null || !awaited.txn.participants().contains(m.shard())) {
      return Optional.empty();
    }
    if (m.pages().stream().anyMatch(page -> page.rest().isPresent())) {
      waiting.remove(m.txn());
      return Optional.of(awaited.fetch);
    }
    awaited.txn.hasRead(m);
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
    // After a merge one shard may have all the keys.
    if (isHeld
        && questions(awaited.fetch).isPresent()
        && txn.id().attempt() + 1 < TRIES_MAX
        && now.monotonicMicros() < awaited.dueMicros) {
      // It keeps its age, so that whoever is in the way is younger one day, and makes room.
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

  /// It is read in the usual way once the time is up.
  @Override
  public void forgotten(TwoPhaseCommit txn, Now now, Effects out) {}

  @Override
  public void over(TwoPhaseCommit txn, Now now) {}

  /// Answers once it is committed and everything that was read is proven.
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
    Fetch fetch = awaited.fetch;
    commitWait.answer(
        fetch.client,
        new ClientMessage.ReadDone(
            fetch.request.id(),
            results(awaited, proven),
            true,
            hlc.peek(now.wallMicros()),
            Timestamp.ZERO,
            revealed),
        revealed,
        now,
        out);
  }

  /// The pages of each range, from shard to shard in its own order. Ranges may overlap, so each
  /// takes only the pages that were asked for it.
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
    return AnswerSize.cut(awaited.fetch.request.ranges(), results);
  }

  /// Votes read in ascending order.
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

  /// Gives back what has come to nothing.
  ///
  /// @return reads to be done in the usual way
  List<Fetch> tick(Now now) {
    if (now.monotonicMicros() - tickedMicros < TICK_MICROS || waiting.isEmpty()) {
      return List.of();
    }
    tickedMicros = now.monotonicMicros();
    List<Fetch> back =
        waiting.values().stream().filter(any -> any.isLost(now)).map(Awaited::fetch).toList();
    waiting.values().removeIf(any -> any.isLost(now));
    return back;
  }

  int inFlight() {
    return waiting.size();
  }
}
