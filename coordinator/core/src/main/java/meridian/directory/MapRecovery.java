package meridian.directory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.ClockBound;
import meridian.node.ClockRule;

/// Recovers the cluster map after the directory is rebuilt from a lagging replica. Such a directory
/// has lost changes that other nodes have seen and acted on. Without recovery, nodes would ignore
/// its map as older than their own, or it would assign server and shard numbers that are already in
/// use (rule N9).
///
/// Each rebuild begins a new *generation*:
///
/// 1. The transaction that records the rebuild raises all change counters above any earlier value.
/// 2. Each node merges its map from earlier generations into the directory.
/// 3. No split or merge is planned until every server has done so, and the leader of every shard
///    has confirmed its keys. An earlier plan could reuse a shard number.
/// 4. If a replica or an undecided transaction names a shard that no map or log has, the directory
///    records that shard as the target of a withdrawn split. Servers then erase its replicas, and
///    its number is not used again.
public final class MapRecovery {
  private static final long COUNTER_STEP = Configuration.REBUILD_COUNTER_STEP;

  /// The keys of the change counters that nodes poll.
  private static final List<Key> COUNTERS =
      List.of(MapRows.CHANGES, Key.tuple("users"), Key.tuple("procedures"));

  /// An internal setting: the names of the servers and shards that have yet to report to the
  /// rebuilt directory.
  private static final String AWAITED = "rebuild.awaited";

  /// An upper bound on the servers that can join while a directory replica lags.
  private static final int LOST_JOINS_MAX = 100;

  /// An internal setting: a server number above those of all joins that rebuilds have lost.
  private static final String UNUSED_NUMBER = "rebuild.unused-number";

  /// An internal setting: the highest server number that was known from connection handshakes but
  /// missing from the map.
  private static final String USED_NUMBER = "rebuild.used-number";

  private MapRecovery() {}

  /// Returns the generation, or rebuild count, encoded in a configuration number.
  public static int generation(int configuration) {
    return Configuration.rebuilds(configuration);
  }

  /// The generation of the directory that a map was read from.
  public static int generation(ClusterMap map) {
    return generation(map.shard(ShardId.DIRECTORY).orElseThrow().configuration());
  }

  /// Wraps the map's storage so that recording a directory rebuild raises all change counters above
  /// any earlier value.
  public static PolledDirectoryValue.Rows<ClusterMap> raisingCounters(MapRows rows) {
    return new PolledDirectoryValue.Rows<>() {
      @Override
      public ClusterMap read(ReadTransaction tx, long changes) {
        return rows.read(tx, changes);
      }

      @Override
      public void write(Transaction tx, ClusterMap before, ClusterMap after) {
        rows.write(tx, before, after);
        int generations = generation(after) - generation(before);
        if (generations > 0) {
          COUNTERS.forEach(counter -> tx.add(counter, generations * COUNTER_STEP));
        }
      }
    };
  }

  /// Returns the map that records a directory rebuild. It awaits reports from all shards, and from
  /// all servers except the directory's lost members.
  public static ClusterMap begun(ClusterMap map, Configuration directory, Predicate<NodeId> isUp) {
    Stream<NodeId> servers =
        map.nodes().keySet().stream()
            .filter(node -> isUp.test(node) || !isLostWithDirectory(map, node, isUp));
    // Choose a server number above all that the rebuild may have lost. Start no lower than the
    // number that the previous rebuild chose, since a server may have joined with it.
    long unused = Math.max(lastNumber(map), unusedNumber(map).orElse(0L)) + LOST_JOINS_MAX;
    ClusterMap next = map.with(map.wishes().with(Map.of(UNUSED_NUMBER, String.valueOf(unused))));
    return awaitingShards(awaiting(next.with(ShardId.DIRECTORY, directory), servers));
  }

  /// Whether a node runs on a member of the directory that is down. Siblings are lost with it.
  private static boolean isLostWithDirectory(ClusterMap map, NodeId node, Predicate<NodeId> isUp) {
    NodeId server = map.serverOf(node);
    return map.directory().contains(server) && !isUp.test(server);
  }

