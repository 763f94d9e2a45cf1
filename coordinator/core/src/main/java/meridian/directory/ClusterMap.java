package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Configuration;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Migrations;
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
public record ClusterMap(
    long changes,
    SortedMap<NodeId, Node> nodes,
    SortedMap<ShardId, Shard> shards,
    Wishes wishes,
    Cuts cuts) {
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
  /// @param replaces the server whose place it has taken, or `NodeId.NONE`; see [Succession]
  /// @param server the first node of its process: itself, unless it is one of the [Siblings]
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

  /// @param shard its replicas are the members
  /// @param configuration the number of the group's configuration
  public record Shard(ShardMap.Shard shard, int configuration) {
    public List<NodeId> members() {
      return shard.replicas();
    }
  }

  public ClusterMap {
    nodes = Collections.unmodifiableSortedMap(Siblings.atTheirServers(nodes));
    shards = Collections.unmodifiableSortedMap(new TreeMap<>(shards));
  }

  /// Of a cluster that does nothing by itself.
  public ClusterMap(long changes, SortedMap<NodeId, Node> nodes, SortedMap<ShardId, Shard> shards) {
    this(changes, nodes, shards, Wishes.NONE, Cuts.FIRST);
  }

  /// What the cluster does by itself.
  public Automation automation() {
    return wishes.automation();
  }

  /// Where users' keys lie, for nodes that run.
  public ShardMap shardMap() {
    List<ShardMap.Shard> all =
        shards.values().stream()
            .map(Shard::shard)
            .filter(shard -> !shard.id().equals(ShardId.DIRECTORY))
            .toList();
    return ShardMap.of(changes + 1, all, cuts.migrations().withFence(fence()));
  }

  /// Shuts out the leaders that the source shard had before its last rebuild (rule N23).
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

  /// The server that runs a node. An unknown node counts as a server of its own.
  public NodeId serverOf(NodeId id) {
    Node node = nodes.get(id);
    return node == null ? id : node.server();
  }

  /// How many replicas a node has.
  public long replicasOf(NodeId node) {
    return shards.values().stream().filter(shard -> shard.members().contains(node)).count();
  }

  /// The same with a node that is new, or has changed.
  public ClusterMap with(Node node) {
    SortedMap<NodeId, Node> more = new TreeMap<>(nodes);
    more.put(node.id(), node);
    return new ClusterMap(changes, more, shards, wishes, cuts);
  }

  /// The same with what was kept of a node. Where the first ones are reached says the cluster file.
  public ClusterMap withKept(Node node) {
    HostPort address =
        node.disk() == 0
            ? node(node.id()).map(Node::address).orElse(node.address())
            : node.address();
    return with(node.at(address));
  }

  /// The same, which does something else by itself.
  public ClusterMap with(Automation other) {
    return with(new Wishes(other, wishes.policies(), wishes.settings()));
  }

  public ClusterMap with(Wishes other) {
    return new ClusterMap(changes, nodes, shards, other, cuts);
  }

  ClusterMap with(Cuts other) {
    return new ClusterMap(changes, nodes, shards, wishes, other);
  }

  /// The same with these shards and their keys. Those that it has already keep their members.
  ClusterMap with(ShardMap other) {
    SortedMap<ShardId, Shard> all = new TreeMap<>(shards.headMap(new ShardId(1)));
    for (ShardMap.Shard shard : other.all()) {
      all.put(
          shard.id(),
          shard(shard.id())
              .map(known -> new Shard(known.shard().with(shard.range()), known.configuration()))
              .orElse(new Shard(shard, Configuration.founding(shard.replicas()).number())));
    }
    return new ClusterMap(
        changes,
        nodes,
        all,
        wishes,
        new Cuts(other.migrations(), cuts.automatic(), cuts.merging()));
  }

  /// The same once a shard has applied some migrations. Only the target's word ends a plan (rule
  /// H1). The source shard's word ends one that it has withdrawn (rule H10).
  public ClusterMap inherited(ShardId target, Migrations applied) {
    if (applied.count() == cuts.migrations().count() + 1
        && applied.last().orElseThrow().isWithdrawal()
        && cuts.migrations().plan().isPresent()) {
      Key cut = cuts.migrations().plan().get().keys().start();
      ClusterMap without = with(shardMap().withdrawn());
      // A merge through a new shard begins at a cut that stays, with its mark.
      Cuts rest = cuts.merging().isPresent() ? without.cuts() : without.cuts().with(cut, false);
      return without.with(rest.merging(Optional.empty()));
    }
    boolean isNews =
        applied.count() > cuts.migrations().count()
            && cuts.migrations().plan().filter(plan -> plan.target().equals(target)).isPresent();
    return isNews ? with(shardMap().ceded(applied.last().orElseThrow().cutoff())) : this;
  }

  /// The same without a shard that nobody needs any more, if it is known here to have no keys.
  public ClusterMap dissolved(ShardId id) {
    SortedMap<ShardId, Shard> rest = new TreeMap<>(shards);
    rest.values().removeIf(any -> any.shard().id().equals(id) && any.shard().range().isEmpty());
    return new ClusterMap(changes, nodes, rest, wishes, cuts);
  }

  /// The same with one more node, which gets the next number. Who asks again since the answer was
  /// lost has one already.
  public ClusterMap joined(RegionId region, HostPort address, long disk) throws Refused {
    return joined(region, address, disk, NodeId.NONE);
  }

  /// @param wanted its number, or `NodeId.NONE` for the next
  public ClusterMap joined(RegionId region, HostPort address, long disk, NodeId wanted)
      throws Refused {
    return joined(region, address, disk, wanted, NodeId.NONE);
  }

  /// @param replaces a server that is draining or retired, and whose address the new one may have
  ClusterMap joined(RegionId region, HostPort address, long disk, NodeId wanted, NodeId replaces)
      throws Refused {
    if (ofDisk(disk).isPresent()) {
      return this;
    }
    Optional<NodeId> there = Succession.at(this, address).filter(id -> !id.equals(replaces));
    if (there.isPresent()) {
      throw new Refused(
          "%1$s is at %2$s: give the new server another address, or add --replaces %1$s if that is lost"
              .formatted(there.get(), address));
    }
    if (nodes.containsKey(wanted)) {
      throw new Refused(
          "the number of %s is taken permanently: give the new server another".formatted(wanted));
    }
    return with(
        new Node(
            wanted.isServer() ? wanted : unusedFrom(Rebuilds.nextServerNumber(this)),
            region,
            address,
            disk,
            State.IN,
            replaces));
  }

  NodeId unusedFrom(long least) throws Refused {
    long number = least;
    while (nodes.containsKey(new NodeId(number))) {
      number++;
    }
    if (number > NodeId.SERVER_MAX) {
      throw new Refused("the cluster has used all " + NodeId.SERVER_MAX + " node numbers");
    }
    return new NodeId(number);
  }

  /// The node that has joined with a disk.
  public Optional<Node> ofDisk(long disk) {
    return nodes.values().stream().filter(node -> node.disk() == disk).findFirst();
  }

  /// The same with other members of a shard, unless it knows of later ones.
  public ClusterMap with(ShardId id, Configuration settled) {
    Shard before = shards.get(id);
    if (before == null || before.configuration() >= settled.number()) {
      return this;
    }

    SortedMap<ShardId, Shard> changed = new TreeMap<>(shards);
    changed.put(id, new Shard(before.shard().with(settled.members()), settled.number()));
    return new ClusterMap(changes, nodes, changed, wishes, cuts);
  }
}
