package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.login.Secrets;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `meridian admin user`: who may use a cluster, and for what.
@Command(
    name = "user",
    description = {
      "Says who may use a cluster, and for what.",
      "",
      "A new cluster has no users, and everybody who reaches it may do everything. The first user is"
          + " an administrator; from then on everybody needs a name and a password:",
      "",
      "  meridian init-users --at localhost:8101",
      "  export MERIDIAN_USER=root MERIDIAN_PASSWORD=...",
      "  meridian admin user add ada --write cart/ --read price/ --at localhost:8101",
      "  meridian shell --connect meridian://ada:PASSWORD@localhost:7101",
      "",
      "A PREFIX is the beginning of keys, as text or as 0x and hexadecimal digits; '' is that of all"
          + " keys. Whoever may write may read, too. A change has effect on all nodes within a second."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class UserCommand extends RightsCommand {
  static final String PASSWORD_FILE = "Has the password in its first line; '-' is standard input.";

  UserCommand() {
    super("/users", "there are no users: everybody who reaches the cluster may do everything");
  }

  @Override
  String describe(JsonObject user) {
    return user.getBoolean("admin") ? "administrator" : rights(user);
  }

  @Command(name = "add", description = "Adds a user. The password is asked for.")
  int add(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--admin", description = "May do everything, and say what others may.")
          boolean isAdmin,
      @Mixin GrantOptions grants,
      @Option(names = "--role", paramLabel = "ROLE", description = "Has the rights of this role.")
          List<String> roles,
      @Option(names = "--no-password", description = "Logs in by certificate or token only.")
          boolean hasNoPassword,
      @Option(names = "--password-file", paramLabel = "FILE", description = PASSWORD_FILE)
          Optional<Path> file)
      throws InterruptedException {
    if (hasNoPassword && file.isPresent()) {
      throw usage("say --no-password or --password-file, not both");
    }
    String password = hasNoPassword ? Secrets.draw() : askPassword(name, file);
    return change(
        name,
        "add",
        grants.toJson().put("roles", array(roles)).put("admin", isAdmin).put("password", password));
  }

  @Command(name = "allow", description = "Lets a user read or write more keys.")
  int allow(
      @Parameters(paramLabel = "NAME") String name,
      @Mixin GrantOptions grants,
      @Option(names = "--role", paramLabel = "ROLE", description = "Has the rights of this role.")
          List<String> roles)
      throws InterruptedException {
    return change(name, "allow", grants.toJson().put("roles", array(roles)));
  }

  @Command(name = "forbid", description = "Takes back roles, and all rights given for prefixes.")
  int forbid(
      @Parameters(paramLabel = "NAME", index = "0") String name,
      @Parameters(paramLabel = "PREFIX", index = "1..*", arity = "0..*") List<String> prefixes,
      @Option(names = "--role", paramLabel = "ROLE", description = "Loses this role.")
          List<String> roles)
      throws InterruptedException {
    if (array(prefixes).isEmpty() && array(roles).isEmpty()) {
      throw usage("name a PREFIX or a --role to take back");
    }
    return change(
        name, "forbid", JsonObject.of("prefixes", array(prefixes), "roles", array(roles)));
  }

  @Command(
      name = "password",
      description = "Changes a password: your own, or any as an administrator.")
  int password(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--password-file", paramLabel = "FILE", description = PASSWORD_FILE)
          Optional<Path> file)
      throws InterruptedException {
    return change(name, "password", new JsonObject().put("password", askPassword(name, file)));
  }

  @Command(name = "remove", description = "Removes a user.")
  int remove(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
    return change(name, "remove", new JsonObject());
  }

  /// The first line of a file, or of standard input for `-`.
  static String readPassword(CommandSpec spec, Path file) {
    try (InputStream in = file.equals(Path.of("-")) ? System.in : Files.newInputStream(file)) {
      return Secrets.firstLine(in);
    } catch (IOException unreadable) {
      throw new ParameterException(
          spec.commandLine(), file + " cannot be read: " + unreadable, unreadable);
    }
  }

  private String askPassword(String name, Optional<Path> file) {
    if (file.isPresent()) {
      return readPassword(spec, file.get());
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new ParameterException(
          spec.commandLine(), "there is no terminal to ask for the password: use --password-file");
    }
    char[] once = console.readPassword("password of %s: ", name);
    char[] again = console.readPassword("once more: ");
    if (!Arrays.equals(once, again)) {
      throw new ParameterException(spec.commandLine(), "these were two different passwords");
    }
    return new String(once);
  }
}