  /// Returns the number for the next server to join. A directory rebuild may have lost the record
  /// of recently joined servers, which servers that have not reported yet may still know. Until all
  /// have reported, this method skips the numbers that may have been assigned, so that the new
  /// server is not mistaken for an earlier one.
  static long nextServerNumber(ClusterMap map) {
    long last = lastNumber(map);
    if (awaitedServers(map).isEmpty()) {
      return last + 1;
    }
    // The stored map of an unfinished rebuild may lack the unused server number, so fall back to an
    // estimate.
    return Math.max(last + 1, unusedNumber(map).orElse(last + LOST_JOINS_MAX));
  }

  /// Returns the map with the numbers in `roster`, the servers known from connection handshakes,
  /// marked as used. A rebuild may have removed some of those servers from the map. If a new server
  /// got one of their numbers, its peers would refuse it, since they know a different disk id for
  /// that number.
  public static ClusterMap withNumbersUsed(ClusterMap map, Collection<NodeId> roster) {
    long highest = roster.stream().map(map::serverOf).mapToLong(NodeId::number).max().orElse(0);
    return highest > lastNumber(map)
        ? map.with(map.wishes().with(Map.of(USED_NUMBER, String.valueOf(highest))))
        : map;
  }

  /// Returns the highest server number in use. Includes shard members whose join no surviving map
  /// records.
  private static long lastNumber(ClusterMap map) {
    long used = Long.parseLong(map.wishes().settings().getOrDefault(USED_NUMBER, "0"));
    long listed =
        map.nodes().values().stream()
            .mapToLong(node -> node.server().number())
            .reduce(used, Math::max);
    return map.shards().values().stream()
        .flatMap(shard -> shard.members().stream())
        .map(map::serverOf)
        .mapToLong(NodeId::number)
        .reduce(listed, Math::max);
  }

  private static Optional<Long> unusedNumber(ClusterMap map) {
    return Optional.ofNullable(map.wishes().settings().get(UNUSED_NUMBER)).map(Long::valueOf);
  }

  /// Returns the servers that have not reported since the rebuild, and may know of lost changes.
  public static List<NodeId> awaitedServers(ClusterMap map) {
    SortedSet<String> names = names(map);
    return map.nodes().values().stream()
        .filter(node -> node.state() != State.RETIRED && names.contains(node.id().toString()))
        .map(Node::id)
        .toList();
  }

  /// Returns the names of the servers that have yet to report, and of the shards whose logs may
  /// hold a lost migration.
  public static List<String> awaited(ClusterMap map) {
    SortedSet<String> names = names(map);
    return Stream.of(awaitedServers(map), map.shards().keySet(), lostTargets(map))
        .flatMap(Collection::stream)
        .map(Object::toString)
        .filter(names::contains)
        .toList();
  }

  /// Returns the lost migration targets: shards that servers have reported, but whose creation the
  /// rebuilt directory has no record of.
  private static List<ShardId> lostTargets(ClusterMap map) {
    SortedSet<String> names = names(map);
    return unusedIds(map).takeWhile(id -> names.contains(id.toString())).toList();
  }

  private static Stream<ShardId> unusedIds(ClusterMap map) {
    return Stream.iterate(map.shardMap().nextId(), id -> new ShardId(id.number() + 1));
  }

  /// Returns the map after a server has reported a shard for which it has a replica or an undecided
  /// transaction. An unknown shard is recorded as the target of a lost migration.
  public static ClusterMap withReplicaOf(ClusterMap map, ShardId shard) {
    if (map.shard(shard).isPresent() && !isAnyAwaited(map)) {
      return map;
    }
    return awaiting(map, unusedIds(map).takeWhile(id -> id.compareTo(shard) <= 0));
  }

