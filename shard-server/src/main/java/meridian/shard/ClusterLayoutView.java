package meridian.shard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
import meridian.participant.group.ProtectedTimestamps;
import meridian.participant.group.Settings;
import meridian.shard.placement.PartialPartitions;
import meridian.shard.placement.PlacementPolicy;
import meridian.storage.Feature;

/// This node's current view of the shard layout and of round-trip times, shared by all its
/// replicas. The view changes at run time and may be stale. Only a rebuilt shard relies on it, to
/// recover lost migrations (rule N11).
final class ClusterLayoutView {
  private final ShardLayout first;
  private final ShardHost host;
  private final IdleShards idleShards;
  private final PartialPartitions partitions;
  private ShardLayout present;
  private ShardMap recorded;
  private final SettlementExchange settlements = new SettlementExchange(this);

  // Caches, which would otherwise cost each replica a pass over the map. Empty after a change.
  private SortedMap<NodeId, Integer> replicaCounts = new TreeMap<>();
  private final Set<NodeId> recordedWithKeys = new TreeSet<>();

  private Map<ShardId, Integer> configurations = new TreeMap<>();
  private Map<ShardId, List<NodeId>> preferredLeaders = new TreeMap<>();
  private Settings closing;
  private Optional<Set<ShardId>> leaderless = Optional.empty();

  /// The version of the clock rule that `closing` follows.
  private long ruleVersion;

  private Optional<Input.Mapped.Leading> leading = Optional.empty();

  private final SortedMap<NodeId, Long> roundTrips = new TreeMap<>();

  ClusterLayoutView(
      ShardLayout first, Settings atStart, ShardHost host, PartialPartitions partitions) {
    this.partitions = partitions;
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

  boolean allowsReferences() {
    return host.allowsReferences();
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

  PartialPartitions partitions() {
    return partitions;
  }

  ShardLayout first() {
    return first;
  }

  ShardLayout present() {
    return present;
  }

  /// Returns the directory's map, without migrations that are known only from shard logs.
  ShardMap recorded() {
    return recorded;
  }

  /// Returns a shard's configuration number according to the directory.
  int recordedConfiguration(ShardId shard) {
    return configurations.getOrDefault(shard, 0);
  }

  /// Returns whether a policy asks for leaderless commits in a shard, or empty until a map has been
  /// read.
  Optional<Boolean> hasLeaderlessPolicy(ShardId shard) {
    return leaderless.map(shards -> shards.contains(shard));
  }

  /// Returns a shard's members in its leader region; empty if all may lead.
  List<NodeId> preferredLeaders(ShardId shard) {
    return preferredLeaders.getOrDefault(shard, List.of());
  }

  /// Merges a map and settings from the directory into this view.
  void learn(Input.Mapped mapped) {
    present = present.mergedWith(mapped.map(), mapped.directory());
    recorded = recorded.and(mapped.map());
    replicaCounts.clear();
    recordedWithKeys.clear();
    settlements.heard().forgetDissolved(present.map());
    configurations = mapped.configurations();
    leading = mapped.leading();
    preferredLeaders = mapped.preferredLeaders();
    leaderless = Optional.of(new TreeSet<>(mapped.leaderless()));
    mapped.clocks().ifPresent(now -> close(now.rule(), now.closedLagMillis(), now.closeMicros()));
  }

  /// Adopts a newer clock bound that arrived with a message. A new server may lead a shard before
  /// it has read the bound from the directory, and its strict reads must be consistent with
  /// clock-based reads (rules K7, S13).
  void followClockRule(ClockRule rule, Tuning tuning) {
    if (rule.version() > ruleVersion && rule.bound().isKnown()) {
      Settings bounded = tuning.withClockBound(rule.bound()).settings();
      close(rule, bounded.closedLagMillis(), bounded.closeMicros());
    }
  }

  private void close(ClockRule rule, long lagMillis, long everyMicros) {
    if (rule.version() >= ruleVersion) {
      ruleVersion = rule.version();
      closing = closing.withClosedTimestamps(lagMillis, everyMicros, closing.snapshotMillis());
    }
  }

  /// Returns the current settings for closing timestamps.
  Settings closing() {
    return closing;
  }

  /// Returns the placement policy, with any changes that operators have made since startup.
  PlacementPolicy placement(PlacementPolicy atStart) {
    return leading
        .map(now -> PlacementPolicy.withDefaults(now.followLoad(), atStart.distances(), now.pins()))
        .orElse(atStart);
  }

  /// Merges the migrations that a shard's log records into this view.
  void learn(ShardMap map) {
    present = present.mergedWith(map, present.directory());
    replicaCounts.clear();
  }

  /// Sends the map to a coordinator, if it has migrations.
  void sendMap(NodeId coordinator, Effects out) {
    if (present.map().migrations().count() > 0) {
      out.send(coordinator, new CoordinatorMessage.MapReply(ShardId.DIRECTORY, 0, present.map()));
    }
  }

  void measured(NodeId node, long roundTripMicros) {
    roundTrips.put(node, roundTripMicros);
  }

  /// Returns the round-trip time to a node, or `Long.MAX_VALUE` if it has not been measured.
  long roundTripMicros(NodeId node) {
    return roundTrips.getOrDefault(node, Long.MAX_VALUE);
  }

  /// Returns the nodes that hold a replica of a shard; empty if the shard does not exist.
  List<NodeId> replicas(ShardId shard) {
    return present.replicas(shard);
  }

  /// The servers that hold a replica, or that this node has been connected to.
  SortedSet<NodeId> servers() {
    SortedSet<NodeId> servers = new TreeSet<>(roundTrips.keySet());
    servers.removeIf(node -> !node.isServer());
    servers.addAll(holders());
    return servers;
  }

  long replicasOn(NodeId node) {
    return replicaCounts().getOrDefault(node, 0);
  }

  /// The nodes that hold a replica.
  Set<NodeId> holders() {
    return replicaCounts().keySet();
  }

  private SortedMap<NodeId, Integer> replicaCounts() {
    if (replicaCounts.isEmpty()) {
      replicaCounts = present.replicaCounts();
    }
    return replicaCounts;
  }

  /// Whether the directory's map lists a node as a replica of some keys.
  boolean isRecordedWithKeys(NodeId node) {
    if (recordedWithKeys.isEmpty()) {
      recorded.shards().forEach(shard -> recordedWithKeys.addAll(shard.replicas()));
    }
    return recordedWithKeys.contains(node);
  }

  SettlementExchange settlements() {
    return settlements;
  }
}
