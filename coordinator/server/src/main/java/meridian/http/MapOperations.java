package meridian.http;

import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.config.Contents;
import meridian.config.LiveClocks;
import meridian.config.LiveSettings;
import meridian.config.MapFile;
import meridian.control.Admin;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.directory.Events;
import meridian.directory.MapJson;
import meridian.directory.MapRows;
import meridian.directory.Planner;
import meridian.directory.Policy;
import meridian.directory.Refused;
import meridian.directory.Reports;
import meridian.directory.Watched;
import meridian.host.HostedNode;
import meridian.host.MapKeeper;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.storage.Feature;

/// What an operator can ask of a cluster's map over HTTP. `GET /map` shows it. `POST /map/plan`
/// tells how groups are to change for something that he wants, and why that cannot be; `POST
/// /map/members` has a group change, and is to be repeated until the map shows it; `POST
/// /map/state` says what is to become of a node. The other paths are for the commands of their
/// names. These wait for the directory, and so are not for an event loop.
public final class MapOperations {
  public static final String MAP = "/map";
  public static final String PLAN = "/map/plan";
  public static final String MEMBERS = "/map/members";
  public static final String STATE = "/map/state";
  public static final String AUTOMATION = "/map/automation";
  public static final String EVENTS = "/map/events";
  public static final String SPLIT = "/map/split";
  public static final String CANCEL_SPLIT = "/map/cancel-split";
  public static final String MERGE = "/map/merge";
  public static final String POLICY = "/map/policy";
  public static final String SETTINGS = "/map/settings";
  public static final String REBUILD = "/map/rebuild";

  /// With this, an operation only tells what it would do.
  public static final String DRY = "dry";

  /// With this, the dry run of a rebuild is the first step of the command itself.
  public static final String FORCED = "forced";

  /// Said in place of a plan.
  public static final String NOTHING = "there is nothing to do";

  private static final int EVENTS_MAX = 100;

  private final HostedNode node;

  MapOperations(HostedNode node) {
    this.node = node;
  }

  /// @return what is to be told
  /// @throws Refused if it cannot be
  /// @throws IllegalArgumentException if it cannot be understood
  String answer(String path, MultiMap asked) throws Refused {
    return switch (path) {
      case MAP -> show();
      case PLAN -> plan(asked).encode();
      case MEMBERS -> members(asked);
      case STATE -> state(asked);
      case AUTOMATION -> automation(asked);
      case EVENTS -> events().encode();
      case SPLIT ->
          cut(
              asked,
              map ->
                  node.map()
                      .splitPlanner(map)
                      .split(MapFile.shard(text(asked, "shard")), MapJson.key(text(asked, "at"))));
      case MERGE ->
          cut(
              asked,
              map ->
                  node.map()
                      .splitPlanner(map)
                      .merge(
                          MapFile.shard(text(asked, "shard")),
                          MapFile.shard(text(asked, "other"))));
      case CANCEL_SPLIT -> announced(node.map().admin().cancelSplit(asked.contains(DRY)));
      case POLICY -> policy(asked);
      case SETTINGS -> settings(asked);
      case REBUILD -> rebuild(asked);
      default -> throw new IllegalArgumentException("there is no " + path);
    };
  }

  private String show() {
    ClusterMap map = node.map().map();
    Reports reports = node.map().reports();
    Planner planner = new Planner(map, node.map()::isUp);
    JsonObject json =
        MapFile.write(map)
            .put("cessions", map.cuts().migrations().count())
            .put("withdrawals", new JsonArray(map.cuts().withdrawals()))
            .put("isMerging", map.cuts().merging().isPresent());
    for (JsonObject one : MapFile.rows(json, "nodes")) {
      one.put("up", node.map().isUp(MapFile.node(one.getString("node"))));
    }
    for (JsonObject one : MapFile.rows(json, "shards")) {
      ClusterMap.Shard shard = map.shard(MapFile.shard(one.getString("shard"))).orElseThrow();
      reports.of(shard.shard()).ifPresent(report -> describe(report, one));
      one.put(
          "isLed",
          reports
              .of(shard.shard())
              .filter(report -> report.ballot().configuration() >= shard.configuration())
              .isPresent());
      planner.unmet(shard).ifPresent(what -> one.put("unmet", "its policy " + what));
      map.cuts()
          .migrations()
          .plan()
          .filter(plan -> plan.from().equals(shard.shard().id()))
          .ifPresent(plan -> one.put("cession", Contents.migration(plan)));
    }
    return json.put(
            "unmetPolicies",
            new JsonArray(
                map.wishes().policies().values().stream()
                    .filter(policy -> !planner.isMet(policy))
                    .map(policy -> MapJson.hex(policy.prefix()))
                    .toList()))
        .encodePrettily();
  }

