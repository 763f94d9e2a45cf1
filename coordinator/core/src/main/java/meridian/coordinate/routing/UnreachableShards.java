package meridian.coordinate.routing;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Decides what a coordinator can serve (rule C22). A shard is *unreachable* if a majority of its
/// replicas does not answer this node. The node is *cut off* if all shards are unreachable.
public final class UnreachableShards {
  private static final int NAMES_MAX = 5;

  private final NodeId self;
  private final Router router;

  public UnreachableShards(NodeId self, Router router) {
    this.self = self;
    this.router = router;
  }

  /// Returns why this node is cut off, if it is.
  public Optional<String> whyCutOff() {
    return !router.unreachable().isEmpty()
            && router.map().shards().stream().allMatch(this::lacksMajority)
        ? Optional.of(
            "%s is cut off from its cluster: %s"
                .formatted(name(), noAnswerFrom(router.unreachable().stream())))
        : Optional.empty();
  }

  /// Refuses a request that would wait for an unreachable shard. Reads at the nearest replica need
  /// no majority. The node's own directory client is exempt, because the map that it fetches may
  /// show that the silent servers were replaced.
  public Optional<Complaint> refusal(ClientMessage.Request request, NodeId client) {
    if (router.unreachable().isEmpty() || client.equals(NodeId.DIRECTORY_CLIENT)) {
      return Optional.empty();
    }
    return switch (request) {
      case ClientMessage.Read read when read.mode() == Reading.Mode.NEAREST ->
          shardsOf(read.ranges().stream().map(Reading.Range::keys))
              .filter(shard -> router.unreachable().containsAll(shard.replicas()))
              .findFirst()
              .map(this::complaint);
      case ClientMessage.Read read -> refusal(read.ranges().stream().map(Reading.Range::keys));
      case ClientMessage.Commit commit ->
          refusal(
              Stream.concat(
                  commit.writes().stream().map(Write::keys),
                  commit.reads().stream().map(read -> read.observed().range())));
      case ClientMessage.Execute execute ->
          refusal(execute.call().footprint().keys().stream().map(KeyRange::point));
      case ClientMessage.Resolve resolve -> refusal(KeyRange.point(resolve.token().anchor()));
      case ClientMessage.ToStage m ->
          router.map().find(m.shard()).filter(this::lacksMajority).map(this::complaint);
      // A poll is refused only when no replica has further changes for it.
      case ClientMessage.Poll _,
          ClientMessage.Hello _,
          ClientMessage.KeepSnapshot _,
          ClientMessage.KeepTurns _,
          ClientMessage.Locate _,
          ClientMessage.OfDirectory _ ->
          Optional.empty();
    };
  }

  /// Returns a refusal if any of these keys are in an unreachable shard.
  public Optional<Complaint> refusal(KeyRange keys) {
    return router.unreachable().isEmpty() ? Optional.empty() : refusal(Stream.of(keys));
  }

  private Optional<Complaint> refusal(Stream<KeyRange> ranges) {
    return shardsOf(ranges).filter(this::lacksMajority).findFirst().map(this::complaint);
  }

  private Stream<ShardMap.Shard> shardsOf(Stream<KeyRange> ranges) {
    return ranges
        .filter(keys -> !keys.isEmpty())
        .flatMap(keys -> router.map().overlapping(keys).stream());
  }

  private boolean lacksMajority(ShardMap.Shard shard) {
    return shard.replicas().size() - silent(shard).count() < shard.majority();
  }

  private Stream<NodeId> silent(ShardMap.Shard shard) {
    return shard.replicas().stream().filter(router.unreachable()::contains);
  }

  private Complaint complaint(ShardMap.Shard shard) {
    return new Complaint(
        ErrorReason.UNAVAILABLE,
        "%s cannot reach a majority of %s: %s; use another server, or run `meridian admin status`"
            .formatted(name(), shard.id(), noAnswerFrom(silent(shard))));
  }

  private String name() {
    return self.isServer() ? self.toString() : "this coordinator";
  }

  private static String noAnswerFrom(Stream<NodeId> servers) {
    List<NodeId> all = servers.toList();
    return all.stream()
        .limit(NAMES_MAX)
        .map(NodeId::toString)
        .collect(
            Collectors.joining(
                ", ", "no answer from ", all.size() > NAMES_MAX ? " and others" : ""));
  }
}
