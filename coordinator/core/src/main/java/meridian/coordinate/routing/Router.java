package meridian.coordinate.routing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.commit.Participants;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.shard.ShardLayout;

/// A coordinator's routing table: the shard that owns each key, its leader, and its nearest
/// replicas. Any entry may be stale; the shards' replies correct it.
public final class Router {
  /// A node within this one-way latency counts as local.
  private static final long NEAR_MICROS = 5_000;

  /// How long a node that refused a directory read is tried last. Exceeds the time to read the
  /// whole map.
  private static final long DIRECTORY_REFUSED_MICROS = 10_000_000;

  /// The cluster's initial layout. It supplies the quorum size of groups that have never changed
  /// their members.
  private final ShardLayout first;

  private ShardLayout present;
  private int directoryGeneration;

  /// A cache of [#servers()]; empty after the layout has changed.
  private SortedSet<NodeId> servers = Collections.emptySortedSet();

  /// The key space of the directory.
  private final ShardMap directory;

  private final RoundTripEstimator proximity;
  private final LeaderlessRoutes leaderless = new LeaderlessRoutes();

  /// A cache of each shard's replicas, nearest first.
  private final Map<ShardId, List<NodeId>> byDistance = new TreeMap<>();

  /// The highest known ballot of each shard. Its owner is the presumed leader.
  private final Map<ShardId, Ballot> ballots = new TreeMap<>();

  /// Each shard's latest ballot with a known electorate, which is empty if there is no fast path.
  private final Map<ShardId, Electors> electors = new TreeMap<>();

  private record Electors(Ballot ballot, Electorate electorate) {}

  /// Nodes that did not answer in time, and until when they are tried last.
  private final Map<NodeId, Long> slowUntilMicros = new TreeMap<>();

  /// For each node that ignores probes, the time until which it is ranked behind even the slow
  /// nodes.
  private final Map<NodeId, Long> silentUntilMicros = new TreeMap<>();

  /// Servers whose process has ended, and that have not been heard since.
  private final Set<NodeId> down = new TreeSet<>();

  /// Servers that have been silent for too long. Requests avoid them like those that are down.
  private Set<NodeId> unreachable = Collections.emptySortedSet();

  /// For each node that refused a read of a shard, the time until which it is tried last for that
  /// shard.
  private final Map<ShardId, Map<NodeId, Long>> refusedUntilMicros = new TreeMap<>();

  /// @param distances the initially known round-trip times in microseconds; other nodes are tried
  ///   last until they have been measured
  public Router(ShardLayout layout, Map<NodeId, Long> distances) {
    this.first = layout;
    this.present = layout;
    this.directory = new ShardMap(1, List.of(layout.directoryShard()));
    this.proximity = new RoundTripEstimator(distances);
  }

  /// Records a round-trip sample. Only distances to servers matter for routing.
  public void measured(NodeId node, long roundTripMicros) {
    up(node);
    if (node.isServer() && proximity.measured(node, roundTripMicros)) {
      byDistance.clear();
    }
  }

  public LeaderlessRoutes leaderless() {
    return leaderless;
  }

  public ShardMap map() {
    return present.map();
  }

  /// Returns the shard map of a client's key space: the directory's or the users'.
  public ShardMap map(NodeId client) {
    return client.equals(NodeId.DIRECTORY_CLIENT) ? directory : map();
  }

  /// Merges a newer map into the current one.
  public void learn(ShardMap newer, List<NodeId> directoryMembers) {
    present = present.mergedWith(newer, directoryMembers);
    servers = Collections.emptySortedSet();
    byDistance.clear();
    refusedUntilMicros.keySet().removeIf(shard -> replicas(shard).isEmpty());
  }

  /// Forgets all migrations if the directory was rebuilt since the last call, since they may be
  /// lost (rule N9). The caller then supplies the directory's map.
  ///
  /// @param configuration the number of the directory's configuration
  public void forgetIfRebuilt(int configuration) {
    int generation = Configuration.rebuilds(configuration);
    if (generation > directoryGeneration) {
      directoryGeneration = generation;
      present = first;
      servers = Collections.emptySortedSet();
    }
  }

  /// Forgets a shard's cached leader if the shard has since been rebuilt. Normally a follower's
  /// redirect corrects a stale entry, but a shard rebuilt from one replica has no followers. Each
  /// read would then first wait for the lost leader (rule N23).
  public void forgetLostLeader(ShardId shard, int configuration) {
    int known = ballot(shard).configuration();
    if (Configuration.rebuilds(known) < Configuration.rebuilds(configuration)) {
      ballots.remove(shard);
    }
  }

