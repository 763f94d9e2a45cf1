package meridian.cli.federation;

import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian federation`: sets up and administers a federation.
@Command(
    name = "federation",
    description =
        "Sets up and administers a cluster of organizations that do not trust each other.",
    mixinStandardHelpOptions = true,
    subcommands = {
      InitCommand.class,
      StatusCommand.class,
      TablesCommand.class,
      ApproveCommand.class,
      RekeyCommand.class,
      DeposeCommand.class,
      EvidenceCommand.class,
      SendCommand.class,
      InboxCommand.class
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class FederationCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing subcommand: see `meridian federation --help`");
  }
}
