package meridian.cli.federation;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PeerChannel;
import meridian.exit.ExitCode;
import meridian.history.Names;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `meridian federation inbox`: lists the messages from a peer federation.
@Command(
    name = "inbox",
    description = {
      "Lists the messages from a peer federation, in order.",
      "It needs the server's client address."
    },
    footer = "  meridian federation inbox trade --after 41 --at 127.0.0.1:7201 --tls bank1/admin")
final class InboxCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Option(
      names = "--after",
      paramLabel = "NUMBER",
      description = "Skip the messages up to this one.")
  private long after;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "List at most this many (default: 100).")
  private int limit = 100;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "If there is no such message, wait up to this long for one.")
  private Duration wait = Duration.ZERO;

  @Parameters(paramLabel = "PEER", description = "The name of the peer's cluster.")
  private String peer = "";

  @Override
  int run() throws InterruptedException {
    if (after < 0 || limit < 1) {
      throw new IllegalArgumentException("--after: 0 or more; --limit: 1 or more");
    }
    requirePeer();
    try (Database database = server.database()) {
      print(database.peer(peer).receive(after, limit, wait));
      return ExitCode.OK;
    } catch (MeridianException failure) {
      return fail(ExitCode.of(failure), String.valueOf(failure.getMessage()));
    }
  }

  /// A mistyped name must not look like an empty inbox.
  private void requirePeer() throws InterruptedException {
    Set<String> peers;
    try (AdminClient client = server.client()) {
      peers =
          ApproveCommand.approvedIn(client.send(Routes.FEDERATION_APPROVALS))
              .peers()
              .ids()
              .keySet();
    } catch (AdminException unknown) {
      return; // Only the server of shard 0 can tell, and any server may read the inbox.
    }
    if (!peers.contains(peer)) {
      throw new IllegalArgumentException(
          "the federation has no peer '%s': expected one of %s".formatted(peer, peers));
    }
  }

  private void print(List<PeerChannel.Received> messages) {
    var json = new JsonArray();
    var rows = new ArrayList<>(List.of(List.of("number", "name", "body")));
    for (PeerChannel.Received one : messages) {

      String name = one.name();
      String body = Names.of(one.body().unsafeBytes());
      json.add(JsonObject.of("number", one.number(), "name", name, "body", body));
      // Another organization has chosen these bytes, so a terminal must not interpret them.
      rows.add(
          Stream.of(Long.toString(one.number()), name, body)
              .map(text -> isTable() ? text.replaceAll("\\p{Cc}", "?") : text)
              .toList());
    }
    format.print(json.encode(), rows, spec);
  }
}