  private static void describe(Reports.Shard report, JsonObject shard) {
    JsonObject copies = new JsonObject();
    report.copies().forEach((copy, slots) -> copies.put(copy.toString(), slots));
    shard
        .put("leader", report.ballot().leader().toString())
        .put("bytes", report.bytes().total())
        .put("load", report.load().total())
        .put("copies", copies);
  }

  /// Tries a change on the map that is known here first, so that a mistake changes nothing: not
  /// even which releases can run the cluster.
  private ClusterMap change(MultiMap asked, Watched.Change<ClusterMap, Refused> change)
      throws Refused {
    if (asked.contains(DRY) || !node.server().features().isInUse(Feature.MIGRATIONS)) {
      ClusterMap known = node.map().map();
      ClusterMap tried = change.apply(known);
      if (asked.contains(DRY) || tried.equals(known)) {
        return tried;
      }
    }
    node.map().use(Feature.MIGRATIONS);
    return node.map().cut("an operator wants it", change);
  }

  private String cut(MultiMap asked, Watched.Change<ClusterMap, Refused> change) throws Refused {
    return announced(change(asked, change));
  }

  /// Tells which migration is planned, and how many there will have been once it is made.
  private static String announced(ClusterMap map) {
    Migrations migrations = map.cuts().migrations();
    return JsonObject.of(
            "planned",
            migrations.plan().map(Contents::migration).orElse(NOTHING),
            "cessions",
            migrations.count() + (migrations.plan().isPresent() ? 1 : 0))
        .encode();
  }

  private String policy(MultiMap asked) throws Refused {
    Key prefix = MapJson.key(text(asked, "prefix"));
    Optional<Policy> wanted =
        asked.contains("remove")
            ? Optional.empty()
            : Optional.of(
                new Policy(
                    prefix,
                    asked.getAll("region").stream().map(RegionId::new).toList(),
                    Integer.parseInt(text(asked, "replicas")),
                    Boolean.parseBoolean(text(asked, "survivesRegion"))));
    if (wanted.isPresent()) {
      node.map().planner().check(wanted.get());
    }
    change(asked, map -> map.with(map.wishes().with(prefix, wanted)));
    if (!asked.contains(DRY)) {
      node.map()
          .note(
              "an operator has %s the policy for %s"
                  .formatted(
                      wanted.isPresent() ? "set" : "removed",
                      prefix.size() == 0 ? "all keys" : prefix));
    }
    return "told";
  }

