package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.model.AbortReason;
import meridian.model.Complaint;
import meridian.model.Digest;
import meridian.model.Hlc;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;

/// Passes clients' requests about their stages to the shards' leaders, and the answers back. It
/// checks each block like a commit, and keeps no content: the client repeats what gets no answer.
public final class StageRelay {
  /// How long a leader may take to answer, beyond the time that blocks need to reach it.
  private static final long PATIENCE_MICROS = 1_000_000;

  private static final long MICROS_PER_BYTE = 1;
  private static final long FULL_RETRY_MICROS = 100_000;

  /// A request that waits for its answer.
  ///
  /// @param isQueued whether the leader has said that it has the block
  private record Relayed(
      NodeId client,
      long request,
      ShardId shard,
      NodeId leader,
      long bytes,
      long dueMicros,
      boolean isQueued) {
    Relayed queued() {
      return new Relayed(client, request, shard, leader, bytes, dueMicros, true);
    }
  }

  /// The replica to ask until the router learns a later ballot.
  private record Guess(Ballot ballot, NodeId leader) {}

  private final Hlc hlc;
  private final Router router;
  private final CoordinatorLimits limits;
  private final Function<NodeId, EpochMark> marks;
  private final BiFunction<NodeId, List<Write>, List<KeyRange>> granted;
  private final NavigableMap<Long, Relayed> relayed = new TreeMap<>();
  private final Map<ShardId, Guess> guesses = new TreeMap<>();
  private long lastId;

  public StageRelay(
      Hlc hlc,
      Router router,
      CoordinatorLimits limits,
      Function<NodeId, EpochMark> marks,
      BiFunction<NodeId, List<Write>, List<KeyRange>> granted) {
    this.hlc = hlc;
    this.router = router;
    this.limits = limits;
    this.marks = marks;
    this.granted = granted;
  }

  public int inFlight() {
    return relayed.size();
  }

  public void on(ClientMessage.OfStages request, NodeId client, Now now, Effects out) {
    Timestamp clock = hlc.peek(now.wallMicros());
    Optional<Complaint> complaint = complaint(request);
    if (complaint.isPresent()) {
      out.send(client, ClientMessage.Refused.of(request.id(), complaint.get(), 0, clock));
      return;
    }
    switch (request) {
      case ClientMessage.Locate m -> out.send(client, locate(m));
      case ClientMessage.ToStage m ->
          ownReply(m, client, clock)
              .ifPresentOrElse(reply -> out.send(client, reply), () -> relay(m, client, now, out));
    }
  }

  public void on(CoordinatorMessage.FromStage m, NodeId from, Effects out) {
    Relayed asked = relayed.get(m.id());
    if (asked == null || !asked.shard().equals(m.shard())) {
      return;
    }
    if (m.answer() instanceof StageAnswer.Queued) {
      relayed.put(m.id(), asked.queued());
      return;
    }
    relayed.remove(m.id());
    if (m.answer() instanceof StageAnswer.Retry(NodeId leader, _)) {
      guess(m.shard(), leader.isServer() ? leader : after(m.shard(), from));
    }
    answer(asked, withoutHolder(m.answer()), out);
  }

  /// Returns the overdue requests to their clients, and tries another replica after silence.
  public void tick(Now now, Effects out) {
    for (Map.Entry<Long, Relayed> entry : List.copyOf(relayed.entrySet())) {
      Relayed asked = entry.getValue();
      if (now.monotonicMicros() < asked.dueMicros() && !router.isDown(asked.leader())) {
        continue;
      }
      relayed.remove(entry.getKey());
      if (asked.isQueued()) {
        answer(asked, new StageAnswer.Queued(), out);
      } else {
        guess(asked.shard(), after(asked.shard(), asked.leader()));
        answer(
            asked,
            new StageAnswer.Retry(NodeId.NONE, "no leader of " + asked.shard() + " answered"),
            out);
      }
    }
  }

  private ClientMessage.Located locate(ClientMessage.Locate m) {
    List<ClientMessage.Owned> parts = new ArrayList<>();
    for (KeyRange range : m.ranges()) {
      for (ShardMap.Shard shard : router.map().overlapping(range)) {
        parts.add(new ClientMessage.Owned(shard.id(), range.intersect(shard.range())));
      }
    }
    return new ClientMessage.Located(m.id(), parts);
  }

  private static Optional<Complaint> complaint(ClientMessage.OfStages request) {
    return switch (request) {
      case ClientMessage.Locate m -> complaint(m.ranges());
      case ClientMessage.ToStage(_, _, _, StageRequest.Read read, _) ->
          complaint(Loops.map(read.ranges(), StageRequest.Range::keys));
      case ClientMessage.ToStage m -> m.asCommit().flatMap(StageRelay::complaint);
    };
  }

  private static Optional<Complaint> complaint(List<KeyRange> ranges) {
    return ranges.size() > StageRequest.BLOCK_KEYS_MAX || Loops.any(ranges, KeyRange::isEmpty)
        ? Optional.of(Complaint.invalid("a request names an empty range, or too many ranges"))
        : ranges.stream().flatMap(range -> Complaint.about(range).stream()).findFirst();
  }

  private static Optional<Complaint> complaint(ClientMessage.Commit block) {
    boolean isTooLarge =
        block.reads().size() + block.writes().size() > StageRequest.BLOCK_KEYS_MAX
            || (block.writes().size() > 1
                && Write.totalBytes(block.writes()) > StageRequest.BLOCK_BYTES_MAX);
    return isTooLarge || block.isStaged()
        ? Optional.of(Complaint.invalid("a block is too large, or has the receipt of a stage"))
        : CommitAdmission.complaint(block);
  }

