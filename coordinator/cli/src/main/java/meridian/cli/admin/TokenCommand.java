package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import meridian.config.Section;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `meridian admin token`: secrets that stand for a password until they expire.
@Command(
    name = "token",
    description = {
      "Makes secrets that stand for a user's password until they expire.",
      "",
      "  token=$(meridian admin token add ada --for 8h --at localhost:8101)",
      "  MERIDIAN_USER=ada MERIDIAN_PASSWORD=$token meridian shell",
      "",
      "Users manage their own tokens, and administrators those of all."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class TokenCommand extends RightsCommand {
  TokenCommand() {
    super("/tokens", "there are no tokens");
  }

  @Override
  String describe(JsonObject token) {
    return token.getString("id") + "  expires " + token.getString("expires");
  }

  @Command(name = "add", description = "Prints a new token. The cluster keeps only its hash.")
  int add(
      @Parameters(paramLabel = "USER") String name,
      @Option(
              names = "--for",
              paramLabel = "TIME",
              defaultValue = "1h",
              description = "How long it lasts: 15m, 8h, up to 366d (${DEFAULT-VALUE}).")
          String life)
      throws InterruptedException {
    return change(
        name,
        "add",
        JsonObject.of("millis", millis(life)),
        said -> {
          JsonObject token = new JsonObject(said);
          spec.commandLine().getErr().println("token " + describe(token));
          return token.getString("token");
        });
  }

  private long millis(String life) {
    try {
      return life.matches("\\d{1,9}d")
          ? Duration.parse("P" + life).toMillis()
          : TimeUnit.MICROSECONDS.toMillis(Section.micros(life));
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), "--for: " + wrong.getMessage(), wrong);
    }
  }

  @Command(name = "revoke", description = "Ends a token, for open connections too.")
  int revoke(
      @Parameters(paramLabel = "USER", index = "0") String name,
      @Parameters(paramLabel = "ID", index = "1", description = "As list shows it.") String id)
      throws InterruptedException {
    return change(name, "revoke", JsonObject.of("id", id));
  }
}
