package meridian.harness.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.cli.admin.AdminCommand;
import meridian.exit.ExitCode;
import meridian.harness.torture.Servers.Server;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Administers a cluster during fault injection: reads its shard map and runs `meridian admin`,
/// each time at a random server. Not thread-safe.
final class ClusterOperator implements AutoCloseable {
  private static final Duration RETRY = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int OK = 200;

  private final Servers servers;
  private final Random random = new Random();
  private final ObjectMapper json = new ObjectMapper();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).build();
  private final CommandLine admin = new CommandLine(new AdminCommand());

  ClusterOperator(Servers servers) {
    this.servers = servers;
  }

  /// Returns a server's shard map, or empty if the request fails.
  Optional<JsonNode> map(Server server) throws InterruptedException {
    URI uri = URI.create("http://" + servers.address(server) + "/map");
    try {
      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == OK
          ? Optional.of(json.readTree(answer.body()))
          : Optional.empty();
    } catch (IOException down) {
      return Optional.empty();
    }
  }

  /// Waits until a server has a map that satisfies a condition.
  JsonNode awaitMap(Predicate<JsonNode> condition) throws InterruptedException {
    while (true) {
      Optional<JsonNode> map = map(servers.any(random)).filter(condition);
      if (map.isPresent()) {
        return map.get();
      }
      pauseBeforeRetry();
    }
  }

  /// Runs a `meridian admin` command once, to completion.
  ///
  /// @return its error message, or empty if it succeeded
  Optional<String> run(String... command) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("--at", servers.address(servers.any(random))));
    StringWriter errors = new StringWriter();
    admin.setOut(new PrintWriter(new StringWriter())).setErr(new PrintWriter(errors));
    admin.setExecutionExceptionHandler(
        (failure, line, parsed) -> {
          if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
          }
          errors.write(failure.toString());
          return ExitCode.INTERNAL;
        });
    int code = admin.execute(arguments.toArray(String[]::new));
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return code == ExitCode.OK ? Optional.empty() : Optional.of(errors.toString().strip());
  }

  /// Repeats a command until it succeeds. The manual promises that each is safe to retry.
  ///
  /// @param step receives the command and its last error
  void retryUntilSuccess(Consumer<String> step, String... command) throws InterruptedException {
    String line = "admin " + String.join(" ", command);
    step.accept(line);
    for (Optional<String> error = run(command); error.isPresent(); error = run(command)) {
      step.accept(line + ", after " + error.get());
      pauseBeforeRetry();
    }
  }

  void pauseBeforeRetry() throws InterruptedException {
    Thread.sleep(RETRY);
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
