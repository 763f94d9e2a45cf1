package meridian.cli.admin;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterStatus;
import meridian.admin.HistoryRequest;
import meridian.admin.RecordJson;
import meridian.exit.ExitCode;
import meridian.server.monitor.SampleHistory;
import meridian.shell.ShellRunner;
import meridian.terminal.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian admin top`: a live view of the cluster.
@Command(
    name = "top",
    description = {
      "Shows the load of servers and shards, refreshed every two seconds.",
      "Rates cover the last ten seconds. Without a terminal, it prints one view."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian admin top --at 127.0.0.1:8101",
      "  meridian admin top --at 127.0.0.1:8101 --count 30 --format json"
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class TopCommand extends ClusterCommand {
  private static final String CLEAR_SCREEN = "\033[H\033[J";
  private static final int SHARDS_MAX = 10;
  private static final long HISTORY_MILLIS = 30_000;

  @Option(names = "--count", paramLabel = "N", description = "Exit after N views.")
  private Optional<Integer> count = Optional.empty();

  @Override
  void run() throws AdminException, InterruptedException {
    boolean isLive = ShellRunner.isTerminal() && !isJson() && !isCsv();
    int views = count.orElse(isLive ? Integer.MAX_VALUE : 1);
    if (views < 1) {
      throw new IllegalArgumentException("--count expects 1 or more");
    }
    PrintWriter out = spec.commandLine().getOut();
    for (int view = 0; view < views; view++) {
      Thread.sleep(view == 0 ? 0 : SampleHistory.INTERVAL_MILLIS);
      var collector =
          new StatusCollector(
              admin,
              new HistoryRequest(Optional.of(System.currentTimeMillis() - HISTORY_MILLIS), false));
      collector.ask(at);
      ClusterStatus status = collector.finish().orElseThrow();
      List<List<String>> servers = StatusTables.servers(status);
      if (isJson() || isCsv()) {
        show(RecordJson.write(status).encode(), servers.subList(view == 0 ? 0 : 1, servers.size()));
      } else {
        out.print(isLive ? CLEAR_SCREEN : "");
        StatusTables.printVerdict(status, out);
        out.println();
        TableLayout.print(servers, out);
        out.println();
        TableLayout.print(StatusTables.busiestShards(status, SHARDS_MAX), out);
        out.flush();
      }
    }
  }
}
