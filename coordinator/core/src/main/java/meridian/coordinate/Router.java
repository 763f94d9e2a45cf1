package meridian.coordinate;

import java.util.ArrayList;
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
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.log.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.shard.Layout;

/// Where a coordinator sends what: which shard owns a key, who leads it, who is near. All of it is
/// a guess that the shards correct.
public final class Router {
  /// A node this near is as good as here.
  private static final long NEAR_MICROS = 5_000;

  /// Longer than a read of the whole map.
  private static final long REFUSED_MICROS = 10_000_000;

  /// As the cluster began: votes of groups that have never changed their members are counted by it.
  private final Layout first;

  private Layout present;
  private int directoryGeneration;

  /// The key space of the directory.
  private final ShardMap directory;

  private final Proximity proximity;
  private final LeaderlessRoutes leaderless = new LeaderlessRoutes();

  /// The replicas of each shard that was asked for, the nearest first.
  private final Map<ShardId, List<NodeId>> byDistance = new TreeMap<>();

  /// The highest ballot heard of for each shard; its owner leads, if anyone does.
  private final Map<ShardId, Ballot> ballots = new TreeMap<>();

  /// The ballot of each shard that is known to have a fast path or not, and its electorate.
  private final Map<ShardId, Electors> electors = new TreeMap<>();

  private record Electors(Ballot ballot, Electorate electorate) {}

  /// Nodes that did not answer in time, and until when they come last.
  private final Map<NodeId, Long> slowUntilMicros = new TreeMap<>();

  /// Nodes that do not even answer probes, and until when they come after the slow ones.
  private final Map<NodeId, Long> silentUntilMicros = new TreeMap<>();

  /// Servers whose process has ended, and that have not been heard since.
  private final Set<NodeId> down = new TreeSet<>();

  /// Nodes that refused a read of the directory, and until when they come last for its reads.
  private final Map<NodeId, Long> refusedUntilMicros = new TreeMap<>();

  /// @param distances round trips in microseconds, as far as they are known before the first
  ///   message; a node without one is asked last until it was measured
  public Router(Layout layout, Map<NodeId, Long> distances) {
    this.first = layout;
    this.present = layout;
    this.directory = new ShardMap(1, List.of(layout.directoryShard()));
    this.proximity = new Proximity(distances);
  }

  /// An answer from a node took so long, in microseconds. How far other coordinators are matters to
  /// nobody.
  void measured(NodeId node, long roundTripMicros) {
    up(node);
    if (node.isServer() && proximity.measured(node, roundTripMicros)) {
      byDistance.clear();
    }
  }

  LeaderlessRoutes leaderless() {
    return leaderless;
  }

  public ShardMap map() {
    return present.map();
  }

  /// Where the keys lie that a client speaks of.
  ShardMap map(NodeId client) {
    return client.equals(NodeId.DIRECTORY_CLIENT) ? directory : map();
  }

  /// Takes a later map for the present one.
  public void learn(ShardMap newer, List<NodeId> directoryMembers) {
    present = present.and(newer, directoryMembers);
    byDistance.clear();
  }

  /// Forgets all migrations if the directory was rebuilt since the last call, since they may be
  /// lost (rule N9). The caller then supplies the directory's map.
  ///
  /// @param configuration the number of the directory's configuration
  void forgetIfRebuilt(int configuration) {
    int generation = Configuration.rebuilds(configuration);
    if (generation > directoryGeneration) {
      directoryGeneration = generation;
      present = first;
    }
  }

  /// Forgets a leader from before a rebuild. A sole survivor redirects no read, so each read would
  /// first wait for the lost server (rule N23).
  void forgetLostLeader(ShardId shard, int configuration) {
    int known = ballot(shard).configuration();
    if (Configuration.rebuilds(known) < Configuration.rebuilds(configuration)) {
      ballots.remove(shard);
    }
  }

  /// A replica tells of migrations. A map from before a rebuild of the directory may have some that
  /// are lost, and no later map would correct them (rule N23).
  void learn(ShardMap told) {
    long step = Configuration.REBUILD_COUNTER_STEP;
    if (told.epoch() / step >= map().epoch() / step) {
      learn(told, present.directory());
    }
  }

  /// Whether every earlier map had the same owners. A rebuilt directory may have lost all its
  /// migrations (rule N11).
  static boolean hasNeverCeded(ShardMap map) {
    return map.migrations().count() == 0 && map.epoch() < Configuration.REBUILD_COUNTER_STEP;
  }

  /// What a vote must say of its participants to count for these (rule H8).
  Participants division(List<ShardId> participants) {
    return first.division(participants);
  }

  /// How many members a shard has in a ballot (rule N5).
  ///
  /// @param told what a replica says of it; 0 for as many as the cluster began with
  int members(ShardId shard, int told) {
    return told > 0 ? told : first.replicas(shard).size();
  }

  /// A node says that it has no replica of a shard: it does not lead it, whoever said so.
  void gone(ShardId shard, NodeId node) {
    if (ballot(shard).leader().equals(node)) {
      ballots.remove(shard);
    }
  }

  /// A node has answered for the directory. Only the directory could tell that it has moved there.
  void foundDirectory(NodeId node) {
    if (!present.directory().contains(node)) {
      ballots.remove(ShardId.DIRECTORY);
      learn(map(), Stream.concat(Stream.of(node), present.directory().stream()).toList());
    }
  }

  /// All servers that have answered this node, whatever they hold.
  Set<NodeId> reached() {
    return proximity.roundTrips().keySet();
  }

