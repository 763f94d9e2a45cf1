package meridian.directory;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.txn.Entry;

/// Stores the cluster map in the directory: a JSON row for each node and shard that differs from
/// the cluster file, one row for the shard boundaries, and one for each policy and setting. Later
/// releases may add fields, but existing ones keep their meaning.
///
/// A large map has its shards and boundaries in [MapPages] instead. The first change after that
/// feature is enabled converts the rows, permanently.
public final class MapRows implements PolledDirectoryValue.Rows<ClusterMap> {
  /// The key of the map's change counter.
  public static final Key CHANGES = Key.tuple("map");

  private static final String NODE = "node";
  private static final String SHARD = "shard";
  private static final String POLICY = "policy";
  private static final String SETTING = "setting";
  private static final Key CUTS = MapPages.HEAD;
  private static final Key AUTOMATION = Key.tuple("automation");

  private final Supplier<ClusterMap> first;
  private final BooleanSupplier usesPages;
  private final MapPages pages = new MapPages();

  /// @param first the initial map, from the cluster file
  /// @param usesPages whether the cluster has enabled pages
  public MapRows(Supplier<ClusterMap> first, BooleanSupplier usesPages) {
    this.usesPages = usesPages;
    this.first = first;
  }

  @Override
  public ClusterMap read(ReadTransaction tx, long changes) {
    // Prefetch in one round trip, since the directory may be distant.
    tx.readAhead(
        Stream.concat(
                Stream.of(NODE, SHARD, POLICY, SETTING).map(Key::tuple),
                Stream.of(CUTS, AUTOMATION))
            .map(prefix -> new Wanted(KeyRange.prefix(prefix), 0, false))
            .toList());
    ClusterMap begun = first.get();
    ClusterMap map =
        new ClusterMap(
                changes,
                begun.nodes(),
                begun.shards(),
                settings(tx, begun.automation()),
                ShardBoundaries.FIRST)
            .withStored(rows(tx, NODE).stream().map(row -> node(row.value())).toList());
    Optional<Value> cuts = tx.get(CUTS);
    if (cuts.filter(MapPages::isPaged).isPresent()) {
      return pages.read(map, cuts.get(), tx::getAll);
    }
    Map<ShardId, Configuration> configurations = new TreeMap<>();
    for (Entry row : rows(tx, SHARD)) {
      JsonObject json = new JsonObject(row.value().toUtf8());
      configurations.put(new ShardId(json.getInteger("id")), configuration(json));
    }
    return cuts.map(row -> MapJson.withCuts(map, new JsonObject(row.toUtf8())))
        .orElse(map)
        .withConfigurations(configurations);
  }

  private static OperatorSettings settings(ReadTransaction tx, Automation initial) {
    SortedMap<Key, Policy> policies = new TreeMap<>();
    for (Entry row : rows(tx, POLICY)) {
      Policy policy = MapJson.policy(new JsonObject(row.value().toUtf8()));
      policies.put(policy.prefix(), policy);
    }
    SortedMap<String, String> settings = new TreeMap<>();
    for (Entry row : rows(tx, SETTING)) {
      settings.put((String) row.key().toTuple().get(1), row.value().toUtf8());
    }
    Automation automation =
        tx.get(AUTOMATION).map(row -> automation(new JsonObject(row.toUtf8()))).orElse(initial);
    return new OperatorSettings(automation, policies, settings);
  }

  private static List<Entry> rows(ReadTransaction tx, String family) {
    return tx.scan(KeyRange.prefix(Key.tuple(family))).stream().toList();
  }

