package meridian.cli.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.config.MapFile;
import meridian.directory.ClusterMap.State;
import meridian.http.MapOperations;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of `meridian admin` that say who has a replica of what. Each can be given again: it
/// goes on from what there is.
final class ReplicaCommands {
  private ReplicaCommands() {}

  /// One that has groups change their members, one after the other.
  abstract static class Change extends MapCommands.Base {
    private static final long LOOK_MILLIS = 500;

    /// A leader that has just been elected has not heard of it.
    private static final int LOOKS_PER_ORDER = 4;

    private static final int LOOKS_PER_LINE = 20;

    @Option(names = "--dry-run", description = "Say what would be done, and do nothing.")
    private boolean isDry;

    @Option(names = "--no-wait", description = "Ask for it once, and do not wait until it is done.")
    private boolean isHurried;

    /// What is to be planned, as a query.
    abstract String wanted();

    /// Before the first group changes.
    void begin() throws IOException, InterruptedException {}

    /// Runs before each order is sent.
    ///
    /// @throws IOException if another command has undone the change
    void checkStillWanted() throws IOException, InterruptedException {}

    @Override
    int run() throws IOException, InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      JsonArray orders = new JsonArray(admin.call(at).send(MapOperations.PLAN + "?" + wanted()));
      boolean isJson = isJson();
      for (Object each : orders) {
        JsonObject order = (JsonObject) each;
        if (!isJson) {
          out.println(
              order.getString("shard") + " is to have its replicas on " + MapCommands.names(order));
        }
      }
      if (isDry) {
        if (isJson) {
          out.println(orders.encodePrettily());
        }
        return ExitCode.OK;
      }
      begin();
      for (Object each : orders) {
        JsonObject order = (JsonObject) each;
        change(order);
        if (!isHurried && !isJson) {
          out.println(order.getString("shard") + " has them");
        }
        out.flush();
      }
      if (isJson) {
        out.println(orders.encodePrettily());
      } else if (orders.isEmpty()) {
        out.println("there is nothing to do");
      }
      return ExitCode.OK;
    }

    private void change(JsonObject order) throws IOException, InterruptedException {
      String members =
          order.getJsonArray("members").stream()
              .map(String::valueOf)
              .collect(Collectors.joining(","));
      String path =
          "%s?shard=%s&present=%d&members=%s"
              .formatted(
                  MapOperations.MEMBERS,
                  order.getString("shard"),
                  order.getInteger("present"),
                  members);
      for (int look = 0; isHurried ? look == 0 : !isDone(order); look++) {
        if (look % LOOKS_PER_ORDER == 0) {
          checkStillWanted();
          var _ = admin.call(at).send(look == 0 ? path + "&first" : path);
        }
        if (look > 0 && look % LOOKS_PER_LINE == 0) {
          // Not among the results: a script may read those.
          spec.commandLine()
              .getErr()
              .println(
                  "%s: copying for %d s"
                      .formatted(order.getString("shard"), look * LOOK_MILLIS / 1_000));
        }
        Thread.sleep(isHurried ? 0 : LOOK_MILLIS);
      }
    }

    /// @throws IOException if somebody else has changed it meanwhile
    private boolean isDone(JsonObject order) throws IOException, InterruptedException {
      Optional<JsonObject> found = shard(order.getString("shard"));
      if (found.isEmpty()) {
        return true; // It has been dissolved.
      }
      JsonObject shard = found.get();
      boolean isChanged = shard.getInteger("configuration") > order.getInteger("present");
      if (isChanged && !shard.getJsonArray("members").equals(order.getJsonArray("members"))) {
        throw new IOException(
            "somebody else has moved %s: its replicas are on %s now; look again"
                .formatted(order.getString("shard"), MapCommands.names(shard)));
      }
      return isChanged;
    }

