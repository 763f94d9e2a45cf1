package meridian.harness.torture;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.exit.ExitCode;
import meridian.harness.cluster.Processes;
import meridian.harness.cluster.ServerCluster;
import meridian.net.HostPort;

/// The current server processes of a cluster. Faults and reconfigurations act on them from
/// different threads, so a server may be gone by the time that its fault is reverted.
final class Servers {
  private static final Duration START_MAX = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// @param slot the number of the server's listening address in the [ServerCluster]
  /// @param replaces the name of the server that this one replaces after a disk loss, if any
  record Server(int number, int slot, String region, Optional<String> replaces) {
    String name() {
      return ServerCluster.name(number);
    }
  }

  private final ServerCluster cluster;
  private final Processes processes;
  private final List<Server> present = new ArrayList<>();
  private final Set<Server> killed = new HashSet<>();
  private final Set<Server> joining = new HashSet<>();
  private final Set<Server> retiring = new HashSet<>();
  private final List<String> earlierExits = new ArrayList<>();
  private int numberLast;

  Servers(ServerCluster cluster) {
    this.cluster = cluster;
    this.processes = cluster.processes();
    this.numberLast = cluster.nodes();
    for (int node = 1; node <= numberLast; node++) {
      present.add(new Server(node, node, cluster.regionOf(node), Optional.empty()));
    }
  }

  synchronized List<Server> all() {
    return List.copyOf(present);
  }

  synchronized Server any(Random random) {
    return present.get(random.nextInt(present.size()));
  }

  /// Where clients and operators reach a server.
  String address(Server server) {
    return cluster.address(server.slot);
  }

  /// Whether a server runs, and is not joining.
  synchronized boolean isSettled(Server server) {
    return isAlive(server) && !joining.contains(server);
  }

  private boolean isAlive(Server server) {
    return processes.isAlive(server.name());
  }

  synchronized void kill(Server server) throws InterruptedException {
    if (present.contains(server)) {
      unexpectedExit(server).ifPresent(earlierExits::add);
      processes.kill(server.name());
      killed.add(server);
    }
  }

  synchronized void restart(Server server) throws IOException {
    if (killed.remove(server)) {
      start(server);
    }
  }

  /// Waits up to a minute until each given server accepts connections or has exited.
  void awaitListening(List<Server> some) throws InterruptedException {
    long end = System.nanoTime() + START_MAX.toNanos();
    for (Server server : some) {
      while (isAlive(server) && !isListening(server) && System.nanoTime() < end) {
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private boolean isListening(Server server) {
    HostPort address = HostPort.parse(address(server));
    try (Socket probe = new Socket(address.host(), address.port())) {
      return probe.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }

  /// Sends a signal to a server, unless it has ended.
  void signal(Server server, String signal) throws IOException, InterruptedException {
    try {
      if (isAlive(server)) {
        processes.signal(server.name(), signal);
      }
    } catch (IOException failure) {
      if (!processes.endsWithin(server.name(), 1)) {
        throw failure;
      }
    }
  }

  private void start(Server server) throws IOException {
    if (server.number <= cluster.nodes()) {
      cluster.startNode(server.number);
    } else {
      List<String> more =
          server.replaces.map(lost -> List.of("--replaces", lost)).orElse(List.of());
      cluster.startJoiner(server.number, server.slot, server.region, more);
    }
  }

  /// Starts a new server at the unused address.
  synchronized Server join(String region) throws IOException {
    int free =
        IntStream.rangeClosed(1, cluster.nodes() + 1)
            .filter(slot -> present.stream().noneMatch(server -> server.slot == slot))
            .findFirst()
            .orElseThrow();
    return add(new Server(++numberLast, free, region, Optional.empty()));
  }

  /// Kills a server, deletes its data, and starts its replacement at the same address.
  synchronized Server replace(Server lost) throws IOException, InterruptedException {
    remove(lost);
    return add(new Server(++numberLast, lost.slot, lost.region, Optional.of(lost.name())));
  }

  private Server add(Server server) throws IOException {
    start(server);
    present.add(server);
    joining.add(server);
    return server;
  }

  /// Starts a joining server again if the cluster could not admit it, as a supervisor would.
  synchronized void retryJoin(Server server) throws IOException {
    if (!killed.contains(server) && wasNotAdmitted(server)) {
      start(server);
    }
  }

  private boolean wasNotAdmitted(Server server) {
    return joining.contains(server) && hasEndedWith(server, ExitCode.IO);
  }

  /// Marks a server as joined. A failed start is an error from now on.
  synchronized void joined(Server server) {
    joining.remove(server);
  }

  /// Marks a server as retiring, so that its exit on retirement is not an error.
  synchronized void retiring(Server server) {
    retiring.add(server);
  }

  synchronized boolean hasRetired(Server server) {
    return retiring.contains(server) && hasEndedWith(server, ExitCode.CANNOT_CREATE);
  }

  private boolean hasEndedWith(Server server, int code) {
    return processes.ended(server.name()).equals(Optional.of(code));
  }

  /// Kills a server permanently and deletes its data.
  synchronized void remove(Server server) throws IOException, InterruptedException {
    kill(server);
    present.remove(server);
    killed.remove(server);
    retiring.remove(server);
    cluster.deleteData(server.number);
  }

  /// Returns the servers that exited unexpectedly, each with its log tail.
  synchronized List<String> unexpectedExits() {
    List<String> all = new ArrayList<>(earlierExits);
    present.forEach(server -> unexpectedExit(server).ifPresent(all::add));
    return all.stream().distinct().toList();
  }

  private Optional<String> unexpectedExit(Server server) {
    boolean isExpected =
        isAlive(server) || killed.contains(server) || wasNotAdmitted(server) || hasRetired(server);
    return isExpected ? Optional.empty() : Optional.of(processes.unexpectedExit(server.name()));
  }

  String logTail(Server server) {
    return processes.logTail(server.name());
  }
}
