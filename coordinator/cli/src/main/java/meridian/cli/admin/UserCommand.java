package meridian.cli.admin;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.admin.Routes;
import meridian.admin.UserInfo;
import meridian.admin.UserRequest;
import meridian.config.ClusterFile;
import meridian.exit.ExitCode;
import meridian.files.SecretFile;
import meridian.server.auth.Secrets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `meridian admin user`: manages users and their rights.
@Command(
    name = "user",
    description = {
      "Manages users and their rights.",
      "",
      "A new cluster has no users and allows every request. Creating the first user, an"
          + " administrator, enables authentication:",
      "",
      "  meridian init-users --at localhost:8101",
      "  export MERIDIAN_USER=root MERIDIAN_PASSWORD=...",
      "  meridian admin user add ada --write cart/ --read price/ --at localhost:8101",
      "  meridian shell --connect meridian://ada:PASSWORD@localhost:7101",
      "",
      "A PREFIX is text, a tuple such as '(\"order\", 42)', or 0x and hexadecimal digits; ''"
          + " matches all keys. Write access includes read access. Changes reach all nodes within a second."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class UserCommand extends RightsCommand<UserInfo> {
  static final String PASSWORD_FILE =
      "Read the password from this file's first line; '-' is standard input.";

  UserCommand() {
    super(Routes.USERS, "there are no users: authentication is disabled");
  }

  @Override
  String name(UserInfo user) {
    return user.name();
  }

  @Override
  String describe(UserInfo user) {
    return user.admin()
        ? "administrator"
        : rights(user.read(), user.write(), user.adminOf(), user.roles());
  }

  @Command(name = "add", description = "Adds a user, and prompts for the password.")
  int add(
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name,
      @Option(names = "--admin", description = "Make the user an administrator.") boolean isAdmin,
      @Mixin GrantOptions grants,
      @Option(names = "--role", paramLabel = "ROLE", description = "Grant this role.")
          List<String> roles,
      @Option(
              names = "--no-password",
              description =
                  "Give the user no password, so that it logs in only with a certificate or a"
                      + " token.")
          boolean hasNoPassword,
      @Option(names = "--if-absent", description = "Succeed without a change if the user exists.")
          boolean ifAbsent,
      @Option(
              names = "--once",
              description =
                  "Succeed without a change if the user exists or was ever removed, so that a"
                      + " setup script that runs again does not bring back a removed user.")
          boolean isOnce,
      @Option(names = "--password-file", paramLabel = "FILE", description = PASSWORD_FILE)
          Optional<Path> file)
      throws InterruptedException {
    if (hasNoPassword && file.isPresent()) {
      throw usage("specify --no-password or --password-file, not both");
    }
    if (ifAbsent && isListed(name)) {
      spec.commandLine().getErr().println(name + " exists already");
      return ExitCode.OK;
    }
    String password = hasNoPassword ? Secrets.generate() : askPassword(name, file);
    UserRequest.Allow rights = grants.request(name, orEmpty(roles));
    return change(
        isOnce ? Routes.ADD_USER_ONCE : Routes.ADD_USER,
        new UserRequest.AddUser(
            name,
            password,
            isAdmin,
            rights.read(),
            rights.write(),
            rights.adminOf(),
            rights.roles()));
  }

  @Command(name = "allow", description = "Lets a user read or write more keys.")
  int allow(
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name,
      @Mixin GrantOptions grants,
      @Option(names = "--role", paramLabel = "ROLE", description = "Grant this role.")
          List<String> roles)
      throws InterruptedException {
    return change(Routes.ALLOW_USER, grants.request(name, orEmpty(roles)));
  }

  @Command(
      name = "forbid",
      description = "Revokes a user's roles, or the rights that were granted for some prefixes.")
  int forbid(
      @Parameters(paramLabel = "NAME", index = "0", description = "The user's name.") String name,
      @Parameters(
              paramLabel = "PREFIX",
              index = "1..*",
              arity = "0..*",
              description = "A prefix whose rights to revoke, as it was granted.")
          List<String> prefixes,
      @Option(names = "--role", paramLabel = "ROLE", description = "Revoke this role.")
          List<String> roles)
      throws InterruptedException {
    if (orEmpty(prefixes).isEmpty() && orEmpty(roles).isEmpty()) {
      throw usage("name a PREFIX or a --role to revoke");
    }
    return change(
        Routes.FORBID_USER, new UserRequest.Forbid(name, orEmpty(prefixes), orEmpty(roles)));
  }

  @Command(
      name = "password",
      description = "Changes a password: your own, or any as an administrator.")
  int password(
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name,
      @Option(names = "--password-file", paramLabel = "FILE", description = PASSWORD_FILE)
          Optional<Path> file)
      throws InterruptedException {
    return change(Routes.SET_PASSWORD, new UserRequest.Password(name, askPassword(name, file)));
  }

  @Command(name = "remove", description = "Removes a user.")
  int remove(@Parameters(paramLabel = "NAME", description = "The user's name.") String name)
      throws InterruptedException {
    return change(Routes.REMOVE_USER, new UserRequest.Remove(name));
  }

  /// The first line of a file, or of standard input for `-`.
  static String readPassword(CommandSpec spec, Path file) {
    try (InputStream in = file.equals(Path.of("-")) ? System.in : Files.newInputStream(file)) {
      return SecretFile.read(in);
    } catch (IOException unreadable) {
      throw new ParameterException(
          spec.commandLine(),
          file + " cannot be read: " + ClusterFile.explain(unreadable),
          unreadable);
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
    char[] again = console.readPassword("repeat the password: ");
    if (!Arrays.equals(once, again)) {
      throw new ParameterException(spec.commandLine(), "the passwords do not match");
    }
    return new String(once);
  }
}
