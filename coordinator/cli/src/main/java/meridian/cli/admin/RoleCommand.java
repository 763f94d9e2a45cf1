package meridian.cli.admin;

import java.util.List;
import meridian.admin.RoleInfo;
import meridian.admin.Routes;
import meridian.admin.UserRequest;
import meridian.exit.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `meridian admin role`: rights that several users share.
@Command(
    name = "role",
    description = {
      "Manages roles, which are named sets of rights.",
      "",
      "  meridian admin role add clerk --write cart/ --at localhost:8101",
      "  meridian admin user allow ada --role clerk --at localhost:8101",
      "",
      "A change of a role reaches its users on all nodes within a second."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class RoleCommand extends RightsCommand<RoleInfo> {
  RoleCommand() {
    super(Routes.ROLES, "there are no roles");
  }

  @Override
  String name(RoleInfo role) {
    return role.name();
  }

  @Override
  String describe(RoleInfo role) {
    return rights(role.read(), role.write(), role.adminOf(), List.of());
  }

  @Command(name = "add", description = "Adds a role.")
  int add(
      @Parameters(paramLabel = "ROLE", description = "The role's name.") String name,
      @Mixin GrantOptions grants)
      throws InterruptedException {
    return change(Routes.ADD_ROLE, grants.request(name, List.of()));
  }

  @Command(name = "allow", description = "Lets a role's users read or write more keys.")
  int allow(
      @Parameters(paramLabel = "ROLE", description = "The role's name.") String name,
      @Mixin GrantOptions grants)
      throws InterruptedException {
    return change(Routes.ALLOW_ROLE, grants.request(name, List.of()));
  }

  @Command(
      name = "forbid",
      description = "Revokes the rights that a role was granted for some prefixes.")
  int forbid(
      @Parameters(paramLabel = "ROLE", index = "0", description = "The role's name.") String name,
      @Parameters(
              paramLabel = "PREFIX",
              index = "1..*",
              arity = "1..*",
              description = "A prefix whose rights to revoke, as it was granted.")
          List<String> prefixes)
      throws InterruptedException {
    return change(Routes.FORBID_ROLE, new UserRequest.Forbid(name, prefixes, List.of()));
  }

  @Command(name = "remove", description = "Removes a role; its users lose it.")
  int remove(@Parameters(paramLabel = "ROLE", description = "The role's name.") String name)
      throws InterruptedException {
    return change(Routes.REMOVE_ROLE, new UserRequest.Remove(name));
  }
}
