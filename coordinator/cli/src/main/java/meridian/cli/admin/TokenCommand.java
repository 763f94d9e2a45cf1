package meridian.cli.admin;

import java.time.Duration;
import meridian.admin.Routes;
import meridian.admin.TokenInfo;
import meridian.admin.UserRequest;
import meridian.exit.ExitCode;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian admin token`: expiring substitutes for a password.
@Command(
    name = "token",
    description = {
      "Manages tokens, which substitute for a user's password until they expire.",
      "",
      "  token=$(meridian admin token add ada --for 8h --at localhost:8101)",
      "  MERIDIAN_USER=ada MERIDIAN_PASSWORD=$token meridian shell",
      "",
      "Users manage their own tokens, and administrators all tokens."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class TokenCommand extends RightsCommand<TokenInfo> {
  TokenCommand() {
    super(Routes.TOKENS, "there are no tokens");
  }

  @Override
  String name(TokenInfo token) {
    return token.name();
  }

  @Override
  String describe(TokenInfo token) {
    return token.id() + "  expires " + token.expires();
  }

  @Command(name = "add", description = "Prints a new token. The cluster stores only its hash.")
  int add(
      @Parameters(paramLabel = "USER", description = "The user for whom the token logs in.")
          String name,
      @Option(
              names = "--for",
              paramLabel = "TIME",
              converter = DurationConverter.class,
              defaultValue = "1h",
              description =
                  "How long the token is valid, such as 15m or 8h, and at most 366d (default:"
                      + " ${DEFAULT-VALUE}).")
          Duration life)
      throws InterruptedException {
    return print(
        Routes.ADD_TOKEN,
        new UserRequest.AddToken(name, life.toMillis()),
        token -> {
          spec.commandLine().getErr().println("token " + describe(token));
          return token.token().orElseThrow();
        });
  }

  @Command(name = "revoke", description = "Revokes a token, for open connections too.")
  int revoke(
      @Parameters(
              paramLabel = "USER",
              index = "0",
              description = "The user for whom the token logs in.")
          String name,
      @Parameters(
              paramLabel = "ID",
              index = "1",
              description = "The token's ID, as shown by `admin token list`.")
          String id)
      throws InterruptedException {
    return change(Routes.REVOKE_TOKEN, new UserRequest.RevokeToken(name, id));
  }
}