  /// Changes the settings that are given as `set=NAME=VALUE`, and tells all.
  private String settings(MultiMap asked) throws Refused {
    SortedMap<String, String> wanted = new TreeMap<>();
    for (String setting : asked.getAll("set")) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new Refused("'" + setting + "' has no value: want NAME=VALUE");
      }
      LiveSettings.check(parts[0], parts[1], node.map().map());
      wanted.put(parts[0], parts[1]);
    }
    if (!asked.contains(DRY)
        && wanted.keySet().stream().anyMatch(name -> name.startsWith(LiveClocks.PREFIX))) {
      node.map().use(Feature.CLOCK_RULES);
    }
    ClusterMap after =
        wanted.isEmpty()
            ? node.map().map()
            : change(asked, map -> map.with(map.wishes().with(wanted)));
    if (!wanted.isEmpty() && !asked.contains(DRY)) {
      node.map().note("an operator has set " + wanted);
    }
    return new JsonObject(
            new TreeMap<String, Object>(LiveSettings.inForce(node.config().cluster(), after)))
        .encode();
  }

  private String rebuild(MultiMap asked) throws Refused {
    ShardId id = MapFile.shard(text(asked, "shard"));
    Admin admin = node.map().admin();
    Admin.Rebuild rebuild;
    if (asked.contains(DRY)) {
      rebuild = asked.contains(FORCED) ? admin.planForcedRebuild(id) : admin.planRebuild(id);
    } else {
      rebuild = admin.rebuild(id);
    }
    JsonObject answer = new JsonObject();
    admin.obstacleToRebuild(rebuild.shard()).ifPresent(why -> answer.put("obstacle", why));
    return answer
        .put("lacksInheritance", admin.lacksInheritance(rebuild.shard()))
        .mergeIn(
            JsonObject.of(
                "configuration",
                rebuild.shard().configuration(),
                "left",
                MapKeeper.names(rebuild.shard().members()),
                "lost",
                MapKeeper.names(rebuild.lost()),
                "keys",
                id.equals(ShardId.DIRECTORY)
                    ? "users, procedures and the map"
                    : "keys: " + Contents.keys(rebuild.shard().shard().range())))
        .encode();
  }

  private JsonArray events() {
    JsonArray events = new JsonArray();
    for (Events.Event event : node.map().events(EVENTS_MAX)) {
      events.add(
          new JsonObject()
              .put("at", event.at().toString())
              .put("by", event.by().toString())
              .put("what", event.what()));
    }
    return events;
  }

  private String automation(MultiMap asked) throws Refused {
    // The command of the release before names only the first two.
    JsonObject all =
        MapRows.encode(node.map().map().automation())
            .put("balances", Boolean.parseBoolean(text(asked, "balances")));
    Stream.of("replaceAfterMillis", "splitBytes", "splitLoad", "mergeAfterMillis")
        .filter(asked::contains)
        .forEach(name -> all.put(name, Long.parseUnsignedLong(text(asked, name))));
    Automation wanted = MapRows.automation(all);
    node.map().use(wanted.cuts() ? Feature.MIGRATIONS : Feature.CONFIGURATIONS);
    node.map().change(map -> map.with(wanted));
    return "told";
  }

  private JsonArray plan(MultiMap asked) throws Refused {
    ClusterMap map = node.map().map();
    Planner planner = node.map().planner();
    String what = text(asked, "do");
    List<Planner.Order> orders =
        switch (what) {
          case "move" -> planner.move(MapFile.shard(text(asked, "shard")), from(asked), to(asked));
          case "replace" -> planner.replace(from(asked), to(asked));
          case "drain" -> planner.drain(List.of(from(asked)));
          case "drain-region" -> planner.drain(in(map, text(asked, "region")));
          case "replicas" ->
              planner.replicas(
                  MapFile.shard(text(asked, "shard")), Integer.parseInt(text(asked, "count")));
          default -> throw new IllegalArgumentException("nobody can plan '" + what + "'");
        };
    JsonArray all = new JsonArray();
    for (Planner.Order order : orders) {
      all.add(
          new JsonObject()
              .put("shard", order.shard().toString())
              .put("present", order.present())
              .put(
                  "members",
                  new JsonArray(order.members().stream().map(NodeId::toString).toList())));
    }
    return all;
  }

  private static List<NodeId> in(ClusterMap map, String region) throws Refused {
    List<NodeId> nodes =
        map.nodes().values().stream()
            .filter(any -> any.region().name().equals(region))
            .filter(any -> any.state() != ClusterMap.State.RETIRED)
            .map(ClusterMap.Node::id)
            .toList();
    if (nodes.isEmpty()) {
      throw new Refused("no server is in '" + region + "': `meridian admin nodes` lists regions");
    }
    return nodes;
  }

  private String members(MultiMap asked) throws Refused {
    List<NodeId> members =
        Arrays.stream(text(asked, "members").split(",", -1)).map(MapFile::node).toList();
    var order =
        new Planner.Order(
            MapFile.shard(text(asked, "shard")), Integer.parseInt(text(asked, "present")), members);
    node.map().admin().order(order, asked.contains("first"));
    return "told";
  }

  private String state(MultiMap asked) throws Refused {
    NodeId id = MapFile.node(text(asked, "node"));
    return node.map().admin().set(id, ClusterMap.State.valueOf(text(asked, "state")));
  }

  private static NodeId from(MultiMap asked) {
    return MapFile.node(text(asked, "from"));
  }

  private static NodeId to(MultiMap asked) {
    return MapFile.node(text(asked, "to"));
  }

  private static String text(MultiMap asked, String name) {
    String value = asked.get(name);
    if (value == null) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return value;
  }
}
