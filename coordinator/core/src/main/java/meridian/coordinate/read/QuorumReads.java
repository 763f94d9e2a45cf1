package meridian.coordinate.read;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.coordinate.routing.Router;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.Reading;
import meridian.validation.RebuildCountCodec;

/// Executes strict single-key reads in a leaderless shard. The newest reply of a majority wins, so
/// no commit is missed (rule O12). All replicas are asked, so that a failure causes no delay.
/// Methods return the reads that are complete or must fall back to the leader.
final class QuorumReads {
  private static final long TIMEOUT_MICROS = 1_000_000;

  private record Read(
      InFlightRead fetch,
      InFlightRead.ShardReadRequest question,
      long dueMicros,
      Map<NodeId, LeaderlessMessage.QuorumReadReply> replies,
      Set<NodeId> refusers) {}

  private final Router router;
  private final Map<Long, Read> reads = new TreeMap<>();

  QuorumReads(Router router) {
    this.router = router;
  }

  int inFlight() {
    return reads.size();
  }

  boolean canServe(InFlightRead fetch, Now now) {
    List<Reading.Range> ranges = fetch.request.ranges();
    return router.leaderless().isAny()
        && fetch.request.mode() == Reading.Mode.STRICT
        && fetch.request.at().equals(Timestamp.ZERO)
        && ranges.size() == 1
        && ranges.getFirst().keys().isPoint()
        && router
            .leaderless()
            .isUsable(router.map(fetch.client).owner(ranges.getFirst().keys().start()).id(), now);
  }

  void begin(long id, InFlightRead fetch, Now now, Effects out) {
    InFlightRead.ShardReadRequest question =
        fetch.nextRequests(router.map(fetch.client)).getFirst();
    long dueMicros = Math.min(fetch.dueMicros, now.monotonicMicros() + TIMEOUT_MICROS);
    reads.put(id, new Read(fetch, question, dueMicros, new TreeMap<>(), new TreeSet<>()));
    ShardMap.Shard shard = question.shard();
    var request =
        new LeaderlessMessage.QuorumRead(
            shard.id(), shard.generation(), id, question.ranges().getFirst().keys().start());
    shard.replicas().forEach(replica -> out.send(replica, request));
  }

  Optional<InFlightRead> on(LeaderlessMessage.QuorumReadReply m, NodeId from) {
    Read read = reads.get(m.reply().id());
    if (read == null) {
      return Optional.empty();
    }
    read.replies().put(from, m);
    List<LeaderlessMessage.QuorumReadReply> ofPeriod =
        read.replies().values().stream()
            .filter(other -> other.period().equals(m.period()))
            .toList();
    if (ofPeriod.size() <= m.members() / 2) {
      return Optional.empty();
    }
    Optional<CoordinatorMessage.ReadReply> newest = newest(ofPeriod);
    if (newest.isEmpty()) {
      return Optional.of(abandon(m.reply().id()));
    }
    reads.remove(m.reply().id());
    read.fetch().take(read.question(), newest.get());
    return Optional.of(read.fetch());
  }

  /// Returns the newest answer, unless the order is unknown. Applied states are ordered by their
  /// slots, and unlogged commits by their timestamps (rule O20).
  private static Optional<CoordinatorMessage.ReadReply> newest(
      List<LeaderlessMessage.QuorumReadReply> answers) {
    Optional<CoordinatorMessage.ReadReply> applied =
        answers.stream()
            .filter(answer -> !answer.isUnlogged())
            .map(LeaderlessMessage.QuorumReadReply::reply)
            .max(
                Comparator.comparingLong(
                    reply -> RebuildCountCodec.inLog(reply.pages().getFirst().slot())));
    Optional<CoordinatorMessage.ReadReply> unlogged =
        answers.stream()
            .filter(LeaderlessMessage.QuorumReadReply::isUnlogged)
            .map(LeaderlessMessage.QuorumReadReply::reply)
            .max(Comparator.comparing(QuorumReads::writtenAt));
    if (applied.isEmpty() || unlogged.isEmpty()) {
      return applied.or(() -> unlogged);
    }
    if (writtenAt(unlogged.get()).isAfter(writtenAt(applied.get()))) {
      return unlogged;
    }
    // For an absent key, an applied state gives only an upper bound of the time of its deletion.
    boolean isAmbiguous = row(applied.get()).isEmpty() && row(unlogged.get()).isPresent();
    return isAmbiguous ? Optional.empty() : applied;
  }

  private static Timestamp writtenAt(CoordinatorMessage.ReadReply reply) {
    return row(reply).map(Reading.Row::version).orElse(reply.deletion());
  }

  private static Optional<Reading.Row> row(CoordinatorMessage.ReadReply reply) {
    return reply.pages().getFirst().rows().stream().findFirst();
  }

  /// Handles a replica's refusal of a quorum read. If the nearest replica refuses, the read falls
  /// back to the leader at once, which saves a round trip in a leader-based shard.
  Optional<InFlightRead> on(LeaderlessMessage.QuorumReadRefused m, NodeId from, Now now) {
    Read read = reads.get(m.id());
    if (read == null) {
      return Optional.empty();
    }
    read.refusers().add(from);
    boolean isNearest = router.nearest(m.shard(), now.monotonicMicros()).indexOf(from) == 0;
    if (!isNearest && canReachMajority(read)) {
      return Optional.empty();
    }
    if (!m.isLeaderless()) {
      router.leaderless().avoid(m.shard(), now);
    }
    return Optional.of(abandon(m.id()));
  }

  List<InFlightRead> tick(Now now) {
    List<Long> failed =
        reads.entrySet().stream()
            .filter(
                read ->
                    read.getValue().dueMicros() <= now.monotonicMicros()
                        || !canReachMajority(read.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    return Loops.map(failed, this::abandon);
  }

  /// Whether a majority of replicas can still answer the read. One that went down without replying
  /// counts as refusing, so the read does not wait for its timeout (rule C19).
  private boolean canReachMajority(Read read) {
    List<NodeId> replicas = read.question().shard().replicas();
    long possible =
        replicas.stream()
            .filter(node -> !read.refusers().contains(node))
            .filter(node -> read.replies().containsKey(node) || !router.isDown(node))
            .count();
    return possible > replicas.size() / 2;
  }

  private InFlightRead abandon(long id) {
    InFlightRead fetch = Objects.requireNonNull(reads.remove(id)).fetch();
    fetch.withdraw();
    return fetch;
  }
}
