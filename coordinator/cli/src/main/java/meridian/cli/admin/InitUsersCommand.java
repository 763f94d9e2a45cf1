package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.http.UserOperations;
import meridian.login.Secrets;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian init-users`: makes a cluster's first administrator.
@Command(
    name = "init-users",
    description = {
      "Makes the administrator root, and closes a cluster to all but its users.",
      "",
      "It prints root's new password, unless a file has one:",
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
      description = "The health address of any server.")
  private String at = "";

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description = "Certificates for https://HOST:PORT, as for admin; or MERIDIAN_TLS.",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(names = "--password-file", paramLabel = "FILE", description = UserCommand.PASSWORD_FILE)
  private Optional<Path> file = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    String password =
        file.map(from -> UserCommand.readPassword(spec, from)).orElseGet(Secrets::draw);
    int code =
        OperatorCall.to(spec, at, tls)
            .post(
                "/users/root/init",
                JsonObject.of(UserOperations.PASSWORD, password).encode(),
                said -> file.isPresent() ? said : password,
                "--at wants HOST:PORT: ");
    if (code == ExitCode.UNAVAILABLE && file.isEmpty()) {
      // Only the answer may be lost, and then nobody else knows the password.
      spec.commandLine()
          .getErr()
          .println("if root was made after all, its password is " + password);
    }
    return code;
  }
}
