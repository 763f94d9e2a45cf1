package meridian.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Configuration;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;

/// The nodes and shards of a cluster: the cluster file's initial layout with all later changes.
/// Safety does not depend on it, since each group tracks its own members.
///
/// @param changes the change counter, which serves as the map's version
/// @param nodes includes retired nodes, since node numbers are never reused
/// @param shards includes the directory
public record ClusterMap(
    long changes,
    SortedMap<NodeId, Node> nodes,
    SortedMap<ShardId, Shard> shards,
    OperatorSettings wishes,
    ShardBoundaries cuts) {
  /// The lifecycle state of a node.
  public enum State {
    /// In service: the node may receive replicas.
    IN,

    /// All of the node's replicas are to move to other nodes.
    DRAINING,

    /// Permanently removed. The node's number is never reused.
    RETIRED
  }

  /// A node's entry in the map.
  ///
  /// @param disk a random id chosen by a node when it joins; 0 for the nodes of the cluster file
  /// @param replaces the server that this node replaces, or `NodeId.NONE`; see [ServerReplacement]
  /// @param server the first node of the same process: the node itself, unless it is a sibling (see
  ///   [SiblingMapOperations])
  public record Node(
      NodeId id,
      RegionId region,
      HostPort address,
      long disk,
      State state,
      NodeId replaces,
      NodeId server) {
    public Node(
        NodeId id, RegionId region, HostPort address, long disk, State state, NodeId replaces) {
      this(id, region, address, disk, state, replaces, id);
    }

    public Node(NodeId id, RegionId region, HostPort address, long disk, State state) {
      this(id, region, address, disk, state, NodeId.NONE);
    }

    public boolean isSibling() {
      return !server.equals(id);
    }

    public Node in(State other) {
      return new Node(id, region, address, disk, other, replaces, server);
    }

    public Node at(HostPort other) {
      return new Node(id, region, other, disk, state, replaces, server);
    }
  }

  /// A shard's entry in the map.
  ///
  /// @param shard the shard's id, key range and voting replicas
  /// @param configuration the number of the shard's membership configuration
  public record Shard(ShardMap.Shard shard, int configuration) {
    public List<NodeId> members() {
      return shard.replicas();
    }
  }

  public ClusterMap {
    nodes = Collections.unmodifiableSortedMap(SiblingMapOperations.atTheirServers(nodes));
    shards = Collections.unmodifiableSortedMap(new TreeMap<>(shards));
  }

  /// Creates a map without automation, policies or migrations.
  public ClusterMap(long changes, SortedMap<NodeId, Node> nodes, SortedMap<ShardId, Shard> shards) {
    this(changes, nodes, shards, OperatorSettings.NONE, ShardBoundaries.FIRST);
  }

  public Automation automation() {
    return wishes.automation();
  }

  /// Returns the map of user keys to shards, which nodes route by.
  public ShardMap shardMap() {
    List<ShardMap.Shard> all =
        shards.values().stream()
            .map(Shard::shard)
            .filter(shard -> !shard.id().equals(ShardId.DIRECTORY))
            .toList();
    return ShardMap.of(changes + 1, all, cuts.migrations().withFence(fence()));
  }

  /// Returns the configuration number that fences off leaders from before the last rebuild of the
  /// migration's source shard. They could otherwise complete a migration that the surviving
  /// replicas withdraw (rule N23).
  private int fence() {
    return cuts.migrations()
        .plan()
        .flatMap(plan -> shard(plan.from()))
        .map(from -> Configuration.rebuildFence(from.configuration()))
        .orElse(0);
  }

  /// The number of each shard's configuration.
  public SortedMap<ShardId, Integer> configurations() {
    SortedMap<ShardId, Integer> numbers = new TreeMap<>();
    shards.forEach((id, shard) -> numbers.put(id, shard.configuration()));
    return numbers;
  }

  /// The shards whose policy asks for leaderless commits. The directory is never among them.
  public List<ShardId> leaderlessShards() {
    return shards.values().stream()
        .map(Shard::shard)
        .filter(shard -> !shard.id().equals(ShardId.DIRECTORY))
        .filter(shard -> wishes.policy(shard.range()).filter(Policy::isLeaderless).isPresent())
        .map(ShardMap.Shard::id)
        .toList();
  }

  /// Returns the members in the leader region, for each shard that also has members elsewhere.
  public Map<ShardId, List<NodeId>> preferredLeaders() {
    Map<ShardId, List<NodeId>> preferred = new TreeMap<>();
    if (wishes.policies().values().stream().allMatch(policy -> policy.leaderRegion().isEmpty())) {
      return preferred;
    }
    for (Shard shard : shards.values()) {
      Optional<RegionId> region =
          wishes.policy(shard.shard().range()).flatMap(Policy::leaderRegion);
      List<NodeId> there =
          shard.members().stream()
              .filter(member -> region.isPresent() && node(member).map(Node::region).equals(region))
              .toList();
      if (!there.isEmpty() && there.size() < shard.members().size()) {
        preferred.put(shard.shard().id(), there);
      }
    }
    return preferred;
  }

  /// Returns the members of the directory shard.
  public List<NodeId> directory() {
    return Invariant.present(shards.get(ShardId.DIRECTORY), "there is no directory").members();
  }

  public Optional<Node> node(NodeId id) {
    return Optional.ofNullable(nodes.get(id));
  }

  public Optional<Shard> shard(ShardId id) {
    return Optional.ofNullable(shards.get(id));
  }

  /// The server that runs a node. An unknown node counts as a server of its own.
  public NodeId serverOf(NodeId id) {
    Node node = nodes.get(id);
    return node == null ? id : node.server();
  }

  /// How many replicas a node has.
  public long replicasOf(NodeId node) {
    return shards.values().stream().filter(shard -> shard.members().contains(node)).count();
  }

  /// The shards of each node that has any, in the order of their ids.
  public Map<NodeId, List<Shard>> shardsByNode() {
    Map<NodeId, List<Shard>> byNode = new LinkedHashMap<>();
    for (Shard shard : shards.values()) {
      shard
          .members()
          .forEach(node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(shard));
    }
    return byNode;
  }

  /// Returns a copy with a node added or replaced.
  public ClusterMap with(Node node) {
    SortedMap<NodeId, Node> more = new TreeMap<>(nodes);
    more.put(node.id(), node);
    return new ClusterMap(changes, more, shards, wishes, cuts);
  }

  /// Returns a copy with nodes loaded from storage. Initial nodes keep their addresses from the
  /// cluster file.
  public ClusterMap withStored(List<Node> stored) {
    SortedMap<NodeId, Node> all = new TreeMap<>(nodes);
    for (Node node : stored) {
      all.merge(node.id(), node, (first, _) -> node.disk() == 0 ? node.at(first.address()) : node);
    }
    return new ClusterMap(changes, all, shards, wishes, cuts);
  }

  /// Returns a copy with other automation settings.
  public ClusterMap with(Automation other) {
    return with(new OperatorSettings(other, wishes.policies(), wishes.settings()));
  }

  public ClusterMap with(OperatorSettings other) {
    return new ClusterMap(changes, nodes, shards, other, cuts);
  }

  ClusterMap with(ShardBoundaries other) {
    return new ClusterMap(changes, nodes, shards, wishes, other);
  }

  /// Returns a copy with the shards and key ranges of `other`. Existing shards keep their members.
  ClusterMap with(ShardMap other) {
    SortedMap<ShardId, Shard> all = new TreeMap<>(shards.headMap(new ShardId(1)));
    for (ShardMap.Shard shard : other.all()) {
      all.put(
          shard.id(),
          shard(shard.id())
              .map(known -> new Shard(known.shard().with(shard.range()), known.configuration()))
              .orElse(new Shard(shard, Configuration.firstOfNewShard(shard.replicas()).number())));
    }
    return new ClusterMap(
        changes,
        nodes,
        all,
        wishes,
        new ShardBoundaries(other.migrations(), cuts.automatic(), cuts.merging()));
  }

  /// Returns a copy that reflects the migrations that a shard has applied. Only the target's report
  /// completes a migration, so the next cannot start before it has its keys (rule H1). The source's
  /// report ends one that it has withdrawn (rule H10).
  public ClusterMap withAppliedMigrations(ShardId target, Migrations applied) {
    if (applied.count() == cuts.migrations().count() + 1
        && applied.last().orElseThrow().isWithdrawal()
        && cuts.migrations().plan().isPresent()) {
      Key cut = cuts.migrations().plan().get().keys().start();
      ClusterMap without = with(shardMap().withdrawn());
      // After a withdrawn split, the boundary `cut` does not exist, so remove it from the automatic
      // boundaries. After a withdrawn merge it still exists, so keep the record of whether an
      // automatic split created it.
      ShardBoundaries rest =
          cuts.merging().isPresent() ? without.cuts() : without.cuts().with(cut, false);
      return without.with(rest.merging(Optional.empty()));
    }
    boolean isNews =
        applied.count() > cuts.migrations().count()
            && cuts.migrations().plan().filter(plan -> plan.target().equals(target)).isPresent();
    return isNews ? with(shardMap().ceded(applied.last().orElseThrow().cutoff())) : this;
  }

  /// Returns a copy without the shard, provided that it has no keys in this map.
  public ClusterMap dissolved(ShardId id) {
    SortedMap<ShardId, Shard> rest = new TreeMap<>(shards);
    rest.values().removeIf(any -> any.shard().id().equals(id) && any.shard().range().isEmpty());
    return new ClusterMap(changes, nodes, rest, wishes, cuts);
  }

  /// Returns a copy with a new node under the next number. A retry with the same disk id changes
  /// nothing.
  public ClusterMap joined(RegionId region, HostPort address, long disk)
      throws ChangeRefusedException {
    return joined(region, address, disk, NodeId.NONE);
  }

  /// Returns a copy with a newly joined node.
  ///
  /// @param wanted the requested node number, or `NodeId.NONE` for the next unused one
  public ClusterMap joined(RegionId region, HostPort address, long disk, NodeId wanted)
      throws ChangeRefusedException {
    return joined(region, address, disk, wanted, NodeId.NONE);
  }

  /// Returns a copy with a newly joined node, which may replace another server.
  ///
  /// @param replaces a draining or retired server whose address the new node may reuse
  ClusterMap joined(RegionId region, HostPort address, long disk, NodeId wanted, NodeId replaces)
      throws ChangeRefusedException {
    if (ofDisk(disk).isPresent()) {
      return this;
    }
    Optional<NodeId> there = ServerReplacement.at(this, address).filter(id -> !id.equals(replaces));
    if (there.isPresent()) {
      throw new ChangeRefusedException(
          "%1$s is at %2$s: give the new server another address, or add --replaces %1$s if that is lost"
              .formatted(there.get(), address));
    }
    if (nodes.containsKey(wanted)) {
      throw new ChangeRefusedException(
          "the number of %s is taken permanently: give the new server another".formatted(wanted));
    }
    return with(
        new Node(
            wanted.isServer() ? wanted : unusedFrom(MapRecovery.nextServerNumber(this)),
            region,
            address,
            disk,
            State.IN,
            replaces));
  }

  NodeId unusedFrom(long least) throws ChangeRefusedException {
    long number = least;
    while (nodes.containsKey(new NodeId(number))) {
      number++;
    }
    if (number > NodeId.SERVER_MAX) {
      throw new ChangeRefusedException(
          "the cluster has used all " + NodeId.SERVER_MAX + " node numbers");
    }
    return new NodeId(number);
  }

  /// Returns the node that joined with this disk id.
  public Optional<Node> ofDisk(long disk) {
    return nodes.values().stream().filter(node -> node.disk() == disk).findFirst();
  }

  /// Returns a copy with a shard's new configuration, unless this map has the same or a later one.
  public ClusterMap with(ShardId id, Configuration settled) {
    Shard before = shards.get(id);
    if (before == null || before.configuration() >= settled.number()) {
      return this;
    }

    return withConfigurations(Map.of(id, settled));
  }

  /// Returns a copy with those of the configurations that are later than this map's.
  public ClusterMap withConfigurations(Map<ShardId, Configuration> settled) {
    SortedMap<ShardId, Shard> changed = new TreeMap<>(shards);
    settled.forEach(
        (id, next) ->
            changed.computeIfPresent(
                id,
                (_, before) ->
                    before.configuration() >= next.number()
                        ? before
                        : new Shard(before.shard().with(next.members()), next.number())));
    return new ClusterMap(changes, nodes, changed, wishes, cuts);
  }
}