  /// Returns the map with the first target of a lost migration dissolved, once no outstanding
  /// report could restore that migration.
  public static ClusterMap withoutLostTarget(ClusterMap map) {
    List<ShardId> lost = lostTargets(map);
    ShardMap shards = map.shardMap();
    if (lost.isEmpty()
        || awaited(map).size() > lost.size()
        || shards.migrations().plan().isPresent()) {
      return map;
    }
    // Use up the lost shard's number by planning a migration to it and cancelling that. A cancelled
    // migration records neither keys nor members, so any source shard will do.
    ShardMap.Shard any = shards.shards().getFirst();
    var plan = new Migrations.Plan(any.id(), lost.getFirst(), any.range(), any.replicas());
    ClusterMap after = map.with(shards.planning(plan).withdrawn());
    return withNames(after, awaited(after).stream());
  }

  /// Returns the map with a server marked as having reported.
  public static ClusterMap markReported(ClusterMap map, NodeId server) {
    return without(map, server.toString());
  }

  /// The map after the leader of a shard has reported its keys.
  public static ClusterMap markReported(ClusterMap map, ShardId id, KeyRange keys) {
    boolean agrees = map.shard(id).filter(known -> known.shard().range().equals(keys)).isPresent();
    return agrees ? without(map, id.toString()) : map;
  }

  private static SortedSet<String> names(ClusterMap map) {
    return new TreeSet<>(List.of(map.wishes().settings().getOrDefault(AWAITED, "").split(" ", -1)));
  }

  /// A quick test for the usual case, since servers repeat their reports for every replica.
  private static boolean isAnyAwaited(ClusterMap map) {
    return map.wishes().settings().containsKey(AWAITED);
  }

  private static ClusterMap without(ClusterMap map, String name) {
    if (!isAnyAwaited(map)) {
      return map;
    }
    List<String> awaited = new ArrayList<>(awaited(map));
    return awaited.remove(name) ? withNames(map, awaited.stream()) : map;
  }

  private static ClusterMap awaitingShards(ClusterMap map) {
    return awaiting(map, map.shardMap().all().stream().map(ShardMap.Shard::id));
  }

  private static ClusterMap awaiting(ClusterMap map, Stream<?> more) {
    return withNames(map, Stream.concat(awaited(map).stream(), more.map(Object::toString)));
  }

  private static ClusterMap withNames(ClusterMap map, Stream<String> names) {
    SortedMap<String, String> settings = new TreeMap<>(map.wishes().settings());
    settings.put(AWAITED, names.distinct().sorted().collect(Collectors.joining(" ")));
    settings.remove(AWAITED, "");
    return map.with(new OperatorSettings(map.automation(), map.wishes().policies(), settings));
  }

  /// Returns the map with a shard's new configuration. If the shard was rebuilt, also drops any
  /// request to cancel its migration. The shard may have completed the migration and lost that fact
  /// in the rebuild, so cancelling could erase a target shard that is in use (rule N11). The
  /// request is also dropped if the directory had lost its record of the shard's rebuild, and is
  /// learning of the rebuild again.
  public static ClusterMap withMembers(ClusterMap map, ShardId id, Configuration members) {
    boolean isRebuilt =
        map.shard(id)
            .filter(known -> generation(members.number()) > generation(known.configuration()))
            .isPresent();
    return (isRebuilt ? SplitPlanner.withoutCancellation(map, id) : map).with(id, members);
  }

  /// Returns the map with the migrations that a leader reports as applied. Ignores a leader from
  /// before its shard's rebuild, since the survivors may end the migration differently (rule N23).
  public static ClusterMap withReport(
      ClusterMap map, ShardId id, Configuration led, Migrations applied) {
    boolean isLost =
        map.shard(id)
            .filter(now -> generation(now.configuration()) > generation(led.number()))
            .isPresent();
    return isLost ? map : map.withAppliedMigrations(id, applied);
  }

  /// Restores the irreversible facts of a map from before a rebuild: which servers exist and which
  /// are retired, migrations, configurations, and the clock rule. Lost drains, policies and
  /// settings are not restored, since an operator may have changed them again.
  public static ClusterMap merged(ClusterMap map, ClusterMap earlier) {
    return RebuildHistory.merged(
        withClockRule(withShards(withNodes(map, earlier), earlier), earlier), earlier);
  }

