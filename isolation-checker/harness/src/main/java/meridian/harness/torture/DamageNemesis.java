package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.harness.cluster.ServerCluster;
import meridian.harness.torture.ClusterUnderTest.Fault;
import meridian.harness.torture.Servers.Server;

/// Damages all tables of one server. The fault lasts until they are repaired, so that the next one
/// cannot destroy the last copy of a range.
final class DamageNemesis {
  private static final List<FileDamage> KINDS = List.of(FileDamage.values());
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final String SCRUB_PASSES = "meridian_scrub_passes_total";
  private static final String DAMAGED_RANGES = "meridian_damaged_ranges";

  private interface Condition {
    boolean holds() throws IOException, InterruptedException, AdminException;
  }

  private final Servers servers;
  private final Server server;
  private final String health;
  private final Path folder;

  DamageNemesis(ServerCluster cluster, Servers servers, Server server) {
    this.health = cluster.health(server.slot());
    this.servers = servers;
    this.server = server;
    this.folder = cluster.data(server.number()).resolve("state").resolve("tables");
  }

  Fault inject(Random random) throws IOException, InterruptedException {
    FileDamage kind = KINDS.get(random.nextInt(KINDS.size()));
    boolean isKilled = random.nextBoolean();
    await("written a table", () -> metric(DAMAGED_RANGES) == 0 && !tables().isEmpty());
    if (isKilled) {
      servers.kill(server);
    }
    int damaged = 0;
    for (Path table : tables()) {
      damaged += kind.apply(table, random) ? 1 : 0;
    }
    return new Fault(
        "%s in %d tables of %s %s"
            .formatted(kind.label(), damaged, isKilled ? "killed" : "running", server.name()),
        () -> {
          servers.restart(server);
          awaitRepair(isKilled);
        });
  }

  /// Only a whole scrub finds all damage. A running server may be in the middle of one.
  private void awaitRepair(boolean wasRestarted) throws IOException, InterruptedException {
    var first = new AtomicLong(Long.MAX_VALUE);
    await(
        "scrubbed its tables",
        () -> {
          long passes = metric(SCRUB_PASSES);
          return wasRestarted
              ? passes >= 1
              : passes - first.accumulateAndGet(passes, Math::min) >= 2;
        });
    await("repaired its tables", () -> metric(DAMAGED_RANGES) == 0);
  }

  private List<Path> tables() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".table")).sorted().toList();
    } catch (NoSuchFileException notCreatedOrRetired) {
      return List.of();
    }
  }

  private long metric(String name) throws IOException, InterruptedException, AdminException {
    try (AdminClient admin = AdminClient.of(health, "")) {
      return admin
          .send(Routes.METRICS)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .map(line -> Long.parseLong(line.substring(name.length() + 1)))
          .findFirst()
          .orElseThrow(() -> new IOException("it reports no " + name));
    }
  }

  /// Waits for a condition, unless the server is retired meanwhile.
  private void await(String what, Condition condition) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (servers.all().contains(server)) {
      String cause = "";
      try {
        if (condition.holds()) {
          return;
        }
      } catch (AdminException | IOException starting) {
        cause = " (" + starting.getMessage() + ")";
      }
      if (System.nanoTime() - start > WAIT_MAX.toNanos()) {
        throw new IOException(
            "%s has not %s within %d s%s; its log ends: %s"
                .formatted(
                    server.name(), what, WAIT_MAX.toSeconds(), cause, servers.logTail(server)));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }
}
