package meridian.directory;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;

/// Builds cluster maps for tests.
final class Maps {
  static final ShardId S0 = ShardId.DIRECTORY;
  static final ShardId S1 = new ShardId(1);
  static final ShardId S2 = new ShardId(2);

  private Maps() {}

  /// Returns a map with one region per server. The directory, s1 (keys below `m`) and s2 are on n1,
  /// n2 and n3.
  static ClusterMap ofServers(int count) {
    SortedMap<NodeId, Node> nodes = new TreeMap<>();
    for (int i = 1; i <= count; i++) {
      nodes.put(n(i), new Node(n(i), new RegionId("r" + i), new HostPort("h" + i, 1), i, State.IN));
    }
    SortedMap<ShardId, Shard> shards = new TreeMap<>();
    shards.put(S0, shard(S0, KeyRange.ALL));
    shards.put(S1, shard(S1, KeyRange.of(Key.EMPTY, Key.utf8("m"))));
    shards.put(S2, shard(S2, KeyRange.from(Key.utf8("m"))));
    return new ClusterMap(1, nodes, shards);
  }

  private static Shard shard(ShardId id, KeyRange keys) {
    return new Shard(new ShardMap.Shard(id, keys, 1, nodes(1, 2, 3)), 0);
  }

  static NodeId n(int number) {
    return new NodeId(number);
  }

  static List<NodeId> nodes(int... numbers) {
    return Arrays.stream(numbers).mapToObj(Maps::n).toList();
  }

  static Configuration configuration(int number, int... members) {
    return new Configuration(number, nodes(members), List.of());
  }

  static ClusterMap in(State state, int node, ClusterMap map) {
    return map.with(map.node(n(node)).orElseThrow().in(state));
  }

  /// Returns a map whose shards are all on n1, n2 and n3, with split keys of the given length.
  static ClusterMap ofShards(int servers, int count, int keyBytes) {
    ClusterMap small = ofServers(servers);
    SortedMap<ShardId, Shard> shards = new TreeMap<>(small.shards().headMap(S1));
    var boundaries = new TreeSet<Key>();
    Key start = Key.EMPTY;
    for (int i = 1; i <= count; i++) {
      Key end = Key.utf8("k".repeat(keyBytes - 6) + (100_000 + i));
      shards.put(
          new ShardId(i),
          shard(new ShardId(i), i == count ? KeyRange.from(start) : KeyRange.of(start, end)));
      boundaries.add(start);
      start = end;
    }
    return new ClusterMap(1, small.nodes(), shards)
        .with(new ShardBoundaries(Migrations.NONE, boundaries, Optional.empty()));
  }
}
