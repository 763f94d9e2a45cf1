package meridian.harness.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.harness.cluster.Processes;
import meridian.launch.ClusterLauncher;
import meridian.launch.ClusterSpec;

/// Three server processes on loopback, each of which initially leads one of three shards. A full
/// disk is simulated by configuring more headroom than there is free space.
final class SoakCluster implements AutoCloseable {
  static final int NODES = 3;

  /// The node whose disk is full.
  static final int FULL_DISK_NODE = 2;

  /// The node that gets killed.
  static final int KILLED_NODE = 3;

  /// A key prefix in each shard.
  static final List<String> LETTERS = List.of("b", "k", "t");

  /// A margin that keeps the disk "full" while other processes change its free space.
  private static final double HEADROOM_OVER_FREE = 1.5;

  private static final long HEADROOM_MIB = 64;

  /// The startup timeout, long enough for a busy machine.
  static final long START_SECONDS_MAX = 90;

  private final Path folder;
  private final Processes processes;
  private final Set<Integer> killed = new HashSet<>();

  private final ClusterLauncher launcher;

  private SoakCluster(Path folder) throws IOException {
    this.folder = folder;
    this.launcher = new ClusterLauncher(folder, ClusterSpec.of("soak", NODES, "i", "r"));
    this.processes = new Processes(launcher.processes());
  }

  /// Writes the configuration files and starts the servers.
  ///
  /// @throws IOException if a server does not start listening
  static SoakCluster start(Path folder, Settings settings)
      throws IOException, InterruptedException {
    SoakCluster cluster = new SoakCluster(folder);
    try {
      cluster.startAll(settings);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private void startAll(Settings settings) throws IOException, InterruptedException {

    long freeMib = Files.getFileStore(folder).getUsableSpace() >> 20;
    for (int node = 1; node <= NODES; node++) {
      Files.createDirectories(temporary(node));
      boolean isFull = node == FULL_DISK_NODE && settings.has(Fault.FULL);
      long headroom = isFull ? Math.round(freeMib * HEADROOM_OVER_FREE) : HEADROOM_MIB;
      // The temporary directory is a relative path, because a space in an absolute one would split
      // the option.
      String options =
          "-Xms%1$dm -Xmx%1$dm -XX:+AlwaysPreTouch -Djava.io.tmpdir=tmp-%2$d %3$s"
              .formatted(settings.heapMib(), node, RemoteHeap.JVM);
      launcher.start(
          node,
          processes.thisRelease(Map.of("MERIDIAN_JAVA_OPTS", options)),
          config(headroom, settings));
    }
    launcher.awaitListening(Duration.ofSeconds(START_SECONDS_MAX));
    launcher.createCluster(Duration.ofSeconds(START_SECONDS_MAX));
  }

  /// Returns a server's configuration. Retention is short, so that resource usage levels off before
  /// growth is measured. Few log entries are retained too, because the log's disk usage (segments
  /// and spare files) grows with them in steps.
  private static String config(long headroomMib, Settings settings) {
    // Retain snapshots longer under the mixed load: a split is cancelled if it stalls for the
    // retention period, and heap sampling stalls a server.
    int snapshotSeconds = settings.isMixed() ? 15 : 1;
    // Retain outcomes more briefly under the mixed load, so that merged shards are removed sooner.
    // A merged shard keeps its log and its map entry for the outcome retention period; otherwise a
    // participant that asks for an outcome late could abort a committed transaction (rule H9).
    int outcomeSeconds = settings.isMixed() ? 60 : 600;
    return """
        tuning:
          disk-headroom: %dMiB
          snapshots: %ds
          outcomes: %ds
          flush-after: 2s
          flush-bytes: 1MiB
          retained-entries: 100
        """
        .formatted(headroomMib, snapshotSeconds, outcomeSeconds);
  }

  static String name(int node) {
    return ClusterLauncher.name(node);
  }

  Processes processes() {
    return processes;
  }

  Path data(int node) {
    return launcher.data(node);
  }

  Path temporary(int node) {
    return folder.resolve("tmp-" + node);
  }

  int healthPort(int node) {
    return launcher.health(node).port();
  }

  /// Returns `host:port` of all servers, including the killed one, as an application would list
  /// them.
  List<String> endpoints() {
    return launcher.endpoints();
  }

  /// Kills a server permanently.
  void kill(int node) throws InterruptedException {
    killed.add(node);
    processes.kill(name(node));
  }

  /// Returns the servers that exited unexpectedly, each with its log tail.
  List<String> unexpectedExits() {
    return IntStream.rangeClosed(1, NODES)
        .filter(node -> !killed.contains(node) && !processes.isAlive(name(node)))
        .mapToObj(node -> processes.unexpectedExit(name(node)))
        .toList();
  }

  @Override
  public void close() {
    processes.close();
  }
}
