package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import meridian.admin.NodeShards;
import meridian.admin.ReplicaStatus;
import meridian.admin.Routes;
import meridian.config.Contents;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.storage.cells.StoredBytes;
import meridian.table.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// `meridian admin status`: the key range, size, leader and replica lag of each shard.
@Command(
    name = "status",
    description = {
      "Shows each shard's key range, size, leader and replica lag in log entries.",
      "A server reports only its own shards; specify several to cover a large cluster."
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class StatusCommand implements Callable<Integer> {
  private static final List<String> TITLES =
      List.of("shard", "keys", "stored", "leader", "replicas and their lag");

  @Option(
      names = "--at",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description = "The health addresses of servers.")
  private List<String> addresses = List.of();

  @Spec private CommandSpec spec;
  @ParentCommand private AdminCommand admin = new AdminCommand();

  /// The servers' reports on one shard.
  private static final class Shard {
    private String keys = "";
    private String stored = "";
    private String leader = "none";
    private final List<String> replicas = new ArrayList<>();

    /// Prefers the leader's size, which is the most recent.
    void add(String node, ReplicaStatus replica) {
      keys = MapText.readable(replica.keys().orElse(""));
      if (stored.isEmpty() || replica.leads()) {
        stored =
            replica
                .storedBytes()
                .map(
                    bytes ->
                        Contents.amount(
                            new StoredBytes.Amount(bytes, replica.isAllCounted().orElse(true))))
                .orElse(stored);
      }
      if (replica.leads()) {
        leader = node;
      } else if (leader.equals("none") && replica.leaderReached()) {
        leader = "n" + replica.leader();
      }
      replicas.add(node + ":" + replica.lag());
    }

    List<String> row(int number) {
      return List.of("s" + number, keys, stored, leader, String.join(" ", replicas));
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    SortedMap<Integer, Shard> shards = new TreeMap<>();
    int code = ExitCode.OK;
    for (String address : addresses) {
      int result =
          Failures.report(
              spec,
              () -> {
                NodeShards node = admin.client(address).send(Routes.SHARDS);
                for (ReplicaStatus replica : node.shards()) {
                  shards
                      .computeIfAbsent(replica.shard(), _ -> new Shard())
                      .add(node.node(), replica);
                }
              });
      code = Math.max(code, result);
    }
    if (!shards.isEmpty()) {
      print(shards);
    }
    return code;
  }

  private void print(SortedMap<Integer, Shard> shards) {
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    shards.forEach((number, shard) -> rows.add(shard.row(number)));
    TableLayout.print(rows, spec.commandLine().getOut());
  }
}