  /// Returns the reply to a request that must not reach a shard.
  private Optional<ClientMessage.Reply> ownReply(
      ClientMessage.ToStage m, NodeId client, Timestamp clock) {
    ShardMap map = router.map();
    if (m.shard().equals(ShardId.DIRECTORY) || map.isDissolved(m.shard())) {
      var reason = AbortReason.of(AbortReason.Kind.TOO_OLD, m.shard() + " has no keys any more");
      StageAnswer answer =
          m.request() instanceof StageRequest.Append block
              ? new StageAnswer.Refused(block.number(), reason, true)
              : new StageAnswer.Gone(reason);
      return Optional.of(
          new ClientMessage.FromStage(m.id(), answer, marks.apply(client).epochId()));
    }
    if (router.replicas(m.shard()).isEmpty()) {
      return refusal(
          m, ClientMessage.Code.UNAVAILABLE, m.shard() + " is not known here yet", clock);
    }
    // A shard could migrate no keys until the time of such an id.
    if (m.stage().begin().isAfter(clock.plusMillis(limits.skewMillisMax()))) {
      return refusal(m, ClientMessage.Code.CLOCK_SKEW, "the stage begins in the future", clock);
    }
    if (m.asCommit().filter(block -> hasForeignReads(block, client)).isPresent()) {
      String why = "it read before a shard was rebuilt: run it again";
      return refusal(m, ClientMessage.Code.TOO_OLD, why, clock);
    }
    return relayed.size() >= limits.inFlightMax()
        ? refusal(
            m, ClientMessage.Code.RESOURCE_EXHAUSTED, "too many blocks are in progress", clock)
        : Optional.empty();
  }

  /// Whether a block validates reads of another epoch or generation (rule N39).
  private boolean hasForeignReads(ClientMessage.Commit block, NodeId client) {
    EpochMark mark = marks.apply(client);
    return Loops.any(
        block.reads(),
        read ->
            !read.observed().isAtVote()
                && router
                    .map()
                    .find(read.shard())
                    .filter(own -> mark.matches(read, own))
                    .isEmpty());
  }

  private static Optional<ClientMessage.Reply> refusal(
      ClientMessage.ToStage m, ClientMessage.Code code, String why, Timestamp clock) {
    long retryMicros = code == ClientMessage.Code.RESOURCE_EXHAUSTED ? FULL_RETRY_MICROS : 0;
    return Optional.of(new ClientMessage.Refused(m.id(), code, why, retryMicros, clock));
  }

  private void relay(ClientMessage.ToStage m, NodeId client, Now now, Effects out) {
    if (Loops.anyValue(relayed, one -> one.client().equals(client) && one.request() == m.id())) {
      return; // A second copy would only queue behind the first.
    }
    NodeId leader = leader(m.shard());
    long bytes =
        m.request() instanceof StageRequest.Append block ? Write.totalBytes(block.writes()) : 0;
    long ahead =
        relayed.values().stream()
            .filter(one -> one.leader().equals(leader))
            .mapToLong(Relayed::bytes)
            .sum();
    long dueMicros =
        now.monotonicMicros()
            + PATIENCE_MICROS
            + MICROS_PER_BYTE * Math.min(ahead + bytes, Limits.TXN_BYTES_MAX);
    long id = nextId(now);
    relayed.put(id, new Relayed(client, m.id(), m.shard(), leader, bytes, dueMicros, false));
    StageRequest request =
        m.request() instanceof StageRequest.Append block
            ? block.withGranted(granted.apply(client, block.writes()))
            : m.request();
    out.send(leader, new ParticipantMessage.ToStage(m.shard(), id, m.stage(), request));
  }

  private void answer(Relayed asked, StageAnswer answer, Effects out) {
    long epochId = marks.apply(asked.client()).epochId();
    out.send(asked.client(), new ClientMessage.FromStage(asked.request(), answer, epochId));
  }

  /// The id of another stage would let this client release it (rule L19).
  private static StageAnswer withoutHolder(StageAnswer answer) {
    if (answer instanceof StageAnswer.Refused(int number, AbortReason why, boolean hasMoved)) {
      var shown = new AbortReason(why.kind(), why.key(), Optional.empty(), why.detail());
      return new StageAnswer.Refused(number, shown, hasMoved);
    }
    return answer;
  }

  private NodeId leader(ShardId shard) {
    Guess guess = guesses.get(shard);
    NodeId leader =
        guess != null && guess.ballot().equals(router.ballot(shard))
            ? guess.leader()
            : router.leader(shard);
    return router.isDown(leader) ? after(shard, leader) : leader;
  }

  private void guess(ShardId shard, NodeId leader) {
    guesses.keySet().removeIf(router.map()::isDissolved);
    guesses.put(shard, new Guess(router.ballot(shard), leader));
  }

  /// Returns the next replica that is not known to be down.
  private NodeId after(ShardId shard, NodeId node) {
    List<NodeId> replicas = router.replicas(shard);
    for (int i = 1; i <= replicas.size(); i++) {
      NodeId next = replicas.get((replicas.indexOf(node) + i) % replicas.size());
      if (!router.isDown(next)) {
        return next;
      }
    }
    return node;
  }

  /// Numbers start at a value from the clock, so that no answer to an earlier life matches (rule
  /// C9).
  private long nextId(Now now) {
    if (lastId == 0) {
      lastId =
          new Digest().add(hlc.peek(now.wallMicros()).packed()).add(now.machineMicros()).value()
              >>> 2;
    }
    return ++lastId;
  }
}
