package meridian.cli.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.config.LiveClocks;
import meridian.config.MapFile;
import meridian.directory.MapJson;
import meridian.directory.Policy;
import meridian.http.MapOperations;
import meridian.model.Key;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.net.HostPort;
import meridian.server.ExitCode;
import meridian.shell.KeyText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of `meridian admin` that say which shards there are, and what they keep to. Each
/// can be given again.
final class ShardCommands {
  private static final String KEY =
      "A text, 0x and hexadecimal digits, or a tuple such as (\"order\", 42).";

  private ShardCommands() {}

  /// One that the cluster carries out by itself once it has been told.
  abstract static class Wish extends MapCommands.Base {
    private static final long LOOK_MILLIS = 200;
    private static final int LOOKS_PER_LINE = 50;

    @Option(names = "--dry-run", description = "Say what would be done, and do nothing.")
    boolean isDry;

    @Option(names = "--no-wait", description = "Do not wait until it is done.")
    private boolean isHurried;

    String send(String pathAndQuery) throws IOException, InterruptedException {
      return admin.call(at).send(isDry ? pathAndQuery + "&" + MapOperations.DRY : pathAndQuery);
    }

    /// Waits until the map shows something, unless that is not wanted; returns whether it has
    /// waited.
    boolean await(String what, Predicate<JsonObject> isDone)
        throws IOException, InterruptedException {
      return until(what, () -> isDone.test(map()));
    }

    interface Condition {
      boolean holds() throws IOException, InterruptedException;
    }

    /// The same for something that the map does not tell.
    boolean until(String what, Condition isDone) throws IOException, InterruptedException {
      if (isDry || isHurried) {
        return false;
      }
      for (int look = 1; !isDone.holds(); look++) {
        if (look % LOOKS_PER_LINE == 0) {
          spec.commandLine()
              .getErr()
              .println("%s: under way for %d s".formatted(what, look * LOOK_MILLIS / 1_000));
        }
        Thread.sleep(LOOK_MILLIS);
      }
      return true;
    }

    int cut(String pathAndQuery) throws IOException, InterruptedException {
      JsonObject said = new JsonObject(send(pathAndQuery));
      String planned = said.getString("planned");
      boolean isDone = awaitMigration(said);
      if (isDone && isWithdrawn(said) && !planned.equals(MapOperations.NOTHING)) {
        throw new IOException(
            planned
                + ": withdrawn, because an operator cancelled it or the copy stalled."
                + " `meridian admin events` shows which; check the disks before you try again");
      }
      say(isDone ? planned + ": done" : planned);
      return ExitCode.OK;
    }

    /// Waits for the end of the migration that a server has announced.
    boolean awaitMigration(JsonObject said) throws IOException, InterruptedException {
      return await(
          said.getString("planned"),
          map ->
              map.getInteger("cessions") >= said.getInteger("cessions")
                  && !map.getBoolean("isMerging"));
    }

    boolean isWithdrawn(JsonObject said) throws IOException, InterruptedException {
      return map()
          .getJsonArray("withdrawals", new JsonArray())
          .contains(said.getInteger("cessions"));
    }

    static String encoded(String text) {
      return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
  }

