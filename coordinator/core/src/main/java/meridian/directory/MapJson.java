package meridian.directory;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.Optional;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardMap;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// The JSON encoding of the cluster map's parts, shared by the directory's rows and a node's map
/// file. Keys are hexadecimal.
public final class MapJson {
  private MapJson() {}

  public static String hex(Key key) {
    return HexFormat.of().formatHex(key.unsafeBytes());
  }

  /// @throws IllegalArgumentException if `hex` is not hexadecimal
  public static Key key(String hex) {
    return Key.wrap(HexFormat.of().parseHex(hex));
  }

  static JsonObject put(JsonObject json, String field, Optional<Key> key) {
    key.ifPresent(one -> json.put(field, hex(one)));
    return json;
  }

  static Optional<Key> key(JsonObject json, String field) {
    return Optional.ofNullable(json.getString(field)).map(MapJson::key);
  }

  /// Adds to a node's JSON the server that it replaces and, for a sibling, the server that hosts
  /// it.
  public static JsonObject putRelations(JsonObject json, ClusterMap.Node node) {
    if (node.isSibling()) {
      json.put("server", node.server().number());
    }
    return node.replaces().isServer() ? json.put("replaces", node.replaces().number()) : json;
  }

  public static NodeId server(JsonObject node, NodeId id) {
    return new NodeId(node.getLong("server", id.number()));
  }

  public static NodeId replaces(JsonObject node) {
    return new NodeId(node.getLong("replaces", 0L));
  }

  public static JsonObject encode(Policy policy) {
    JsonObject json =
        JsonObject.of(
            "prefix",
            hex(policy.prefix()),
            "regions",
            new JsonArray(policy.regions().stream().map(RegionId::name).toList()),
            "replicas",
            policy.replicas(),
            "survivesRegion",
            policy.survivesRegion());
    policy.leaderRegion().ifPresent(region -> json.put("leaderRegion", region.name()));
    return policy.isLeaderless() ? json.put("leaderless", true) : json;
  }

  public static Policy policy(JsonObject json) {
    return new Policy(
        key(json.getString("prefix")),
        json.getJsonArray("regions").stream().map(name -> new RegionId((String) name)).toList(),
        json.getInteger("replicas"),
        json.getBoolean("survivesRegion"),
        json.getBoolean("leaderless", false),
        Optional.ofNullable(json.getString("leaderRegion")).map(RegionId::new));
  }

  /// Encodes the shards and their key ranges as a `ShardMap` of `model.proto`, together with the
  /// map's [ShardBoundaries].
  public static JsonObject cuts(ClusterMap map) {
    WireWriter shards = new WireWriter();
    ModelCodec.shardMap(shards, map.shardMap());
    JsonArray automatic = new JsonArray(map.cuts().automatic().stream().map(MapJson::hex).toList());
    return put(
        JsonObject.of("shards", shards.toByteArray(), "automatic", automatic),
        "merging",
        map.cuts().merging());
  }

  /// Returns `map` with the shards and boundaries that [#cuts] encoded.
  public static ClusterMap withCuts(ClusterMap map, JsonObject json) {
    try {
      ShardMap shards = WireReader.readAll(json.getBinary("shards"), ModelCodec::shardMap);
      var automatic =
          new TreeSet<>(
              json.getJsonArray("automatic").stream().map(hex -> key((String) hex)).toList());
      return map.with(shards)
          .with(new ShardBoundaries(shards.migrations(), automatic, key(json, "merging")));
    } catch (BadMessage unreadable) {
      throw new IllegalArgumentException("the shards of the map cannot be read", unreadable);
    }
  }
}
