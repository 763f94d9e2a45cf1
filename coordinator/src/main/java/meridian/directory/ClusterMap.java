package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Configuration;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;

/// The nodes and shards of a cluster: what its file began with, and what has changed since. Nothing
/// that must be right depends on it: groups know their members by themselves.
///
/// @param changes how many there have been
/// @param nodes those that have gone among them, since a number is never used again
/// @param shards the directory among them
/// @param automation what the cluster does by itself
public record ClusterMap(
    long changes,
    SortedMap<NodeId, Node> nodes,
    SortedMap<ShardId, Shard> shards,
    Automation automation) {
  /// What is to become of a node.
  public enum State {
    /// It may get replicas.
    IN,

    /// It is to lose all that it has.
    DRAINING,

    /// It has gone, and never comes back under its number.
    RETIRED
  }

  /// @param disk drawn at random by a node that has joined; 0 for those of the cluster file
  public record Node(NodeId id, RegionId region, HostPort address, long disk, State state) {}

  /// @param shard its replicas are the members
  /// @param configuration the number of the group's configuration
  public record Shard(ShardMap.Shard shard, int configuration) {
    public List<NodeId> members() {
      return shard.replicas();
    }
  }

  public ClusterMap {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    shards = Collections.unmodifiableSortedMap(new TreeMap<>(shards));
  }

  /// Of a cluster that does nothing by itself.
  public ClusterMap(long changes, SortedMap<NodeId, Node> nodes, SortedMap<ShardId, Shard> shards) {
    this(changes, nodes, shards, Automation.NONE);
  }

  /// Where users' keys lie, for nodes that run.
  public ShardMap shardMap() {
    List<ShardMap.Shard> inOrder =
        shards.values().stream()
            .map(Shard::shard)
            .filter(shard -> !shard.id().equals(ShardId.DIRECTORY))
            .sorted((a, b) -> a.range().start().compareTo(b.range().start()))
            .toList();
    return new ShardMap(changes + 1, inOrder);
  }

  /// Who keeps the directory.
  public List<NodeId> directory() {
    return Invariant.present(shards.get(ShardId.DIRECTORY), "there is no directory").members();
  }

  public Optional<Node> node(NodeId id) {
    return Optional.ofNullable(nodes.get(id));
  }

  public Optional<Shard> shard(ShardId id) {
    return Optional.ofNullable(shards.get(id));
  }

  /// How many replicas a node has.
  public long replicasOf(NodeId node) {
    return shards.values().stream().filter(shard -> shard.members().contains(node)).count();
  }

  /// The same with a node that is new, or has changed.
  public ClusterMap with(Node node) {
    SortedMap<NodeId, Node> more = new TreeMap<>(nodes);
    more.put(node.id(), node);
    return new ClusterMap(changes, more, shards, automation);
  }

  /// The same with what was kept of a node. Where the first ones are reached says the cluster file.
  public ClusterMap withKept(Node node) {
    HostPort address =
        node.disk() == 0
            ? node(node.id()).map(Node::address).orElse(node.address())
            : node.address();
    return with(new Node(node.id(), node.region(), address, node.disk(), node.state()));
  }

  /// The same, which does something else by itself.
  public ClusterMap with(Automation other) {
    return new ClusterMap(changes, nodes, shards, other);
  }

  /// The same with one more node, which gets the next number. Who asks again since the answer was
  /// lost has one already.
  public ClusterMap joined(RegionId region, HostPort address, long disk) throws Refused {
    return joined(region, address, disk, NodeId.NONE);
  }

  /// @param wanted its number, or `NodeId.NONE` for the next
  public ClusterMap joined(RegionId region, HostPort address, long disk, NodeId wanted)
      throws Refused {
    if (ofDisk(disk).isPresent()) {
      return this;
    }
    Optional<Node> there =
        nodes.values().stream()
            .filter(node -> node.state() != State.RETIRED && node.address().equals(address))
            .findFirst();
    if (there.isPresent()) {
      throw new Refused(
          "%s is at %s: give the new server another address, or retire %s first"
              .formatted(there.get().id(), address, there.get().id()));
    }
    if (nodes.containsKey(wanted)) {
      throw new Refused(
          "the number of %s is taken for good: give the new server another".formatted(wanted));
    }
    long number = wanted.isServer() ? wanted.number() : nodes.lastKey().number() + 1;
    if (number > NodeId.SERVER_MAX) {
      throw new Refused("the cluster has used all " + NodeId.SERVER_MAX + " numbers of nodes");
    }
    return with(new Node(new NodeId(number), region, address, disk, State.IN));
  }

  /// The node that has joined with a disk.
  public Optional<Node> ofDisk(long disk) {
    return nodes.values().stream().filter(node -> node.disk() == disk).findFirst();
  }

  /// The same with other members of a shard, unless it knows of later ones.
  public ClusterMap with(ShardId id, Configuration settled) {
    Shard before = Invariant.present(shards.get(id), "there is no %s", id);
    if (before.configuration() >= settled.number()) {
      return this;
    }
    ShardMap.Shard shard = before.shard();
    SortedMap<ShardId, Shard> changed = new TreeMap<>(shards);
    changed.put(
        id,
        new Shard(
            new ShardMap.Shard(id, shard.range(), shard.generation(), settled.members()),
            settled.number()));
    return new ClusterMap(changes, nodes, changed, automation);
  }
}
