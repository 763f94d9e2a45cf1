package meridian.directory;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.paxos.RoundTripMatrix;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/// Stores each node's report as a JSON row in the directory. Reports are not part of the map, and
/// do not advance its change counter.
public final class ReportRows {
  private static final String REPORT = "report";

  /// The optional JSON field for free disk space.
  private static final String SPARE = "spareBytes";

  /// Shard numbers are field names here, and a default parser would retain every name that it sees.
  private static final ObjectReader READER =
      new ObjectMapper(
              JsonFactory.builder()
                  .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                  .build())
          .readerForMapOf(Object.class);

  private ReportRows() {}

  /// @throws meridian.client.MeridianException if the directory cannot be reached
  public static void write(Database directory, NodeId by, ClusterMeasurements reports) {
    JsonObject shards = new JsonObject();
    reports
        .shards()
        .forEach((id, report) -> shards.put(String.valueOf(id.number()), encode(report)));
    JsonObject row =
        JsonObject.of("shards", shards, "roundTripMicros", encode(reports.distances().from(by)));
    Optional.ofNullable(reports.spareBytes().get(by)).ifPresent(bytes -> row.put(SPARE, bytes));
    ServerStatusRows.replace(directory, Key.tuple(REPORT, by.number()), Value.utf8(row.encode()));
  }

  /// Returns the combined reports of the nodes that are up.
  ///
  /// @throws meridian.client.MeridianException if the directory cannot be reached
  public static ClusterMeasurements read(Database directory, Predicate<NodeId> isUp) {
    List<ClusterMeasurements> all = new ArrayList<>();
    for (var row :
        directory.read(
            ReadOptions.NEAREST,
            tx -> tx.scan(KeyRange.prefix(Key.tuple(REPORT))).stream().toList())) {
      NodeId by = new NodeId((Long) row.key().toTuple().get(1));
      if (isUp.test(by)) {
        all.add(decode(by, parse(row.value())));
      }
    }
    return ClusterMeasurements.merged(all);
  }

  private static JsonObject parse(Value row) {
    try {
      return new JsonObject(READER.<Map<String, Object>>readValue(row.toUtf8()));
    } catch (JacksonException malformed) {
      throw new DecodeException("a node's report is not valid JSON", malformed);
    }
  }

  private static ClusterMeasurements decode(NodeId by, JsonObject row) {
    SortedMap<ShardId, ClusterMeasurements.Shard> shards = new TreeMap<>();
    row.getJsonObject("shards")
        .forEach(
            each ->
                shards.put(
                    new ShardId(Integer.parseInt(each.getKey())),
                    shard(by, (JsonObject) each.getValue())));
    SortedMap<NodeId, Long> spare = new TreeMap<>();
    Optional.ofNullable(row.getLong(SPARE)).ifPresent(bytes -> spare.put(by, bytes));
    return new ClusterMeasurements(
        shards,
        RoundTripMatrix.UNKNOWN.with(by, byNode(row.getJsonObject("roundTripMicros"))),
        spare);
  }

  private static JsonObject encode(ClusterMeasurements.Shard report) {
    JsonObject json =
        JsonObject.of(
            "round",
            report.ballot().round(),
            "start",
            MapJson.hex(report.keys().start()),
            "bytes",
            encode(report.bytes()),
            "uncountedBytes",
            report.uncountedBytes(),
            "load",
            encode(report.load()),
            "copies",
            encode(report.copies()));
    return MapJson.put(json, "end", report.keys().end());
  }

  private static ClusterMeasurements.Shard shard(NodeId by, JsonObject json) {
    return new ClusterMeasurements.Shard(
        new Ballot(json.getLong("round"), by),
        new KeyRange(MapJson.key(json.getString("start")), MapJson.key(json, "end")),
        amount(json.getJsonObject("bytes")),
        json.getLong("uncountedBytes"),
        amount(json.getJsonObject("load")),
        byNode(json.getJsonObject("copies")));
  }

  private static JsonObject encode(ClusterMeasurements.Amount amount) {
    return MapJson.put(JsonObject.of("total", amount.total()), "middle", amount.middle());
  }

  private static ClusterMeasurements.Amount amount(JsonObject json) {
    return new ClusterMeasurements.Amount(json.getLong("total"), MapJson.key(json, "middle"));
  }

  private static JsonObject encode(SortedMap<NodeId, Long> byNode) {
    JsonObject json = new JsonObject();
    byNode.forEach((node, number) -> json.put(String.valueOf(node.number()), number));
    return json;
  }

  private static SortedMap<NodeId, Long> byNode(JsonObject json) {
    SortedMap<NodeId, Long> byNode = new TreeMap<>();
    json.fieldNames()
        .forEach(node -> byNode.put(new NodeId(Long.parseLong(node)), json.getLong(node)));
    return byNode;
  }
}
