package meridian.cli.admin;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.HistoryRequest;
import meridian.admin.RecordJson;
import meridian.admin.Routes;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian admin encrypt`: guides an operator through the replacement of unencrypted servers.
@Command(
    name = "encrypt",
    description = {
      "Guides you through encrypting a running cluster, one server at a time.",
      "It lists which servers encrypt their data, and prints the next safe step. Repeat it after"
          + " each step. It changes nothing itself."
    },
    footerHeading = "%nExample:%n",
    footer = "  meridian admin encrypt --wait --at 127.0.0.1:8101",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class EncryptCommand extends ClusterCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Option(names = "--wait", description = "Wait until the next step is safe.")
  private boolean waits;

  @Override
  void run() throws AdminException, InterruptedException {
    EncryptionGuide guide = guide();
    String reported = "";
    while (waits && guide.action().equals(EncryptionGuide.WAIT)) {
      if (!guide.advice().equals(reported)) {
        reported = guide.advice();
        spec.commandLine().getErr().println(reported);
      }
      Thread.sleep(POLL_INTERVAL);
      guide = guide();
    }
    List<List<String>> table = new ArrayList<>(List.of(List.of("node", "address", "encrypted")));
    for (EncryptionGuide.Server server : guide.servers()) {
      String encrypted = server.encrypted().map(is -> is ? "yes" : "no").orElse("unknown");
      table.add(List.of(server.node(), server.address(), encrypted));
    }
    show(RecordJson.pretty(guide), table);
    if (!isJson() && !isCsv()) {
      PrintWriter out = spec.commandLine().getOut();
      out.println();
      out.println(guide.advice());
      out.flush();
    }
  }

  private EncryptionGuide guide() throws AdminException, InterruptedException {
    return EncryptionGuide.of(map(), send(Routes.STATUS, HistoryRequest.NONE));
  }
}