  /// Everybody who holds a shard.
  SortedSet<NodeId> servers() {
    SortedSet<NodeId> servers = new TreeSet<>();
    present.shards().forEach(shard -> servers.addAll(shard.replicas()));
    return servers;
  }

  /// The replicas of a shard; the directory's too.
  public List<NodeId> replicas(ShardId shard) {
    return present.replicas(shard);
  }

  /// Who probably leads: the owner of the highest ballot heard of, or the first replica.
  public NodeId leader(ShardId shard) {
    return leaderIn(shard, ballot(shard));
  }

  /// Who is taken for the leader while a ballot is the highest heard of.
  NodeId leaderIn(ShardId shard, Ballot ballot) {
    return Optional.of(ballot.leader())
        // Members may be newer than the map.
        .filter(NodeId::isServer)
        .or(() -> replicas(shard).stream().findFirst())
        // The shard has just been dissolved: any server will say that it has no replica.
        .orElse(present.directory().getFirst());
  }

  /// The highest ballot heard of.
  Ballot ballot(ShardId shard) {
    return ballots.getOrDefault(shard, Ballot.ZERO);
  }

  /// A replica has spoken of a ballot.
  ///
  /// @return whether it is the highest yet
  public boolean heard(ShardId shard, Ballot ballot) {
    if (ballot.isAbove(ballot(shard))) {
      ballots.put(shard, ballot);
      return true;
    }
    return false;
  }

  /// A replica has spoken of the electorate of a ballot. One of an earlier release names an empty
  /// electorate if its damaged log lacks the barrier, so others may correct that (rule M2).
  void heard(ShardId shard, Ballot ballot, Electorate electorate) {
    heard(shard, ballot);
    Electors known = electors.get(shard);
    if (known == null
        || ballot.isAbove(known.ballot())
        || (ballot.equals(known.ballot()) && known.electorate().isEmpty())) {
      electors.put(shard, new Electors(ballot, electorate));
    }
  }

  /// The electorate of the ballot that a shard is in, as far as is known; a guess like everything
  /// here: whoever is no member says so, and whoever votes says in which ballot.
  public Electorate electorate(ShardId shard) {
    Electors known = electors.get(shard);
    return known != null && known.ballot().equals(ballots.get(shard))
        ? known.electorate()
        : Electorate.EMPTY;
  }

  /// Whether a transaction of this shard alone is worth its electorate's votes: only where the
  /// leader is far, and there are too few replicas near by that could report in no time what the
  /// leader has sent them.
  boolean isFarFrom(ShardId shard) {
    return isFar(leader(shard))
        && replicas(shard).stream().filter(node -> !isFar(node)).count()
            < replicas(shard).size() / 2;
  }

  /// How long a message takes to a node.
  long wayMicros(NodeId node) {
    return proximity.roundTrip(node).orElse(0) / 2;
  }

  /// The replicas of a shard, the nearest first, then those that were slow lately, and last those
  /// that are down.
  public List<NodeId> nearest(ShardId shard, long nowMicros) {
    List<NodeId> near = byDistance.computeIfAbsent(shard, this::byDistance);
    boolean hasRefusals = shard.equals(ShardId.DIRECTORY) && !refusedUntilMicros.isEmpty();
    if (slowUntilMicros.isEmpty() && silentUntilMicros.isEmpty() && !hasRefusals && !isAnyDown()) {
      return near;
    }
    List<NodeId> order = new ArrayList<>(near);
    order.sort(Comparator.comparing(node -> slowUntilMicros.getOrDefault(node, 0L) > nowMicros));
    order.sort(Comparator.comparing(node -> silentUntilMicros.getOrDefault(node, 0L) > nowMicros));
    if (hasRefusals) {
      refusedUntilMicros.values().removeIf(until -> until <= nowMicros);
      order.sort(Comparator.comparing(refusedUntilMicros::containsKey));
    }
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
  boolean isFar(NodeId node) {
    return wayMicros(node) > NEAR_MICROS;
  }

  /// The replicas of a shard, the nearest first.
  List<NodeId> byDistance(ShardId shard) {
    List<NodeId> order = new ArrayList<>(replicas(shard));
    order.sort(Comparator.comparingLong(node -> proximity.roundTrip(node).orElse(Long.MAX_VALUE)));
    return List.copyOf(order);
  }

  /// A server's process has ended (rule C19).
  ///
  /// @return whether that is news
  boolean down(NodeId server) {
    return down.add(server);
  }

  /// Something has arrived from a node.
  void up(NodeId node) {
    down.remove(node);
  }

  boolean isDown(NodeId node) {
    return down.contains(node);
  }

  boolean isAnyDown() {
    return !down.isEmpty();
  }

  /// A node did not answer in time.
  void slow(NodeId node, long untilMicros) {
    slowUntilMicros.put(node, untilMicros);
  }

  /// A node does not answer probes. As a witness it makes every leader look slow, so it must come
  /// after them (rule S17).
  void silent(NodeId node, long untilMicros) {
    silentUntilMicros.put(node, untilMicros);
  }

  /// A node may have left the directory. Only the map tells, and it takes several requests to read.
  /// If each began with that node, they could together exceed their timeout (rule C10).
  void refusedDirectory(NodeId node, long nowMicros) {
    refusedUntilMicros.put(node, nowMicros + REFUSED_MICROS);
  }

  void answered(NodeId node) {
    slowUntilMicros.remove(node);
    silentUntilMicros.remove(node);
  }
}
