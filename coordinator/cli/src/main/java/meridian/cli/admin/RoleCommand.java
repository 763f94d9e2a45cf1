package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.util.List;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `meridian admin role`: rights that several users share.
@Command(
    name = "role",
    description = {
      "Names rights that several users share.",
      "",
      "  meridian admin role add clerk --write cart/ --at localhost:8101",
      "  meridian admin user allow ada --role clerk --at localhost:8101",
      "",
      "A change of a role reaches its users on all nodes within a second."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class RoleCommand extends RightsCommand {
  RoleCommand() {
    super("/roles", "there are no roles");
  }

  @Override
  String describe(JsonObject role) {
    return rights(role);
  }

  @Command(name = "add", description = "Adds a role.")
  int add(@Parameters(paramLabel = "ROLE") String name, @Mixin GrantOptions grants)
      throws InterruptedException {
    return change(name, "add", grants.toJson());
  }

  @Command(name = "allow", description = "Lets a role's users read or write more keys.")
  int allow(@Parameters(paramLabel = "ROLE") String name, @Mixin GrantOptions grants)
      throws InterruptedException {
    return change(name, "allow", grants.toJson());
  }

  @Command(name = "forbid", description = "Takes back all rights that were given for prefixes.")
  int forbid(
      @Parameters(paramLabel = "ROLE", index = "0") String name,
      @Parameters(paramLabel = "PREFIX", index = "1..*", arity = "1..*") List<String> prefixes)
      throws InterruptedException {
    return change(name, "forbid", JsonObject.of("prefixes", array(prefixes)));
  }

  @Command(name = "remove", description = "Removes a role; its users lose it.")
  int remove(@Parameters(paramLabel = "ROLE") String name) throws InterruptedException {
    return change(name, "remove", new JsonObject());
  }
}