  @Command(
      name = "split",
      description = {
        "Gives the keys of a shard from one on to a new shard, while clients work on.",
        "",
        "  meridian admin split s3 m --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Split extends Wish {
    @Parameters(index = "0", paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "KEY", description = KEY)
    private String key = "";

    @Override
    int run() throws IOException, InterruptedException {
      return cut(
          "%s?shard=%s&at=%s"
              .formatted(
                  MapOperations.SPLIT, MapFile.shard(shard), MapJson.hex(KeyText.parse(key))));
    }
  }

  @Command(
      name = "cancel-split",
      description = {
        "Withdraws the split or merge that is under way: the keys stay, and the copy is erased.",
        "It fails if the keys have passed already.",
        "",
        "  meridian admin cancel-split --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class CancelSplit extends Wish {
    @Override
    int run() throws IOException, InterruptedException {
      JsonObject said = new JsonObject(send(MapOperations.CANCEL_SPLIT + "?"));
      String planned = said.getString("planned");
      boolean hasEnded = awaitMigration(said);
      if (hasEnded && !isWithdrawn(said)) {
        throw new IOException(planned + ": done before it could be cancelled");
      }
      say(planned + (hasEnded ? ": cancelled" : ": to be cancelled"));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "merge",
      description = {
        "Makes one shard of two neighbours, while clients work on. It may get a new number.",
        "",
        "  meridian admin merge s3 s9 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Merge extends Wish {
    @Parameters(index = "0", paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "NEIGHBOUR")
    private String other = "";

    @Override
    int run() throws IOException, InterruptedException {
      return cut(
          "%s?shard=%s&other=%s"
              .formatted(MapOperations.MERGE, MapFile.shard(shard), MapFile.shard(other)));
    }
  }

  @Command(
      name = "policy",
      description = {
        "Says where the keys with a prefix have their replicas, or lists the policies.",
        "The longest prefix counts; '' stands for all keys and the directory.",
        "",
        "  meridian admin policy eu/ --regions belgium,frankfurt,london --survive region"
            + " --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Policies extends Wish {
    private static final String REGION = "region";
    private static final String NODE = "node";

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = KEY)
    private Optional<String> prefix = Optional.empty();

    @Option(
        names = "--regions",
        split = ",",
        paramLabel = "NAME",
        description = "Any, if not said.")
    private List<String> regions = new ArrayList<>();

    @Option(names = "--replicas", paramLabel = "N", description = "3, if not said.")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
        names = "--survive",
        paramLabel = "node|region",
        description = "Whose loss; a node's, if not said.")
    private Optional<String> survive = Optional.empty();

    @Option(names = "--remove", description = "The replicas stay where they are.")
    private boolean removes;

    @Override
    int run() throws IOException, InterruptedException {
      boolean sets = !regions.isEmpty() || replicas.isPresent() || survive.isPresent();
      if (prefix.isEmpty() && !sets && !removes) {
        return list();
      }
      if (prefix.isEmpty() || sets == removes) {
        throw new IllegalArgumentException(
            "want a prefix, and either --remove or some of --regions, --replicas and --survive");
      }
      if (!List.of(NODE, REGION).contains(survive.orElse(NODE))) {
        throw new IllegalArgumentException("--survive wants node or region");
      }
      Key key = KeyText.parse(prefix.get());
      String wanted =
          "&replicas=%d&survivesRegion=%s"
                  .formatted(replicas.orElse(3), survive.equals(Optional.of(REGION)))
              + regions.stream()
                  .map(region -> "&region=" + encoded(region))
                  .collect(Collectors.joining());
      var _ =
          send(
              MapOperations.POLICY
                  + "?prefix="
                  + MapJson.hex(key)
                  + (removes ? "&remove" : wanted));
      String what = "the policy for " + (key.size() == 0 ? "all keys" : key);
      boolean isMet =
          sets && await(what, map -> !map.getJsonArray("unmetPolicies").contains(MapJson.hex(key)));
      say(
          what
              + (isDry ? " can be " : " is ")
              + (removes ? "removed" : isMet || isDry ? "met" : "set"));
      return ExitCode.OK;
    }

    private int list() throws IOException, InterruptedException {
      JsonObject map = map();
      List<List<String>> table =
          new ArrayList<>(List.of(List.of("prefix", "regions", "replicas", "survives", "met")));
      for (JsonObject json : MapCommands.rows(map, "policies")) {
        Policy policy = MapJson.policy(json);
        boolean isMet = !map.getJsonArray("unmetPolicies").contains(json.getString("prefix"));
        json.put("met", isMet);
        table.add(
            List.of(
                policy.prefix().toString(),
                policy.regions().isEmpty()
                    ? "any"
                    : policy.regions().stream()
                        .map(RegionId::name)
                        .collect(Collectors.joining(" ")),
                String.valueOf(policy.replicas()),
                policy.survivesRegion() ? REGION : NODE,
                isMet ? "yes" : "not yet"));
      }
      show(map.getJsonArray("policies").encodePrettily(), table);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "settings",
      description = {
        "Changes what the cluster file says of leaders and clocks, for good, and shows what is in"
            + " force.",
        "",
        "  meridian admin settings leaders.follow-load=true leaders.pin.s1=n2 --at localhost:8101",
        "  meridian admin settings clocks.bound=10ms clocks.prefer=reads --at localhost:8101",
        "  meridian admin settings clocks.bound=none --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Settings extends Wish {
    @Parameters(paramLabel = "NAME=VALUE")
    private List<String> settings = new ArrayList<>();

    @Override
    int run() throws IOException, InterruptedException {
      JsonObject said =
          new JsonObject(
              send(
                  MapOperations.SETTINGS
                      + "?"
                      + settings.stream()
                          .map(one -> "set=" + encoded(one))
                          .collect(Collectors.joining("&"))));
      boolean hasWaited =
          !settings.isEmpty()
              && said.containsKey(LiveClocks.CHANGING)
              && until(
                  "telling every server of the clocks",
                  () -> !inForce().containsKey(LiveClocks.CHANGING));
      JsonObject all = hasWaited ? inForce() : said;
      show(
          all.encodePrettily(),
          all.fieldNames().stream().map(name -> List.of(name, all.getString(name))).toList());
      return ExitCode.OK;
    }

    private JsonObject inForce() throws IOException, InterruptedException {
      return new JsonObject(send(MapOperations.SETTINGS));
    }
  }

  @Command(
      name = "rebuild",
      description = {
        "Has a shard whose majority is lost for good go on from the replicas that are left.",
        "Without --force-data-loss it only says what may be lost.",
        "",
        "  meridian admin rebuild s3 --force-data-loss --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Rebuild extends Wish {
    @Parameters(paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Option(names = "--force-data-loss", description = "Give up what only the lost replicas had.")
    private boolean isForced;

    @Override
    int run() throws IOException, InterruptedException {
      String name = MapFile.shard(shard).toString();
      String path = MapOperations.REBUILD + "?shard=" + name;
      String forced = isForced && !isDry ? "&" + MapOperations.FORCED : "";
      JsonObject plan =
          new JsonObject(admin.call(at).send(path + "&" + MapOperations.DRY + forced));
      checkSurvivors(name, plan);
      if (!MapFile.shard(shard).equals(ShardId.DIRECTORY)) {
        warn(
            "close every SQL connection that was open before this rebuild. It may have cached lost"
                + " definitions, and would then use another table's rows");
      }
      String loss = loss(name, plan);
      if (!isForced && !isDry) {
        throw new IOException(loss + ". To go on all the same, add --force-data-loss");
      }
      spec.commandLine().getErr().println(loss);
      // A server may have stopped or started since the first census.
      JsonObject done = new JsonObject(send(path));
      if (!loss(name, done).equals(loss)) {
        warn("the servers have changed meanwhile: " + loss(name, done));
      }
      boolean isDone =
          await(
              "rebuilding " + name,
              map ->
                  MapCommands.rows(map, "shards").stream()
                      .anyMatch(
                          any ->
                              any.getString("shard").equals(name)
                                  && any.getInteger("configuration")
                                      >= done.getInteger("configuration")
                                  && any.getBoolean("isLed", true)));
      say(
          "%s %s on %s alone: give it more replicas with `meridian admin replicas`"
              .formatted(name, isDone ? "goes on" : "is to go on", done.getString("left")));
      return ExitCode.OK;
    }

    private static String loss(String name, JsonObject plan) {
      String shard = "%s (%s)".formatted(name, plan.getString("keys"));
      String others =
          "Only the replicas on %s are kept, and any others are erased"
              .formatted(plan.getString("left"));
      return plan.getString("lost").isEmpty()
          ? "%s loses the commits that only damaged replicas had, and so may show half of a transaction. %s"
              .formatted(shard, others)
          : ("%s loses the commits that only %s had, and so may show half of a"
                  + " transaction. Those servers must never start with their disks again. %s")
              .formatted(shard, plan.getString("lost"), others);
    }

    /// Only a survivor knows the state of its replica, and a rebuild cannot be undone.
    private void checkSurvivors(String name, JsonObject plan)
        throws IOException, InterruptedException {
      List<String> survivors = List.of(plan.getString("left").split("[, ]+", -1));
      List<JsonObject> answers = new ArrayList<>(List.of(plan));
      for (JsonObject node : MapCommands.rows(map(), "nodes")) {
        if (survivors.contains(node.getString("node"))) {
          askSurvivor(name, node).ifPresent(answers::add);
        }
      }
      for (JsonObject answer : answers) {
        if (answer.containsKey("obstacle")) {
          throw new IOException(answer.getString("obstacle"));
        }
      }
      if (answers.stream().anyMatch(answer -> answer.getBoolean("lacksInheritance", false))) {
        warn(
            name
                + " got keys in a split or merge that a survivor had not finished copying."
                + " Any of those keys may be lost, however old");
      }
    }

    private Optional<JsonObject> askSurvivor(String name, JsonObject node)
        throws InterruptedException {
      String address =
          (at.startsWith(OperatorCall.SECURE) ? OperatorCall.SECURE : "")
              + new HostPort(node.getString("host"), node.getInteger("port"));
      String path = "%s?shard=%s&%s".formatted(MapOperations.REBUILD, name, MapOperations.DRY);
      try {
        return Optional.of(new JsonObject(admin.call(address).send(path)));
      } catch (IOException unanswered) {
        warn(
            "%s could not be asked at %s whether its replica is usable: give this command --at that server"
                .formatted(node.getString("node"), address));
        return Optional.empty();
      }
    }

    private void warn(String what) {
      spec.commandLine().getErr().println("warning: " + what);
    }
  }
}