    void state(String node, String state) throws IOException, InterruptedException {
      var _ =
          admin.call(at).send("%s?node=%s&state=%s".formatted(MapOperations.STATE, node, state));
    }
  }

  /// One that says what is to become of a server.
  abstract static class SetState extends MapCommands.Base {
    private final State state;

    @Parameters(paramLabel = "NODE", description = "Such as n2.")
    private String node = "";

    SetState(State state) {
      this.state = state;
    }

    @Override
    int run() throws IOException, InterruptedException {
      String path = "%s?node=%s&state=%s".formatted(MapOperations.STATE, MapFile.node(node), state);
      say(admin.call(at).send(path).strip());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "move",
      description = {
        "Moves a replica of a shard from one server to another, while clients work on.",
        "",
        "  meridian admin move s3 n2 n4 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Move extends Change {
    @Parameters(index = "0", paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "FROM", description = "The server that has it.")
    private String from = "";

    @Parameters(index = "2", paramLabel = "TO", description = "The server that is to get it.")
    private String to = "";

    @Override
    String wanted() {
      return "do=move&shard=%s&from=%s&to=%s"
          .formatted(MapFile.shard(shard), MapFile.node(from), MapFile.node(to));
    }
  }

  @Command(
      name = "replace",
      description = {
        "Gives another server all replicas of one that is dead, or is to go.",
        "If a dead one comes back later, it erases what it had."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "GONE", description = "Such as n3.")
    private String gone = "";

    @Parameters(index = "1", paramLabel = "BY", description = "Such as n5.")
    private String by = "";

    @Override
    String wanted() {
      return "do=replace&from=%s&to=%s".formatted(MapFile.node(gone), MapFile.node(by));
    }
  }

  @Command(
      name = "drain",
      description = {
        "Moves all replicas of a server to others, each to where there are fewest.",
        "It gets no more from then on. `retire` ends it, and `undrain` takes it back.",
        "",
        "  meridian admin drain n2 --at localhost:8101",
        "  meridian admin drain --region belgium --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Drain extends Change {
    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Such as n2.")
    private Optional<String> node = Optional.empty();

    @Option(names = "--region", paramLabel = "NAME", description = "All servers of a region.")
    private Optional<String> region = Optional.empty();

    /// A server's map may show a drain late, so only a return to service counts as an undrain.
    private final Set<String> seenDraining = new HashSet<>();

    @Override
    String wanted() {
      if (node.isPresent() == region.isPresent()) {
        throw new IllegalArgumentException("want a server, such as n2, or --region");
      }
      return node.isPresent()
          ? "do=drain&from=" + MapFile.node(node.get())
          : "do=drain-region&region="
              + URLEncoder.encode(region.orElseThrow(), StandardCharsets.UTF_8);
    }

    @Override
    void begin() throws IOException, InterruptedException {
      for (JsonObject server : servers()) {
        if (server.getString("state").equals("in")) {
          state(server.getString("node"), "DRAINING");
        }
      }
    }

    @Override
    void checkStillWanted() throws IOException, InterruptedException {
      for (JsonObject server : servers()) {
        String name = server.getString("node");
        if (!server.getString("state").equals("in")) {
          seenDraining.add(name);
        } else if (seenDraining.contains(name)) {
          throw new IOException(
              "the drain of %s was undone: a move that has begun may still finish".formatted(name));
        }
      }
    }

    private List<JsonObject> servers() throws IOException, InterruptedException {
      return MapCommands.rows(map(), "nodes").stream().filter(this::isSelected).toList();
    }

    private boolean isSelected(JsonObject server) {
      return node.isPresent()
          ? MapFile.node(server.getString("node")).equals(MapFile.node(node.get()))
          : server.getString("region").equals(region.orElseThrow());
    }
  }

  @Command(
      name = "undrain",
      description = {
        "Lets a draining server keep its replicas, and get new ones.",
        "Replicas that have moved stay where they are.",
        "",
        "  meridian admin undrain n2 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Undrain extends SetState {
    Undrain() {
      super(State.IN);
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Has a shard stay where it is: whoever copies it, and is no member yet, erases his copy.",
        "",
        "  meridian admin cancel s3 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Cancel extends MapCommands.Base {
    @Parameters(paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Override
    int run() throws IOException, InterruptedException {
      String name = MapFile.shard(shard).toString();
      JsonObject now =
          shard(name).orElseThrow(() -> new IllegalArgumentException("there is no " + name));
      var _ =
          admin
              .call(at)
              .send(
                  "%s?first&shard=%s&present=%d&members=%s"
                      .formatted(
                          MapOperations.MEMBERS,
                          name,
                          now.getInteger("configuration"),
                          MapCommands.names(now).replace(' ', ',')));
      say(name + " stays on " + MapCommands.names(now));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "replicas",
      description = "Says how many replicas a shard has: an odd number, such as 5.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Replicas extends Change {
    @Parameters(index = "0", paramLabel = "SHARD", description = "Such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "COUNT")
    private int count;

    @Override
    String wanted() {
      return "do=replicas&shard=%s&count=%d".formatted(MapFile.shard(shard), count);
    }
  }

  @Command(
      name = "retire",
      description = {
        "Says that a server without replicas has gone for good.",
        "Stop its process, too. Its number is never used again."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Retire extends SetState {
    Retire() {
      super(State.RETIRED);
    }
  }
}