  /// Merges a map from a replica, unless it predates a directory rebuild. Such a map may contain
  /// lost migrations, which no later map would correct (rule N23).
  public void learn(ShardMap told) {
    long step = Configuration.REBUILD_COUNTER_STEP;
    if (told.epoch() / step >= map().epoch() / step) {
      learn(told, present.directory());
    }
  }

  /// Whether every key has always had its current owner. False after a directory rebuild, which may
  /// have lost the record of migrations (rule N11).
  public static boolean hasNeverMigrated(ShardMap map) {
    return map.migrations().count() == 0 && map.epoch() < Configuration.REBUILD_COUNTER_STEP;
  }

  /// Returns the participant list that a vote must name in order to count. A vote with another list
  /// was cast on the transaction as partitioned by a different shard map. Counting it could commit
  /// the transaction without the part for a shard to which keys have migrated (rule H8).
  public Participants division(List<ShardId> participants) {
    return first.division(participants);
  }

  /// Returns a shard's member count in a ballot. A stale count could make a minority pass as a
  /// majority (rule N5).
  ///
  /// @param told the count that a replica reports; 0 for the initial count
  public int members(ShardId shard, int told) {
    return told > 0 ? told : first.replicas(shard).size();
  }

  /// Stops presuming that a node leads a shard, for example because it reports having no replica.
  public void forgetLeader(ShardId shard, NodeId node) {
    if (ballot(shard).leader().equals(node)) {
      ballots.remove(shard);
    }
  }

  /// Adds a node that has answered for the directory to its known members. No other source could
  /// report that the directory has moved.
  public void foundDirectory(NodeId node) {
    if (!present.directory().contains(node)) {
      ballots.remove(ShardId.DIRECTORY);
      learn(map(), Stream.concat(Stream.of(node), present.directory().stream()).toList());
    }
  }

  /// Returns all servers that have replied to this node, with or without replicas.
  public Set<NodeId> reached() {
    return proximity.roundTrips().keySet();
  }

  /// Returns all servers that hold a replica.
  public SortedSet<NodeId> servers() {
    if (servers.isEmpty()) {
      servers = Collections.unmodifiableSortedSet(new TreeSet<>(present.replicaCounts().keySet()));
    }
    return servers;
  }

  /// Returns the replicas of a shard, which may be the directory shard.
  public List<NodeId> replicas(ShardId shard) {
    return present.replicas(shard);
  }

  /// Returns the presumed leader: the owner of the highest known ballot, or else the first replica.
  public NodeId leader(ShardId shard) {
    return leaderIn(shard, ballot(shard));
  }

  /// Returns the node that [#leader] would return if `ballot` were the shard's highest known
  /// ballot.
  public NodeId leaderIn(ShardId shard, Ballot ballot) {
    return Optional.of(ballot.leader())
        // Accept any server: the leader may be a member that the map does not list yet.
        .filter(NodeId::isServer)
        .or(() -> replicas(shard).stream().findFirst())
        // The shard has just been dissolved. Any server can reply that it has no replica.
        .orElse(present.directory().getFirst());
  }

  /// Returns the shard's highest known ballot.
  public Ballot ballot(ShardId shard) {
    return ballots.getOrDefault(shard, Ballot.ZERO);
  }

  /// Records a ballot that a replica has reported.
  ///
  /// @return whether it is the highest so far
  public boolean observeBallot(ShardId shard, Ballot ballot) {
    if (ballot.isAbove(ballot(shard))) {
      ballots.put(shard, ballot);
      return true;
    }
    return false;
  }

  /// Records a ballot and its electorate, which never changes.
  public void observeBallot(ShardId shard, Ballot ballot, Electorate electorate) {
    observeBallot(shard, ballot);
    Electors known = electors.get(shard);
    if (known == null || ballot.isAbove(known.ballot())) {
      electors.put(shard, new Electors(ballot, electorate));
    }
  }

  /// Returns the electorate of the shard's highest known ballot, or an empty one if unknown. A
  /// stale result is harmless: non-members refuse, and each vote names its ballot.
  public Electorate electorate(ShardId shard) {
    Electors known = electors.get(shard);
    return known != null && known.ballot().equals(ballots.get(shard))
        ? known.electorate()
        : Electorate.EMPTY;
  }

