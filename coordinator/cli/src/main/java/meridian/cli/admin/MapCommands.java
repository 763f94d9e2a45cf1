package meridian.cli.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.config.Contents;
import meridian.config.Section;
import meridian.directory.Automation;
import meridian.directory.MapRows;
import meridian.http.MapOperations;
import meridian.server.ExitCode;
import meridian.storage.cells.StoredBytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// The commands of `meridian admin` that show nodes, shards and what has happened to them, and say
/// what a cluster does by itself. [ReplicaCommands] move replicas.
final class MapCommands {
  private static final String AT = "Any server: its health address, or where clients connect.";

  private MapCommands() {}

  /// What they have in common.
  abstract static class Base implements Callable<Integer> {
    @Spec CommandSpec spec;
    @ParentCommand AdminCommand admin = new AdminCommand();

    @Option(names = "--at", required = true, paramLabel = "HOST:PORT", description = AT)
    String at = "";

    @Option(names = "--format", paramLabel = "table|json|csv", description = "table, if not said.")
    private String format = "table";

    /// @throws IOException if the server says no, or nothing
    JsonObject map() throws IOException, InterruptedException {
      return new JsonObject(admin.call(at).fetch(MapOperations.MAP));
    }

    @Override
    public final Integer call() throws InterruptedException {
      try {
        if (!List.of("table", "json", "csv").contains(format)) {
          throw new IllegalArgumentException("--format wants table, json or csv");
        }
        return run();
      } catch (IllegalArgumentException wrong) {
        throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
      } catch (IOException refused) {
        String why = String.valueOf(refused.getMessage()).strip();
        spec.commandLine()
            .getErr()
            .println("error: " + (why.isEmpty() ? "nobody answers at " + at : why));
        return ExitCode.UNAVAILABLE;
      }
    }

    abstract int run() throws IOException, InterruptedException;

    /// What the map says of a shard, if it has it.
    Optional<JsonObject> shard(String name) throws IOException, InterruptedException {
      return rows(map(), "shards").stream()
          .filter(any -> any.getString("shard").equals(name))
          .findFirst();
    }

    /// Prints a result that is one sentence.
    void say(String result) {
      show(JsonObject.of("result", result).encode(), List.of(List.of(result)));
    }

    /// Whether JSON is wanted, and not a table.
    boolean isJson() {
      return format.equals("json");
    }

    boolean isCsv() {
      return format.equals("csv");
    }

    /// Prints a result in the format that is wanted.
    ///
    /// @param table its first row has the titles
    void show(String json, List<List<String>> table) {
      PrintWriter out = spec.commandLine().getOut();
      switch (format) {
        case "json" -> out.println(json);
        case "csv" ->
            table.forEach(
                row ->
                    out.println(
                        row.stream().map(MapCommands::cell).collect(Collectors.joining(","))));
        default -> print(table, out);
      }
      out.flush();
    }
  }

  /// One that shows something.
  abstract static class Listing extends Base {

    /// A table whose first row has the titles.
    abstract List<List<String>> table(JsonObject map);

    abstract String key();

    @Override
    int run() throws IOException, InterruptedException {
      JsonObject map = map();
      show(map.getJsonArray(key()).encodePrettily(), table(map));
      return ExitCode.OK;
    }
  }

  /// In quotes, and nothing that a spreadsheet would take for a formula.
  private static String cell(String text) {
    return '"' + (text.matches("(?s)[-=+@].*") ? "'" : "") + text.replace("\"", "\"\"") + '"';
  }

  private static String bytes(long count) {
    return Contents.amount(new StoredBytes.Amount(count, true));
  }

  private static JsonObject copies(JsonObject shard) {
    return shard.getJsonObject("copies", new JsonObject());
  }

