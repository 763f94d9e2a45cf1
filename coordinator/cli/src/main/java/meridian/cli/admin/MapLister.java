package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.Address;
import meridian.client.Endpoint;
import meridian.http.MapOperations;
import meridian.shell.Exit;
import meridian.shell.Listings;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.tls.Certificates;
import meridian.tls.Credentials;

/// Gives a shell the tables of `meridian admin shards` and `meridian admin nodes`, from the first
/// of its coordinators that answers.
public final class MapLister implements Listings.Lister {
  /// How long to wait for one coordinator before asking the next.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  @Override
  public Table shards(Address cluster) {
    return table(new MapCommands.Shards().table(map(cluster)));
  }

  @Override
  public Table nodes(Address cluster) {
    return table(new MapCommands.Nodes().table(map(cluster)));
  }

  private static Table table(List<List<String>> withTitles) {
    return Table.of(withTitles.getFirst(), withTitles.subList(1, withTitles.size()));
  }

  private static JsonObject map(Address cluster) {
    List<String> troubles = new ArrayList<>();
    try (var client = new OperatorClient(certificates(cluster), cluster.login(), PATIENCE)) {
      for (Endpoint endpoint : cluster.endpoints()) {
        try {
          return map(client.send("GET", endpoint.address(), MapOperations.MAP, ""));
        } catch (IOException failed) {
          troubles.add(
              endpoint + ": " + Optional.ofNullable(failed.getMessage()).orElse("nobody answers"));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ShellError(Exit.FAILED, "interrupted");
    }
    throw new ShellError(
        Exit.UNAVAILABLE, "no coordinator shows the map; " + String.join("; ", troubles));
  }

  /// @throws IOException if another coordinator may do better
  private static JsonObject map(HttpResponse<String> answer) throws IOException {
    return switch (answer.statusCode()) {
      case HttpURLConnection.HTTP_OK -> new JsonObject(answer.body());
      case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
          throw new ShellError(Exit.FAILED, answer.body().strip());
      default -> throw new IOException("HTTP " + answer.statusCode() + " " + answer.body().strip());
    };
  }

  private static Optional<Credentials> certificates(Address cluster) {
    try {
      return cluster.tls().isNone()
          ? Optional.empty()
          : Optional.of(Certificates.open(cluster.tls()).current());
    } catch (IllegalArgumentException changedSinceTheStart) {
      throw new ShellError(Exit.FAILED, String.valueOf(changedSinceTheStart.getMessage()));
    }
  }
}
