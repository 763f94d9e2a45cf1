package meridian.config;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.directory.ClusterMap;
import meridian.directory.MapJson;
import meridian.directory.MapRows;
import meridian.directory.Policy;
import meridian.directory.ShardBoundaries;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.HostPort;

/// Converts the cluster map to and from JSON, for a node's local copy and for API responses.
public final class MapFile {
  private MapFile() {}

  public static JsonObject write(ClusterMap map) {
    JsonArray nodes = new JsonArray();
    var shardsByNode = map.shardsByNode();
    for (ClusterMap.Node node : map.nodes().values()) {
      nodes.add(
          MapJson.putRelations(new JsonObject(), node)
              .put("node", node.id().toString())
              .put("region", node.region().name())
              .put("host", node.address().host())
              .put("port", node.address().port())
              .put("disk", node.disk())
              .put("state", node.state().name().toLowerCase(Locale.ROOT))
              .put("replicas", shardsByNode.getOrDefault(node.id(), List.of()).size()));
    }
    JsonArray shards = new JsonArray();
    for (ClusterMap.Shard shard : map.shards().values()) {
      shards.add(
          new JsonObject()
              .put("shard", shard.shard().id().toString())
              .put(
                  "keys",
                  shard.shard().id().equals(ShardId.DIRECTORY)
                      ? "directory"
                      : ShardDescriptions.keys(shard.shard().range()))
              .put("configuration", shard.configuration())
              .put(
                  "members",
                  new JsonArray(shard.members().stream().map(NodeId::toString).toList())));
    }
    JsonObject json =
        new JsonObject()
            .put("changes", map.changes())
            .put("nodes", nodes)
            .put("shards", shards)
            .put("automation", MapRows.encode(map.automation()))
            .put(
                "policies",
                new JsonArray(
                    map.wishes().policies().values().stream().map(MapJson::encode).toList()))
            .put("settings", new JsonObject(new TreeMap<String, Object>(map.wishes().settings())));
    return map.cuts().equals(ShardBoundaries.FIRST) ? json : json.put("cuts", MapJson.cuts(map));
  }

  /// @param first the cluster's initial map, which supplies the shards' key ranges
  public static ClusterMap read(JsonObject json, ClusterMap first) {
    ClusterMap map = new ClusterMap(json.getLong("changes"), first.nodes(), first.shards());
    map = json.containsKey("cuts") ? MapJson.withCuts(map, json.getJsonObject("cuts")) : map;
    for (Object each : json.getJsonArray("policies", new JsonArray())) {
      Policy policy = MapJson.policy((JsonObject) each);
      map = map.with(map.wishes().with(policy.prefix(), Optional.of(policy)));
    }
    Map<String, String> settings = new TreeMap<>();
    json.getJsonObject("settings", new JsonObject())
        .forEach(setting -> settings.put(setting.getKey(), (String) setting.getValue()));
    List<ClusterMap.Node> nodes = new ArrayList<>();
    for (Object each : json.getJsonArray("nodes")) {
      JsonObject node = (JsonObject) each;
      NodeId id = node(node.getString("node"));
      nodes.add(
          new ClusterMap.Node(
              id,
              new RegionId(node.getString("region")),
              new HostPort(node.getString("host"), node.getInteger("port")),
              node.getLong("disk"),
              ClusterMap.State.valueOf(node.getString("state").toUpperCase(Locale.ROOT)),
              MapJson.replaces(node),
              MapJson.server(node, id)));
    }
    Map<ShardId, Configuration> configurations = new TreeMap<>();
    for (Object each : json.getJsonArray("shards")) {
      JsonObject shard = (JsonObject) each;
      List<NodeId> members =
          shard.getJsonArray("members").stream().map(name -> node((String) name)).toList();
      configurations.put(
          shard(shard.getString("shard")),
          new Configuration(shard.getInteger("configuration"), members, List.of()));
    }
    map =
        map.with(map.wishes().with(settings)).withStored(nodes).withConfigurations(configurations);
    return json.containsKey("automation")
        ? map.with(MapRows.automation(json.getJsonObject("automation")))
        : map;
  }

  /// @throws IllegalArgumentException unless the name has the form `n2`
  public static NodeId node(String name) {
    if (!name.matches("n\\d{1,5}")) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a node: expected a name such as n2");
    }
    return new NodeId(Long.parseLong(name.substring(1)));
  }

  /// @throws IllegalArgumentException unless the name has the form `s1`
  public static ShardId shard(String name) {
    if (!name.matches("s\\d{1,9}")) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a shard: expected a name such as s1");
    }
    return new ShardId(Integer.parseInt(name.substring(1)));
  }
}
