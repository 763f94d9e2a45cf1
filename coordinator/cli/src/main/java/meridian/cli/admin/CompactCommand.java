package meridian.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Compaction;
import meridian.admin.HexKeys;
import meridian.admin.MapView;
import meridian.admin.RecordJson;
import meridian.admin.Routes;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian admin compact`: makes every node compact its copies of a key range, and waits for
/// them.
@Command(
    name = "compact",
    description = {
      "Frees the disk space of deleted and overwritten values now, on every server.",
      "Servers do this by themselves once a sixth of a shard is garbage. Versions that snapshots may"
          + " still read are kept."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:all nodes have finished",
      ExitCode.HELP_USAGE,
      "69:a node is unreachable, or lacks the disk space to compact",
      ExitCode.HELP_NO_PERMISSION
    },
    footerHeading = "%nExample:%n",
    footer = "  meridian admin compact --prefix logs/ --at 127.0.0.1:8101",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class CompactCommand extends ClusterCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int POLLS_PER_LINE = 50;
  private static final String RUNNING = "running";
  private static final String DONE = "done";

  /// The outcome on one node. The sizes are those of all its tables, if it has reported them.
  public record Result(
      String node, String state, Optional<Long> bytesBefore, Optional<Long> bytesAfter) {}

  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "The first key (default: the lowest). " + ShardCommands.KEY)
  private Optional<String> from = Optional.empty();

  @Option(names = "--to", paramLabel = "KEY", description = "The first key after the range.")
  private Optional<String> to = Optional.empty();

  @Option(names = "--prefix", paramLabel = "KEY", description = "Only the keys with this prefix.")
  private Optional<String> prefix = Optional.empty();

  private final Map<String, Compaction> before = new LinkedHashMap<>();
  private final Map<String, Result> results = new LinkedHashMap<>();

  @Override
  void run() throws AdminException, InterruptedException {
    before.clear();
    results.clear();
    KeyRange keys = range();
    for (MapView.Node node : map().nodes()) {
      if (node.replicas() > 0) {
        start(node.node(), keys);
      }
    }
    for (int poll = 1; !running().isEmpty(); poll++) {
      Thread.sleep(POLL_INTERVAL);
      if (poll % POLLS_PER_LINE == 0) {
        spec.commandLine().getErr().println("compacting on " + String.join(", ", running()));
      }
      for (String node : running()) {
        poll(node);
      }
    }
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("node", "bytes before", "bytes after", "state"));
    for (Result result : results.values()) {
      table.add(
          List.of(result.node, cell(result.bytesBefore), cell(result.bytesAfter), result.state));
    }
    show(RecordJson.pretty(List.copyOf(results.values())), table);
  }

  @Override
  int exitCode() {
    return results.values().stream().allMatch(result -> result.state.equals(DONE))
        ? ExitCode.OK
        : ExitCode.UNAVAILABLE;
  }

  private KeyRange range() throws AdminException, InterruptedException {
    if (prefix.isPresent()) {
      if (from.isPresent() || to.isPresent()) {
        throw new IllegalArgumentException("specify either --prefix, or --from and --to");
      }
      return KeyRange.prefix(parseKey(prefix.get()));
    }
    Key start = from.isPresent() ? parseKey(from.get()) : Key.EMPTY;
    if (to.isEmpty()) {
      return KeyRange.from(start);
    }
    Key end = parseKey(to.get());
    if (end.compareTo(start) <= 0) {
      throw new IllegalArgumentException("the range is empty: --to must be above --from");
    }
    return KeyRange.of(start, end);
  }

  private void start(String node, KeyRange keys) throws InterruptedException {
    try {
      before.put(node, progress(node));
      var request =
          new ClusterRequest.Compact(
              Optional.of(node),
              Optional.of(HexKeys.format(keys.start())),
              keys.end().map(HexKeys::format));
      var _ = admin.client(at).send(Routes.COMPACT, request);
      record(node, RUNNING, Optional.empty());
    } catch (AdminException failure) {
      record(node, failure.getMessage(), Optional.empty());
    }
  }

  private void poll(String node) throws InterruptedException {
    try {
      Compaction now = progress(node);
      if (now.running() == 0) {
        boolean isAbandoned = now.abandoned() > before.getOrDefault(node, now).abandoned();
        record(node, isAbandoned ? "its disk is too full" : DONE, Optional.of(now.fileBytes()));
      }
    } catch (AdminException failure) {
      record(node, "unknown: " + failure.getMessage(), Optional.empty());
    }
  }

  private Compaction progress(String node) throws AdminException, InterruptedException {
    return send(Routes.COMPACTION, new ClusterRequest.CompactionOf(Optional.of(node)));
  }

  private void record(String node, String state, Optional<Long> bytesAfter) {
    Optional<Long> bytesBefore = Optional.ofNullable(before.get(node)).map(Compaction::fileBytes);
    results.put(node, new Result(node, state, bytesBefore, bytesAfter));
  }

  private List<String> running() {
    return results.values().stream()
        .filter(result -> result.state.equals(RUNNING))
        .map(Result::node)
        .toList();
  }

  private static String cell(Optional<Long> bytes) {
    return bytes.map(String::valueOf).orElse("-");
  }
}