  private static void print(List<List<String>> rows, PrintWriter out) {
    int columns = rows.isEmpty() ? 0 : rows.getFirst().size();
    int[] widths =
        IntStream.range(0, columns)
            .map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0))
            .toArray();
    for (List<String> row : rows) {
      out.println(
          IntStream.range(0, columns)
              .mapToObj(i -> row.get(i) + " ".repeat(widths[i] - row.get(i).length()))
              .collect(Collectors.joining("  "))
              .stripTrailing());
    }
  }

  static List<JsonObject> rows(JsonObject map, String key) {
    return map.getJsonArray(key).stream().map(JsonObject.class::cast).toList();
  }

  static String names(JsonObject shard) {
    return shard.getJsonArray("members").stream()
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  @Command(
      name = "nodes",
      description =
          "Lists the servers of a cluster: where they are, and how many replicas they have.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Nodes extends Listing {
    @Override
    String key() {
      return "nodes";
    }

    @Override
    List<List<String>> table(JsonObject map) {
      List<List<String>> table = new ArrayList<>();
      table.add(List.of("node", "region", "address", "state", "replicas", "bytes", "copies"));
      for (JsonObject node : rows(map, key())) {
        String state = node.getString("state");
        String name = node.getString("node");
        long held =
            rows(map, "shards").stream()
                .filter(shard -> shard.getJsonArray("members").contains(name))
                .mapToLong(shard -> shard.getLong("bytes", 0L))
                .sum();
        String copying =
            rows(map, "shards").stream()
                .filter(shard -> copies(shard).containsKey(name))
                .map(
                    shard ->
                        "%s: %d entries to go"
                            .formatted(shard.getString("shard"), copies(shard).getLong(name)))
                .collect(Collectors.joining(", "));
        boolean isIn = state.equals("in");
        table.add(
            List.of(
                node.getString("node"),
                node.getString("region"),
                node.getString("host") + ":" + node.getInteger("port"),
                isIn ? (node.getBoolean("up") ? "up" : "does not answer") : state,
                String.valueOf(node.getLong("replicas")),
                bytes(held),
                copying));
      }
      return table;
    }
  }

  @Command(
      name = "shards",
      description =
          "Lists the shards of a cluster: which keys they have, and where their replicas are.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Shards extends Listing {
    @Override
    String key() {
      return "shards";
    }

    @Override
    List<List<String>> table(JsonObject map) {
      List<List<String>> table = new ArrayList<>();
      table.add(List.of("shard", "keys", "replicas", "leader", "bytes", "requests/s", "now"));
      for (JsonObject shard : rows(map, key())) {
        boolean isReported = shard.containsKey("leader");
        Stream<String> copying =
            copies(shard).fieldNames().stream().map(copy -> copy + " copies it");
        String now =
            Stream.concat(
                    copying,
                    Stream.of("cession", "unmet").filter(shard::containsKey).map(shard::getString))
                .collect(Collectors.joining("; "));
        table.add(
            List.of(
                shard.getString("shard"),
                shard.getString("keys"),
                names(shard),
                shard.getString("leader", ""),
                isReported ? bytes(shard.getLong("bytes")) : "",
                isReported ? shard.getLong("load").toString() : "",
                now));
      }
      return table;
    }
  }

  @Command(
      name = "events",
      description = "Lists what was done to servers and shards within a month, the newest first.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Events extends Base {

    @Override
    int run() throws IOException, InterruptedException {
      JsonArray events = new JsonArray(admin.call(at).fetch(MapOperations.EVENTS));
      List<List<String>> table = new ArrayList<>(List.of(List.of("at", "what")));
      events.stream()
          .map(JsonObject.class::cast)
          .forEach(event -> table.add(List.of(event.getString("at"), event.getString("what"))));
      show(events.encodePrettily(), isCsv() ? table : table.subList(1, table.size()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "auto",
      description = {
        "Says what a cluster does to its shards and replicas by itself, or shows it.",
        "",
        "  meridian admin auto --split 512MiB --replace-after 10m --balance on --at localhost:8101",
        "",
        "Each takes `off`."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Auto extends Base {
    private static final String OFF = "off";
    private static final String ON = "on";

    @Option(
        names = "--replace-after",
        paramLabel = "10m|off",
        description = "A server that is silent for so long loses its replicas to others.")
    private Optional<String> replaceAfter = Optional.empty();

    @Option(
        names = "--balance",
        paramLabel = "on|off",
        description =
            "Move replicas to servers of the same region that have less to bear, and to"
                + " regions that lack one.")
    private Optional<String> balance = Optional.empty();

    @Option(
        names = "--split",
        paramLabel = "512MiB|off",
        description = "Split a shard with more bytes of keys and values.")
    private Optional<String> split = Optional.empty();

    @Option(
        names = "--split-load",
        paramLabel = "2500|off",
        description = "Split a shard with more requests a second.")
    private Optional<String> splitLoad = Optional.empty();

    @Option(
        names = "--merge-after",
        paramLabel = "10m|off",
        description = "Undo such a split once both halves have been small and idle for so long.")
    private Optional<String> mergeAfter = Optional.empty();

    @Option(names = "--dry-run", description = "Say what would be done, and do nothing.")
    private boolean isDry;

    @Override
    int run() throws IOException, InterruptedException {
      Automation before = MapRows.automation(map().getJsonObject("automation"));
      Automation after =
          new Automation(
              replaceAfter.map(Auto::duration).orElse(before.replaceAfter()),
              balance.map(Auto::isOn).orElse(before.balances()),
              split
                  .map(text -> text.equals(OFF) ? 0 : Section.parseBytes(text))
                  .orElse(before.splitBytes()),
              splitLoad.map(Auto::load).orElse(before.splitLoad()),
              mergeAfter.map(Auto::duration).orElse(before.mergeAfter()));
      JsonObject json = MapRows.encode(after);
      if (!after.equals(before) && !isDry) {
        String query =
            json.stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining("&"));
        var _ = admin.call(at).send(MapOperations.AUTOMATION + "?" + query);
      }
      show(
          json.encodePrettily(),
          List.of(
              List.of("replace-after", shown(after.replaceAfter())),
              List.of("balance", after.balances() ? ON : OFF),
              List.of(
                  "split", after.splitBytes() == 0 ? OFF : Section.shownBytes(after.splitBytes())),
              List.of(
                  "split-load", after.splitLoad() == 0 ? OFF : String.valueOf(after.splitLoad())),
              List.of("merge-after", shown(after.mergeAfter()))));
      return ExitCode.OK;
    }

    private static String shown(Duration duration) {
      return duration.isZero() ? OFF : duration.toSeconds() + "s";
    }

    private static long load(String text) {
      if (!text.equals(OFF) && !text.matches("\\d{1,9}")) {
        throw new IllegalArgumentException(
            "--split-load wants requests a second or off, not '" + text + "'");
      }
      return text.equals(OFF) ? 0 : Long.parseLong(text);
    }

    private static Duration duration(String text) {
      return text.equals(OFF)
          ? Duration.ZERO
          : Duration.of(Section.micros(text), ChronoUnit.MICROS);
    }

    private static boolean isOn(String text) {
      if (!text.equals(ON) && !text.equals(OFF)) {
        throw new IllegalArgumentException("--balance wants on or off, not '" + text + "'");
      }
      return text.equals(ON);
    }
  }
}
