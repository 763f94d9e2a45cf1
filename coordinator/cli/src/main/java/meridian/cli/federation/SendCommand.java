package meridian.cli.federation;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PeerChannel;
import meridian.client.UnknownOutcomeException;
import meridian.exit.ExitCode;
import meridian.model.Value;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian federation send`: sends a message to a peer federation.
@Command(
    name = "send",
    description = {
      "Sends a message to a peer federation, which gets it exactly once and in order.",
      "It needs the server's client address."
    },
    footer = {
      "  meridian federation send bank acme/17 'pay 30' --wait 1m \\",
      "    --at 127.0.0.1:7101 --tls acme/admin"
    })
final class SendCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Wait up to this long for the peer's acknowledgement. A message that is still pending arrives later: do not send it again.")
  private Duration wait = Duration.ZERO;

  @Parameters(index = "0", paramLabel = "PEER", description = "The name of the peer's cluster.")
  private String peer = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The message's name, which your rights must cover.")
  private String name = "";

  @Parameters(index = "2", paramLabel = "BODY", description = "The message's text.")
  private String body = "";

  @Override
  int run() {
    try (Database database = server.database()) {
      PeerChannel channel = database.peer(peer);
      channel.send(name, Value.utf8(body));
      String state = hasArrived(channel) ? "arrived" : "pending";
      format.print(
          JsonObject.of("name", name, "state", state).encode(),
          List.of(List.of("name", "state"), List.of(name, state)),
          spec);
      return ExitCode.OK;
    } catch (UnknownOutcomeException unknown) {
      return fail(
          ExitCode.of(unknown),
          "the message may or may not be sent: before you send it again, wait until `meridian federation status` shows no backlog, and ask the peer whether its inbox has it");
    } catch (MeridianException failure) {
      return fail(ExitCode.of(failure), String.valueOf(failure.getMessage()));
    }
  }

  /// The message is committed, so an error here must not make the caller send it again.
  private boolean hasArrived(PeerChannel channel) {
    try {
      return wait.isPositive() && channel.awaitArrival(name, wait);
    } catch (MeridianException failure) {
      note("warning: the message is sent, but its arrival is unknown: " + failure.getMessage());
      return false;
    }
  }
}
