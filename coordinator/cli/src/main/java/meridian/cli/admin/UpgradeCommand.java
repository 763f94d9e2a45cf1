package meridian.cli.admin;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.RecordJson;
import meridian.admin.Request;
import meridian.admin.Routes;
import meridian.admin.UpgradeStatus;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `meridian admin upgrade`: shows the progress of an upgrade, or finishes it.
@Command(
    name = "upgrade",
    description = {
      "Shows the progress of an upgrade, or finishes it.",
      "Until it is finished, old and new servers can run together, and you can roll back."
    },
    footerHeading = "%nExample:%n",
    footer = "  meridian admin upgrade status --at 127.0.0.1:8101",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class UpgradeCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "status|finish",
      description = {
        "status: each server's version, and what finishing changes. Ask an upgraded server.",
        "finish: enables this release's features, once all servers run it. This is irreversible."
      })
  private String step = "";

  @Override
  void run() throws AdminException, InterruptedException {
    switch (step) {
      case "status" -> print(send(Routes.UPGRADE, new Request.None()));
      case "finish" ->
          printResult("the upgrade is " + send(Routes.FINISH_UPGRADE, new Request.None()));
      default -> throw new IllegalArgumentException("expected status or finish, not " + step);
    }
  }

  private void print(UpgradeStatus status) {
    List<List<String>> table =
        new ArrayList<>(List.of(List.of("node", "region", "state", "version")));
    for (UpgradeStatus.Server server : status.servers()) {
      table.add(
          List.of(server.node(), server.region(), server.up() ? "up" : "down", server.version()));
    }
    show(RecordJson.pretty(status), table);
    if (!isJson() && !isCsv()) {
      explain(status, spec.commandLine().getOut());
    }
  }

  private static void explain(UpgradeStatus status, PrintWriter out) {
    out.println();
    for (UpgradeStatus.Server server : status.servers()) {
      if (!server.clients().isEmpty()) {
        out.println("Clients of " + server.node() + ": " + String.join(", ", server.clients()));
      }
    }
    if (status.pending().isEmpty()) {
      out.println("There is nothing to finish: this release's features are enabled.");
    } else {
      out.println("Finishing enables these features permanently, and prevents a rollback:");
      status
          .pending()
          .forEach(change -> out.println("  " + change.feature() + ": " + change.effect()));
      out.println(
          status
              .obstacle()
              .map(why -> "Not ready: " + why)
              .orElse("Ready for `meridian admin upgrade finish`."));
    }
    out.flush();
  }
}