  @Override
  public void write(Transaction tx, ClusterMap before, ClusterMap after) {
    if (!after.automation().equals(before.automation())) {
      tx.put(AUTOMATION, Value.utf8(encode(after.automation()).encode()));
    }
    writeShards(tx, before, after);
    write(tx, before.nodes(), after.nodes(), id -> Key.tuple(NODE, id.number()), MapRows::encode);

    write(
        tx,
        before.wishes().policies(),
        after.wishes().policies(),
        prefix -> Key.tuple(POLICY, MapJson.hex(prefix)),
        policy -> Value.utf8(MapJson.encode(policy).encode()));
    write(
        tx,
        before.wishes().settings(),
        after.wishes().settings(),
        name -> Key.tuple(SETTING, name),
        Value::utf8);
  }

  private void writeShards(Transaction tx, ClusterMap before, ClusterMap after) {
    // The rows may have pages before this node has heard of the feature.
    Optional<Value> head = tx.get(CUTS).filter(MapPages::isPaged);
    if (head.isPresent() || usesPages.getAsBoolean()) {
      rows(tx, SHARD).forEach(row -> tx.delete(row.key()));
      pages.changedRows(head, after).forEach(tx::put);
      return;
    }
    if (!after.cuts().equals(before.cuts()) || after.shards().size() != before.shards().size()) {
      tx.put(CUTS, Value.utf8(MapJson.cuts(after).encode()));
    }
    write(
        tx,
        before.shards(),
        after.shards(),
        id -> Key.tuple(SHARD, (long) id.number()),
        MapRows::encode);
  }

  private static <K, V> void write(
      Transaction tx,
      Map<K, V> before,
      Map<K, V> after,
      Function<K, Key> key,
      Function<V, Value> row) {
    before.keySet().stream().filter(name -> !after.containsKey(name)).map(key).forEach(tx::delete);
    after.forEach(
        (name, value) -> {
          if (!value.equals(before.get(name))) {
            tx.put(key.apply(name), row.apply(value));
          }
        });
  }

  /// Encodes the automation settings as JSON.
  public static JsonObject encode(Automation automation) {
    return new JsonObject()
        .put("replaceAfterMillis", automation.replaceAfter().toMillis())
        .put("balances", automation.balances())
        .put("splitBytes", automation.splitBytes())
        .put("splitLoad", automation.splitLoad())
        .put("mergeAfterMillis", automation.mergeAfter().toMillis());
  }

  /// Reads what `encode` wrote.
  public static Automation automation(JsonObject json) {
    return new Automation(
        Duration.ofMillis(json.getLong("replaceAfterMillis")),
        json.getBoolean("balances"),
        json.getLong("splitBytes", 0L),
        json.getLong("splitLoad", 0L),
        Duration.ofMillis(json.getLong("mergeAfterMillis", 0L)));
  }

  private static Value encode(ClusterMap.Node node) {
    return Value.utf8(
        MapJson.putRelations(new JsonObject(), node)
            .put("id", node.id().number())
            .put("region", node.region().name())
            .put("host", node.address().host())
            .put("port", node.address().port())
            .put("disk", node.disk())
            .put("state", node.state().name().toLowerCase(Locale.ROOT))
            .encode());
  }

  private static ClusterMap.Node node(Value row) {
    JsonObject json = new JsonObject(row.toUtf8());
    NodeId id = new NodeId(json.getLong("id"));
    return new ClusterMap.Node(
        id,
        new RegionId(json.getString("region")),
        new HostPort(json.getString("host"), json.getInteger("port")),
        json.getLong("disk"),
        ClusterMap.State.valueOf(json.getString("state").toUpperCase(Locale.ROOT)),
        MapJson.replaces(json),
        MapJson.server(json, id));
  }

  private static Value encode(ClusterMap.Shard shard) {
    return Value.utf8(
        new JsonObject()
            .put("id", shard.shard().id().number())
            .put("configuration", shard.configuration())
            .put("members", new JsonArray(shard.members().stream().map(NodeId::number).toList()))
            .encode());
  }

  private static Configuration configuration(JsonObject json) {
    List<NodeId> members =
        json.getJsonArray("members").stream()
            .map(number -> new NodeId(((Number) number).longValue()))
            .toList();
    return new Configuration(json.getInteger("configuration"), members, List.of());
  }
}
