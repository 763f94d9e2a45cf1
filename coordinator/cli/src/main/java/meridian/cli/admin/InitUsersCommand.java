package meridian.cli.admin;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.UserRequest;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.server.auth.Secrets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian init-users`: creates a cluster's first administrator.
@Command(
    name = "init-users",
    description = {
      "Creates the administrator root and enables authentication.",
      "",
      "Prints a generated password, unless --password-file supplies one:",
      "",
      "  export MERIDIAN_USER=root",
      "  export MERIDIAN_PASSWORD=$(meridian init-users --at localhost:8101)"
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class InitUsersCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The health address of any server. Separate several with commas.")
  private String at = "";

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(names = "--password-file", paramLabel = "FILE", description = UserCommand.PASSWORD_FILE)
  private Optional<Path> file = Optional.empty();

  @Option(names = "--if-absent", description = "Succeed without a change if the cluster has users.")
  private boolean ifAbsent;

  @Override
  public Integer call() throws InterruptedException {
    String password =
        file.map(from -> UserCommand.readPassword(spec, from)).orElseGet(Secrets::generate);
    int code =
        FailureReporter.report(
            spec,
            () -> {
              try (AdminClient client = AdminClient.of(at, tls)) {
                // A cluster without users refuses a login, even that of the future root.
                String answer =
                    client.send(
                        Routes.INIT_USERS,
                        new UserRequest.Password("root", password),
                        client.tokenHeaders());
                spec.commandLine().getOut().println(file.isPresent() ? answer : password);
              } catch (AdminException failure) {
                if (!FailureReporter.needsLogin(failure)) {
                  throw failure;
                } else if (!ifAbsent) {
                  throw new AdminException(
                      ErrorReason.INVALID_ARGUMENT,
                      "the cluster has users already: add more with `meridian admin user add`");
                }
                spec.commandLine().getErr().println("the cluster has users already");
              }
            });
    if (code == ExitCode.OUTCOME_UNKNOWN && file.isEmpty()) {
      // Print the generated password despite the error: this process has the only copy.
      spec.commandLine().getErr().println("if root was created, its password is " + password);
    }
    return code;
  }
}
