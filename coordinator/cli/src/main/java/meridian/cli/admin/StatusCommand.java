package meridian.cli.admin;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.config.Contents;
import meridian.http.Health;
import meridian.server.ExitCode;
import meridian.storage.cells.StoredBytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// `meridian admin status`: which keys each shard has, how much lies there, and who leads it.
@Command(
    name = "status",
    description = {
      "Shows which keys each shard has, how much lies there, who leads it, and how many log entries"
          + " each replica is behind.",
      "A server tells of the shards that it has; name several to see all of a large cluster."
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

  /// What the servers say of one shard.
  private static final class Shard {
    private String keys = "";
    private String stored = "";
    private String leader = "none";
    private final List<String> replicas = new ArrayList<>();

    /// Who leads has all; of the others one is as good as the next.
    void add(String node, JsonObject said) {
      keys = said.getString("keys");
      if (stored.isEmpty() || said.getBoolean("leads")) {
        stored =
            Contents.amount(
                new StoredBytes.Amount(
                    said.getLong("storedBytes"), said.getBoolean("isAllCounted")));
      }
      if (said.getBoolean("leads")) {
        leader = node;
      } else if (leader.equals("none") && said.getBoolean("leaderReached")) {
        leader = "n" + said.getLong("leader");
      }
      replicas.add(node + ":" + said.getLong("lag"));
    }

    List<String> row(int number) {
      return List.of("s" + number, keys, stored, leader, String.join(" ", replicas));
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    SortedMap<Integer, Shard> shards = new TreeMap<>();
    int code = ExitCode.OK;
    for (String address : addresses) {
      try {
        JsonObject said = new JsonObject(admin.call(address).fetch(Health.SHARDS));
        for (Object shard : said.getJsonArray("shards")) {
          JsonObject one = (JsonObject) shard;
          shards
              .computeIfAbsent(one.getInteger("shard"), number -> new Shard())
              .add(said.getString("node"), one);
        }
      } catch (IllegalArgumentException wrong) {
        err.println("error: --at wants HOST:PORT: " + wrong.getMessage());
        return ExitCode.USAGE;
      } catch (OperatorCall.NoAnswer failure) {
        err.println("error: " + failure.getMessage());
        code = ExitCode.UNAVAILABLE;
      } catch (IOException | DecodeException nobody) {
        err.println(
            "error: no server of this release answers at "
                + address
                + ": is it the health address of one?");
        code = ExitCode.UNAVAILABLE;
      }
    }
    if (!shards.isEmpty()) {
      print(shards);
    }
    return code;
  }

  private void print(SortedMap<Integer, Shard> shards) {
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    shards.forEach((number, shard) -> rows.add(shard.row(number)));
    int[] widths = new int[TITLES.size()];
    rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
    PrintWriter out = spec.commandLine().getOut();
    for (List<String> row : rows) {
      out.println(
          IntStream.range(0, widths.length)
              .mapToObj(i -> row.get(i) + " ".repeat(widths[i] - row.get(i).length()))
              .collect(Collectors.joining("  "))
              .stripTrailing());
    }
  }
}