  /// Whether a single-shard transaction benefits from the fast path. It does if the leader is
  /// distant, unless the replicas near this coordinator form a majority with the leader. In that
  /// case ordinary replication proves the vote as soon as the leader's log entry reaches them.
  public boolean isFarFrom(ShardId shard) {
    return isFar(leader(shard))
        && replicas(shard).stream().filter(node -> !isFar(node)).count()
            < replicas(shard).size() / 2;
  }

  /// Returns the estimated one-way latency to a node.
  public long oneWayMicros(NodeId node) {
    return proximity.roundTrip(node).orElse(0) / 2;
  }

  /// The replicas of a shard, the nearest first. Those that were slow lately, have refused a read,
  /// are silent or are down come last, in that order.
  public List<NodeId> nearest(ShardId shard, long nowMicros) {
    List<NodeId> near = byDistance.computeIfAbsent(shard, this::byDistance);
    Map<NodeId, Long> refused =
        refusedUntilMicros.getOrDefault(shard, Collections.emptySortedMap());
    boolean hasRefusals = !refused.isEmpty();
    if (slowUntilMicros.isEmpty() && silentUntilMicros.isEmpty() && !hasRefusals && !isAnyDown()) {
      return near;
    }
    List<NodeId> order = new ArrayList<>(near);
    order.sort(Comparator.comparing(node -> slowUntilMicros.getOrDefault(node, 0L) > nowMicros));
    if (hasRefusals) {
      refused.values().removeIf(until -> until <= nowMicros);
      order.sort(Comparator.comparing(refused::containsKey));
    }
    order.sort(Comparator.comparing(node -> silentUntilMicros.getOrDefault(node, 0L) > nowMicros));
    order.sort(Comparator.comparing(this::isDown));
    return order;
  }

  /// The round trips to those replicas of a shard whose distance is known, in microseconds.
  SortedMap<NodeId, Long> roundTrips(ShardId shard) {
    SortedMap<NodeId, Long> known = proximity.roundTrips();
    known.keySet().retainAll(replicas(shard));
    return known;
  }

  /// Whether a node is in another region.
  public boolean isFar(NodeId node) {
    return oneWayMicros(node) > NEAR_MICROS;
  }

  /// The replicas of a shard, the nearest first.
  public List<NodeId> byDistance(ShardId shard) {
    List<NodeId> order = new ArrayList<>(replicas(shard));
    order.sort(Comparator.comparingLong(node -> proximity.roundTrip(node).orElse(Long.MAX_VALUE)));
    return List.copyOf(order);
  }

  /// Marks a server as down, so that requests avoid it instead of timing out (rule C19).
  ///
  /// @return false if it was already marked
  public boolean down(NodeId server) {
    return down.add(server);
  }

  /// Marks a node as up after a message from it.
  public void up(NodeId node) {
    down.remove(node);
  }

  public void setUnreachable(Set<NodeId> servers) {
    unreachable = servers;
  }

  public Set<NodeId> unreachable() {
    return unreachable;
  }

  public boolean isDown(NodeId node) {
    return down.contains(node) || unreachable.contains(node);
  }

  public boolean isAnyDown() {
    return !down.isEmpty() || !unreachable.isEmpty();
  }

  /// Deprioritizes a node that did not answer in time.
  public void slow(NodeId node, long untilMicros) {
    slowUntilMicros.put(node, untilMicros);
  }

  /// Ranks a node that does not answer probes behind even the slow nodes. Otherwise a strict read
  /// could pick it as a follower that must confirm the leader's ballot. The read would stall, and
  /// the coordinator would attribute the delay to the leader (rule S17).
  void silent(NodeId node, long untilMicros) {
    silentUntilMicros.put(node, untilMicros);
  }

  /// Makes a shard's reads try a node last after it has refused one. The node keeps its rank for
  /// other shards.
  ///
  /// For the directory, the node may no longer be a member. Only the cluster map can confirm that,
  /// and fetching the map itself takes several directory reads. If each of those tried this node
  /// first, the fetch could time out (rule C10).
  public void refused(ShardId shard, NodeId node, long nowMicros) {
    long micros =
        shard.equals(ShardId.DIRECTORY) ? DIRECTORY_REFUSED_MICROS : ReplicaProber.AVOID_MICROS;
    refusedUntilMicros.computeIfAbsent(shard, _ -> new TreeMap<>()).put(node, nowMicros + micros);
  }

  public void answered(NodeId node) {
    slowUntilMicros.remove(node);
    silentUntilMicros.remove(node);
  }
}
