package meridian.shard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.ClockRule;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.participant.ProtectedTimestamps;
import meridian.participant.Settings;
import meridian.storage.Feature;

/// Where the shards and how far the nodes are as far as this node knows, for all that run on it. It
/// changes while they do, and may be old: only a rebuilt shard relies on it (rule N11).
final class LiveLayout {
  private final Layout first;
  private final ShardHost host;
  private final IdleShards idleShards;
  private Layout present;
  private ShardMap recorded;
  private Map<ShardId, Integer> configurations = new TreeMap<>();
  private Settings closing;
  private Optional<List<ShardId>> leaderless = Optional.empty();

  /// The version of the clock rule that `closing` follows.
  private long ruleVersion;

  private Optional<Input.Mapped.Leading> leading = Optional.empty();

  private final SortedMap<NodeId, Long> roundTrips = new TreeMap<>();

  LiveLayout(Layout first, Settings atStart, ShardHost host) {
    this.host = host;
    this.idleShards = new IdleShards(host);
    this.closing = atStart;
    this.first = first;
    this.present = first;
    this.recorded = first.map();
  }

  boolean isInUse(Feature feature) {
    return host.isInUse(feature);
  }

  ProtectedTimestamps protectedTimestamps() {
    return host.protectedTimestamps();
  }

  boolean followsLoadByDefault() {
    return host.followsLoadByDefault();
  }

  IdleShards idleShards() {
    return idleShards;
  }

  Layout first() {
    return first;
  }

  Layout present() {
    return present;
  }

  /// The directory's map, without the migrations that only logs have told of.
  ShardMap recorded() {
    return recorded;
  }

  /// The number of a shard's configuration in that map.
  int recordedConfiguration(ShardId shard) {
    return configurations.getOrDefault(shard, 0);
  }

  /// Empty until a map has been read.
  Optional<Boolean> hasLeaderlessPolicy(ShardId shard) {
    return leaderless.map(shards -> shards.contains(shard));
  }

  /// Takes a later map for the present one.
  void learn(Input.Mapped mapped) {
    present = present.and(mapped.map(), mapped.directory());
    recorded = recorded.and(mapped.map());
    configurations = mapped.configurations();
    leading = mapped.leading();
    leaderless = Optional.of(mapped.leaderless());
    mapped.clocks().ifPresent(now -> close(now.rule(), now.closedLagMillis(), now.closeMicros()));
  }

  /// Follows a clock bound from the stamp of a message. A new server may lead a shard before it has
  /// read any map, and its strict reads must agree with reads by the clock (rules K7, S13).
  void heard(ClockRule rule, Tuning tuning) {
    if (rule.version() > ruleVersion && rule.bound().isKnown()) {
      Settings bounded = tuning.under(rule.bound()).settings();
      close(rule, bounded.closedLagMillis(), bounded.closeMicros());
    }
  }

  private void close(ClockRule rule, long lagMillis, long everyMicros) {
    if (rule.version() >= ruleVersion) {
      ruleVersion = rule.version();
      closing = closing.closing(lagMillis, everyMicros, closing.snapshotMillis());
    }
  }

  /// The settings that say how leaders close timestamps now.
  Settings closing() {
    return closing;
  }

  /// Where leaders are to be, after what operators have said since the start.
  PlacementPolicy placement(PlacementPolicy atStart) {
    return leading
        .map(now -> PlacementPolicy.usual(now.followLoad(), atStart.distances(), now.pins()))
        .orElse(atStart);
  }

  /// Takes in what the log of a shard says of migrations.
  void learn(ShardMap map) {
    present = present.and(map, present.directory());
  }

  /// Sends the map to a coordinator, if it has migrations.
  void tell(NodeId coordinator, Effects out) {
    if (present.map().migrations().count() > 0) {
      out.send(coordinator, new CoordinatorMessage.MapReply(ShardId.DIRECTORY, 0, present.map()));
    }
  }

  void measured(NodeId node, long roundTripMicros) {
    roundTrips.put(node, roundTripMicros);
  }

  /// How far a node is; the longest there is where nobody has measured it.
  long roundTripMicros(NodeId node) {
    return roundTrips.getOrDefault(node, Long.MAX_VALUE);
  }

  /// Who has a replica of a shard; nobody if there is no such shard.
  List<NodeId> replicas(ShardId shard) {
    return present.replicas(shard);
  }

  /// The servers that hold a replica, or that this node has been connected to.
  SortedSet<NodeId> servers() {
    SortedSet<NodeId> servers = new TreeSet<>(roundTrips.keySet());
    servers.removeIf(node -> !node.isServer());
    present.shards().forEach(shard -> servers.addAll(shard.replicas()));
    return servers;
  }

  long replicasOn(NodeId node) {
    return present.shards().stream().filter(shard -> shard.replicas().contains(node)).count();
  }
}
