package meridian.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.AutomationSettings;
import meridian.admin.ClusterEvent;
import meridian.admin.MapView;
import meridian.admin.RecordJson;
import meridian.admin.Request;
import meridian.admin.Routes;
import meridian.base.Durations;
import meridian.config.ConfigSection;
import meridian.config.ShardDescriptions;
import meridian.directory.Automation;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.storage.tables.ShardSizeScanner;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The commands that list servers, shards and events, and configure automation.
final class MapCommands {
  private MapCommands() {}

  private static String bytes(long count) {
    return ShardDescriptions.amount(new ShardSizeScanner.Amount(count, true));
  }

  @Command(
      name = "nodes",
      description = "Lists servers with their regions, states and replica counts.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Nodes extends ClusterCommand {
    @Override
    void run() throws AdminException, InterruptedException {
      MapView map = map();
      show(RecordJson.pretty(map.nodes()), table(map));
    }

    static List<List<String>> table(MapView map) {
      List<List<String>> table = new ArrayList<>();
      table.add(List.of("node", "region", "address", "state", "replicas", "bytes", "copies"));
      for (MapView.Node node : map.nodes()) {
        String state = node.state();
        String name = node.node();
        long held =
            map.shards().stream()
                .filter(shard -> shard.members().contains(name))
                .mapToLong(shard -> shard.bytes().orElse(0L))
                .sum();
        String copying =
            map.shards().stream()
                .filter(shard -> shard.copying().containsKey(name))
                .map(
                    shard ->
                        "%s: %d entries to go".formatted(shard.shard(), shard.copying().get(name)))
                .collect(Collectors.joining(", "));
        boolean isIn = node.isInService();
        table.add(
            List.of(
                node.node(),
                node.region(),
                node.host()
                    + ":"
                    + node.port()
                    + node.server().map(server -> "(" + server + ")").orElse(""),
                isIn ? (node.up() ? "up" : "does not answer") : state,
                String.valueOf(node.replicas()),
                bytes(held),
                copying));
      }
      return table;
    }
  }

  @Command(
      name = "shards",
      description = "Lists shards with their key ranges, replicas and leaders.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Shards extends ClusterCommand {
    @Override
    void run() throws AdminException, InterruptedException {
      MapView map = map();
      show(RecordJson.pretty(map.shards()), table(map, this::withRange));
    }

    static List<List<String>> table(MapView map) {
      return table(map, MapText::readable);
    }

    private static List<List<String>> table(MapView map, UnaryOperator<String> ranges) {
      List<List<String>> table = new ArrayList<>();
      table.add(List.of("shard", "keys", "replicas", "leader", "bytes", "requests/s", "now"));
      for (MapView.Shard shard : map.shards()) {
        Stream<String> copying = shard.copying().keySet().stream().map(copy -> copy + " copies it");
        String now =
            Stream.concat(
                    copying,
                    Stream.concat(shard.migration().map(ranges).stream(), shard.unmet().stream()))
                .collect(Collectors.joining("; "));
        table.add(
            List.of(
                shard.shard(),
                ranges.apply(shard.keys()),
                String.join(" ", shard.members()),
                shard.leader().orElse(""),
                shard.bytes().map(MapCommands::bytes).orElse(""),
                shard.load().map(String::valueOf).orElse(""),
                now));
      }
      return table;
    }
  }

  @Command(
      name = "events",
      description = "Lists the last month's server and shard events, newest first.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Events extends ClusterCommand {

    @Override
    void run() throws AdminException, InterruptedException {
      List<ClusterEvent> events = send(Routes.EVENTS, new Request.None());
      List<List<String>> table = new ArrayList<>(List.of(List.of("at", "what")));
      for (ClusterEvent event : events) {
        table.add(List.of(event.at(), withRange(event.what())));
      }
      show(RecordJson.pretty(events), isCsv() ? table : table.subList(1, table.size()));
    }
  }

