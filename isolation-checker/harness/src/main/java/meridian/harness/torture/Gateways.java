package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.harness.cluster.Processes;
import meridian.net.HostPort;

/// Two gateway processes in front of a cluster. At most one of them is down at a time.
final class Gateways implements AutoCloseable {
  private static final List<String> NAMES = List.of("gateway1", "gateway2");
  private static final Pattern READY = Pattern.compile("(\\S+) \\(PostgreSQL\\), (\\S+) \\(HTTP");
  private static final Pattern ETCD = Pattern.compile("(\\S+) \\(etcd");
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 50;

  private final ClusterUnderTest cluster;
  private final boolean servesEtcd;
  private final Processes processes;
  private final Map<String, Addresses> running = new ConcurrentHashMap<>();
  private final HttpApi http = new HttpApi(() -> any().http());

  private record Addresses(String postgres, String http, Optional<HostPort> etcd) {}

  Gateways(ClusterUnderTest cluster, Path folder, boolean servesEtcd) {
    this.servesEtcd = servesEtcd;
    this.cluster = cluster;
    this.processes = new Processes(folder);
  }

  /// Starts the gateways that are not running, each on new ports, and waits until they listen.
  void start() throws IOException, InterruptedException {
    Map<String, Integer> logOffsets = new TreeMap<>();
    for (String name : NAMES) {
      if (!running.containsKey(name)) {
        logOffsets.put(name, processes.said(name).length());
        List<String> arguments =
            new ArrayList<>(
                List.of(
                    "gateway",
                    "--connect=" + cluster.endpoints(NAMES.indexOf(name)),
                    "--postgres=127.0.0.1:0",
                    "--http=127.0.0.1:0"));
        if (servesEtcd) {
          arguments.add("--etcd=127.0.0.1:0");
        }
        processes.start(name, arguments.toArray(String[]::new));
      }
    }
    for (var started : logOffsets.entrySet()) {
      running.put(started.getKey(), awaitReady(started.getKey(), started.getValue()));
    }
  }

  private Addresses awaitReady(String name, int logOffset)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + START_TIMEOUT.toNanos();
    while (processes.isAlive(name) && System.nanoTime() < end) {
      String said = processes.said(name).substring(logOffset);
      var ready = READY.matcher(said);
      Optional<HostPort> etcd =
          ETCD.matcher(said).results().findFirst().map(found -> HostPort.parse(found.group(1)));
      if (ready.find() && etcd.isPresent() == servesEtcd) {
        return new Addresses(ready.group(1), ready.group(2), etcd);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    throw new IOException(name + " did not start: " + processes.said(name).substring(logOffset));
  }

  /// Kills a random gateway and returns its name.
  String killOne(Random random) throws InterruptedException {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    running.remove(name);
    processes.kill(name);
    return name;
  }

  HttpApi http() {
    return http;
  }

  /// Returns the etcd port of a random gateway.
  HostPort etcd() {
    return any().etcd().orElseThrow();
  }

  Connection connectPostgres() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + any().postgres() + "/meridian?socketTimeout=90", "torture", "");
  }

  private Addresses any() {
    List<Addresses> all = List.copyOf(running.values());
    return all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  List<String> unexpectedExits() {
    return running.keySet().stream()
        .filter(name -> !processes.isAlive(name))
        .map(name -> name + " exited unexpectedly: see " + processes.log(name))
        .toList();
  }

  @Override
  public void close() {
    http.close();
    processes.close();
  }
}