  /// Merges a standalone coordinator's map from before a rebuild, except for its migrations.
  /// Recovery does not wait for standalone coordinators, so the source shard of a lost migration
  /// may have accepted writes to the keys again, which restoring the migration would discard.
  /// Instead, the target shards are marked as lost, so that they get dissolved. Transactions with
  /// such a participant cannot end until then.
  public static ClusterMap mergedFromCoordinator(ClusterMap map, ClusterMap earlier) {
    ShardId lastUsed = new ShardId(earlier.shardMap().nextId().number() - 1);
    return withReplicaOf(withClockRule(withNodes(map, earlier), earlier), lastUsed);
  }

  /// Returns a map that also awaits a report from each server that is down and was not a directory
  /// member in `earlier`. [#begun] does not await directory members that are down, since it
  /// presumes them lost. But it uses the member list of a replica that may have lagged, and so may
  /// have exempted a server that had already left the directory.
  public static ClusterMap awaitingAbsent(
      ClusterMap map, ClusterMap earlier, Predicate<NodeId> isUp) {
    // Ignore the initial directory membership, which every new server starts with: it shows no
    // departures.
    if (earlier.shard(ShardId.DIRECTORY).orElseThrow().configuration() == 0) {
      return map;
    }
    return awaiting(
        map,
        earlier.nodes().keySet().stream()
            .filter(node -> !isUp.test(node) && !isLostWithDirectory(earlier, node, isUp)));
  }

  private static ClusterMap withClockRule(ClusterMap map, ClusterMap earlier) {
    ClockRule rule = ClockRows.rule(earlier, ClockBound.NONE);
    return rule.version() > ClockRows.rule(map, ClockBound.NONE).version()
        ? ClockRows.with(map, rule)
        : map;
  }

  private static ClusterMap withNodes(ClusterMap map, ClusterMap earlier) {
    ClusterMap all = map;
    for (Node node : earlier.nodes().values()) {
      if (map.node(node.id()).isEmpty()) {
        all = awaiting(all.with(node), Stream.of(node.id()));
      } else if (node.state() == State.RETIRED
          && map.node(node.id()).orElseThrow().disk() == node.disk()) {
        // The disk ids must match, since a node number that only a coordinator remembers may have
        // been reassigned.
        all = all.with(node);
      }
    }
    return all;
  }

  private static ClusterMap withShards(ClusterMap map, ClusterMap earlier) {
    ShardMap known = earlier.shardMap();
    ClusterMap all = stage(earlier) > stage(map) ? withLater(map, known).with(earlier.cuts()) : map;
    for (Map.Entry<ShardId, Shard> each : earlier.shards().entrySet()) {
      Shard shard = each.getValue();
      all =
          withMembers(
              all,
              each.getKey(),
              new Configuration(shard.configuration(), shard.members(), List.of()));
    }
    for (ShardId id : map.shards().keySet()) {
      all = known.isDissolved(id) ? all.dissolved(id) : all;
    }
    return all;
  }

  /// Returns the map with the migrations from a shard's log that the directory has lost. Does not
  /// end the currently planned migration. The target's leader reports its completion, so that the
  /// next cannot start early (rule H1), or the source's leader reports its cancellation.
  public static ClusterMap merged(ClusterMap map, ShardMap logged) {
    long known = stage(map) + (map.cuts().migrations().plan().isPresent() ? 1 : 0);
    return logged.migrations().stage() > known ? withLater(map, logged) : map;
  }

  /// Returns the map with the migrations of `later`. Shards that `map` has dissolved stay
  /// dissolved, since they have no replica left to report.
  private static ClusterMap withLater(ClusterMap map, ShardMap later) {
    ClusterMap all = map.with(later);
    for (ShardMap.Shard shard : later.keyless()) {
      all = map.shardMap().isDissolved(shard.id()) ? all.dissolved(shard.id()) : all;
    }
    return awaitingShards(all);
  }

  private static long stage(ClusterMap map) {
    return map.cuts().migrations().stage();
  }
}