  @Command(
      name = "auto",
      description = {
        "Shows or configures automatic splitting, merging, balancing and replacement.",
        "",
        "  meridian admin auto --split 512MiB --replace-after 10m --balance on --at localhost:8101",
        "",
        "Each option accepts `off`."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Auto extends ClusterCommand {
    private static final String OFF = "off";
    private static final String ON = "on";

    @Option(
        names = "--replace-after",
        paramLabel = "10m|off",
        converter = DurationOrOff.class,
        description =
            "Move the replicas of a server to other servers once it has been unreachable"
                + " for this long.")
    private Optional<Duration> replaceAfter = Optional.empty();

    @Option(
        names = "--balance",
        paramLabel = "on|off",
        description =
            "Move replicas to less loaded servers in their region, and to regions that lack one.")
    private Optional<String> balance = Optional.empty();

    @Option(
        names = "--split",
        paramLabel = "512MiB|off",
        description = "Split a shard whose keys and values exceed this size.")
    private Optional<String> split = Optional.empty();

    @Option(
        names = "--split-load",
        paramLabel = "2500|off",
        description = "Split a shard that receives more than this many requests per second.")
    private Optional<String> splitLoad = Optional.empty();

    @Option(
        names = "--merge-after",
        paramLabel = "10m|off",
        converter = DurationOrOff.class,
        description =
            "Undo an automatic split once both halves have been small and idle for this" + " long.")
    private Optional<Duration> mergeAfter = Optional.empty();

    @Option(names = "--dry-run", description = DRY_RUN)
    private boolean isDry;

    @Override
    void run() throws AdminException, InterruptedException {
      Automation before = map().automation().toAutomation();
      Automation after =
          new Automation(
              replaceAfter.orElse(before.replaceAfter()),
              balance.map(Auto::isOn).orElse(before.balances()),
              split
                  .map(text -> text.equals(OFF) ? 0 : ConfigSection.parseBytes(text))
                  .orElse(before.splitBytes()),
              splitLoad.map(Auto::load).orElse(before.splitLoad()),
              mergeAfter.orElse(before.mergeAfter()));
      AutomationSettings settings = AutomationSettings.of(after);
      if (!after.equals(before) && !isDry) {
        send(Routes.AUTOMATION, settings);
      }
      show(
          RecordJson.pretty(settings),
          List.of(
              List.of("replace-after", shown(after.replaceAfter())),
              List.of("balance", after.balances() ? ON : OFF),
              List.of(
                  "split",
                  after.splitBytes() == 0 ? OFF : ConfigSection.formatBytes(after.splitBytes())),
              List.of(
                  "split-load", after.splitLoad() == 0 ? OFF : String.valueOf(after.splitLoad())),
              List.of("merge-after", shown(after.mergeAfter()))));
    }

    private static String shown(Duration duration) {
      return duration.isZero() ? OFF : duration.toSeconds() + "s";
    }

    private static long load(String text) {
      if (!text.equals(OFF) && !text.matches("\\d{1,9}")) {
        throw new IllegalArgumentException(
            "--split-load expects requests per second or off, not '" + text + "'");
      }
      return text.equals(OFF) ? 0 : Long.parseLong(text);
    }

    /// Converts `off` to zero. It rejects `0s`, which would be misread as "at once".
    static final class DurationOrOff implements ITypeConverter<Duration> {
      @Override
      public Duration convert(String text) {
        return text.equals(OFF)
            ? Duration.ZERO
            : Durations.parse(text)
                .filter(Duration::isPositive)
                .orElseThrow(
                    () ->
                        new TypeConversionException(
                            "expected off, or a duration with its unit, such as 10m or 1d"));
      }
    }

    private static boolean isOn(String text) {
      if (!text.equals(ON) && !text.equals(OFF)) {
        throw new IllegalArgumentException("--balance expects on or off, not '" + text + "'");
      }
      return text.equals(ON);
    }
  }
}
