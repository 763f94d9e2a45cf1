package meridian.coordinate.routing;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Crossing;
import meridian.txn.Reading;

/// Tells clients how many wide-area round trips their requests have taken.
///
/// Replicas exchange messages that a coordinator does not see, so it divides the elapsed time by
/// the round trip to the farthest replica involved. A request that its own region can serve counts
/// none, however slow it is.
public final class CrossingMeter {
  private record Caller(NodeId client, long request) {}

  private record Pending(ClientMessage.Request request, long sinceMicros) {}

  private final Router router;

  /// The oldest first.
  private final Map<Caller, Pending> pending = new LinkedHashMap<>();

  /// Whether any replica is in another region.
  private boolean isWideArea;

  public CrossingMeter(Router router) {
    this.router = router;
  }

  public void onRequest(ClientMessage.Request request, NodeId client, Now now) {
    if (isWideArea
        && (request instanceof ClientMessage.Read
            || request instanceof ClientMessage.Commit
            || request instanceof ClientMessage.Execute)) {
      pending.putIfAbsent(
          new Caller(client, request.id()), new Pending(request, now.monotonicMicros()));
    }
  }

  /// Returns a reply with its [Crossing], if it has one.
  public Effects.Send measured(Effects.Send send, Now now) {
    if (pending.isEmpty()
        || !(send.message() instanceof ClientMessage.Reply reply)
        || reply instanceof ClientMessage.Queued) {
      return send;
    }
    Pending asked = pending.remove(new Caller(send.to(), reply.id()));
    if (asked == null) {
      return send;
    }
    long micros = now.monotonicMicros() - asked.sinceMicros();
    Optional<ClientMessage.Reply> measured =
        switch (reply) {
          case ClientMessage.ReadDone done
              when asked.request() instanceof ClientMessage.Read read ->
              ofRead(read, done, micros).map(done::after);
          case ClientMessage.Ended ended ->
              ofCommit(asked.request(), ended, micros).map(ended::after);
          default -> Optional.empty();
        };
    return measured.map(other -> new Effects.Send(send.to(), other)).orElse(send);
  }

  private Optional<Crossing> ofRead(
      ClientMessage.Read read, ClientMessage.ReadDone done, long micros) {
    boolean needsLeader = read.mode() != Reading.Mode.NEAREST || read.at().isAfter(Timestamp.ZERO);
    boolean needsMajority = needsLeader && read.mode() != Reading.Mode.LEADER;
    List<Reading.Page> pages =
        done.results().stream().flatMap(result -> result.pages().stream()).toList();
    List<ShardId> distant =
        pages.stream()
            .map(Reading.Page::shard)
            .distinct()
            .filter(shard -> isDistant(shard, needsLeader, needsMajority))
            .toList();
    int trips = trips(distant, micros - done.turns().waitedMicros());
    return pages.stream()
        .filter(page -> trips > 0 && distant.contains(page.shard()))
        .findFirst()
        .map(page -> new Crossing(trips, page.covered().start(), micros));
  }

  private Optional<Crossing> ofCommit(
      ClientMessage.Request request, ClientMessage.Ended ended, long micros) {
    List<ShardId> distant =
        ended.participants().stream().filter(shard -> isDistant(shard, true, true)).toList();
    int trips = trips(distant, micros);
    return trips == 0
        ? Optional.empty()
        : Optional.of(new Crossing(trips, firstKey(request, distant), micros));
  }

  private Key firstKey(ClientMessage.Request request, List<ShardId> shards) {
    return request instanceof ClientMessage.Commit commit
        ? Stream.concat(
                commit.writes().stream().map(Write::key),
                commit.reads().stream().map(read -> read.observed().range().start()))
            .filter(key -> shards.contains(router.map().owner(key).id()))
            .findFirst()
            .orElse(Key.EMPTY)
        : Key.EMPTY;
  }

  private boolean isDistant(ShardId shard, boolean needsLeader, boolean needsMajority) {
    List<NodeId> replicas = router.replicas(shard);
    long near = replicas.stream().filter(node -> !router.isFar(node)).count();
    return near <= (needsMajority ? replicas.size() / 2 : 0)
        || (needsLeader && router.isFar(router.leader(shard)));
  }

  /// Allows for a quarter of a round trip less than the estimate.
  private int trips(List<ShardId> shards, long micros) {
    LongSummaryStatistics far =
        shards.stream()
            .flatMap(shard -> router.replicas(shard).stream())
            .filter(router::isFar)
            .mapToLong(node -> 2 * router.oneWayMicros(node))
            .summaryStatistics();
    return far.getCount() == 0 || micros < far.getMin() * 3 / 4
        ? 0
        : Math.max(1, (int) ((micros + far.getMax() / 4) / far.getMax()));
  }

  /// Forgets the requests that have got no reply.
  public void tick(Now now) {
    isWideArea = router.servers().stream().anyMatch(router::isFar);
    long oldest = now.monotonicMicros() - 1_000 * Limits.TXN_MILLIS_MAX;
    var each = pending.values().iterator();
    while (each.hasNext() && each.next().sinceMicros() < oldest) {
      each.remove();
    }
  }
}
