package meridian.harness.torture;

import java.io.IOException;
import java.util.Random;
import java.util.function.Consumer;
import meridian.harness.torture.Servers.Server;
import tools.jackson.databind.JsonNode;

/// Replaces the servers of a cluster, one at a time. Each method returns only when the old server
/// is retired, which the cluster allows once no shard has a replica on it. This ensures that a
/// shard has replaced one lost replica before the test deletes another.
final class ServerChanges implements AutoCloseable {
  private final Servers servers;
  private final ClusterOperator operator;

  ServerChanges(Servers servers) {
    this.servers = servers;
    this.operator = new ClusterOperator(servers);
  }

  /// Adds a server in the region of an existing one, which is then drained and retired.
  String join(Random random, Consumer<String> step) throws IOException, InterruptedException {
    Server old = servers.any(random);
    Server fresh = servers.join(old.region());
    awaitJoined(fresh, step);
    operator.retryUntilSuccess(step, "drain", old.name());
    servers.retiring(old);
    // Drain again if retiring fails: a split that began before the drain may have left a new
    // replica on the old server.
    for (var error = operator.run("retire", old.name());
        error.isPresent();
        error = operator.run("retire", old.name())) {
      step.accept("admin retire %s, after %s".formatted(old.name(), error.get()));
      operator.pauseBeforeRetry();
      var _ = operator.run("drain", old.name());
    }
    step.accept("waiting for the retired server %s to exit".formatted(old.name()));
    while (!servers.hasRetired(old)) {
      operator.pauseBeforeRetry();
    }
    servers.remove(old);
    return "%s joined; %s was drained and retired".formatted(fresh.name(), old.name());
  }

  /// Deletes a server's data, starts a replacement, and waits until it has taken over the replicas.
  String replaceDisk(Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    Server lost = servers.any(random);
    Server fresh = servers.replace(lost);
    awaitJoined(fresh, step);
    step.accept("waiting for %s to take the replicas of %s".formatted(fresh.name(), lost.name()));
    operator.awaitMap(map -> isRetired(map, lost));
    return "%s lost its disk; %s replaced it".formatted(lost.name(), fresh.name());
  }

  private void awaitJoined(Server fresh, Consumer<String> step)
      throws IOException, InterruptedException {
    while (operator.map(fresh).isEmpty()) {
      step.accept(
          "waiting for %s to join; its log ends: %s"
              .formatted(fresh.name(), servers.logTail(fresh)));
      servers.retryJoin(fresh);
      operator.pauseBeforeRetry();
    }
    servers.joined(fresh);
  }

  private static boolean isRetired(JsonNode map, Server server) {
    for (JsonNode node : map.path("nodes")) {
      if (node.path("node").asString().equals(server.name())) {
        return node.path("state").asString().equals("retired");
      }
    }
    return false;
  }

  @Override
  public void close() {
    operator.close();
  }
}
