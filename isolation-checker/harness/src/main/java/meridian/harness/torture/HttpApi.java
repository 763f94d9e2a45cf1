package meridian.harness.torture;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import meridian.harness.workload.ClientOutcome;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Calls the gateways' key-value API. Thread-safe.
final class HttpApi implements AutoCloseable {
  /// The outcome of a commit whose condition failed (HTTP 409). It proves that earlier calls with
  /// the same request id did not commit either. An "unavailable" response (503) says nothing about
  /// earlier calls.
  static final ClientOutcome<JsonNode> CONFLICT = new ClientOutcome.Aborted<>("a condition failed");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final Supplier<String> address;

  /// @param address chooses the gateway for a call
  HttpApi(Supplier<String> address) {
    this.address = address;
  }

  /// @throws IllegalStateException if the call fails in a way that no fault explains
  ClientOutcome<JsonNode> call(String name, Map<String, ?> fields) {
    var body = JSON.createObjectNode().put("timeout", Torture.TIMEOUT.toMillis() + "ms");
    fields.forEach(body::putPOJO);
    var request =
        HttpRequest.newBuilder(URI.create("http://" + address.get() + "/v1/" + name))
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    try {
      var response = client.send(request, HttpResponse.BodyHandlers.ofString());
      return switch (response.statusCode()) {
        case 200 -> new ClientOutcome.Committed<>(JSON.readTree(response.body()));
        case 409 -> CONFLICT;
        case 503 -> new ClientOutcome.Aborted<>(response.body());
        case 504 -> new ClientOutcome.Unknown<>(response.body());
        default -> throw new IllegalStateException(name + ": " + response.body());
      };
    } catch (IOException disconnected) {
      return new ClientOutcome.Unknown<>(disconnected.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new ClientOutcome.Unknown<>("interrupted");
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
