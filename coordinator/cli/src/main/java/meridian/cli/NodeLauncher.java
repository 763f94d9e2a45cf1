package meridian.cli;

import java.io.IOException;
import meridian.config.BadConfig;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.federation.process.FederatedProcess;
import meridian.server.NodeRunner;
import meridian.server.ProcessFailure;
import meridian.storage.StoreUnusable;
import picocli.CommandLine.Model.CommandSpec;

/// Runs a configured node for the `server` and `coordinator` commands.
final class NodeLauncher {
  private NodeLauncher() {}

  /// Prints the configuration, or runs the node until it is stopped.
  ///
  /// @return the exit code
  /// @throws NodeRejectedException if the cluster does not admit the node
  static int run(NodeConfig config, boolean printConfig, CommandSpec spec)
      throws InterruptedException {
    var out = spec.commandLine().getOut();
    if (printConfig) {
      out.print(config.effective());
      out.flush();
      return ExitCode.OK;
    }
    try {
      if (config.federation().isPresent()) {
        new FederatedProcess(config, out).run();
      } else {
        new NodeRunner(config, out).run();
      }
      return ExitCode.OK;
    } catch (BadConfig | IOException | StoreUnusable failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }
}
