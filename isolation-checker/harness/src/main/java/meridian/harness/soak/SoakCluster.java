package meridian.harness.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.harness.cluster.Processes;

/// Three servers as processes on loopback, each of which leads one of three shards at first. The
/// disk of one may be full by its own rule: it wants more room than there is.
final class SoakCluster implements AutoCloseable {
  static final int NODES = 3;

  /// Whose disk is full.
  static final int FULL = 2;

  /// Who is going to die.
  static final int MORTAL = 3;

  /// With which letter the keys of each shard may begin.
  static final List<String> LETTERS = List.of("b", "k", "t");

  /// So that the answer stays the same while others use the disk, too.
  private static final double HEADROOM_OVER_FREE = 1.5;

  private static final long HEADROOM_MIB = 64;

  private static final String LISTENS = "listens on";

  /// On a machine that has other things to do.
  static final long START_SECONDS_MAX = 90;

  private static final int LAST_WORDS = 300;

  private final Path folder;
  private final Processes processes;
  private final Set<Integer> killed = new HashSet<>();

  /// Of each node, then of each node's health.
  private final List<Integer> ports;

  private SoakCluster(Path folder, List<Integer> ports) {
    this.folder = folder;
    this.ports = ports;
    this.processes = new Processes(folder);
  }

  /// Writes the files and starts the servers.
  ///
  /// @throws IOException if one of them does not come to listen
  static SoakCluster start(Path folder, Settings settings)
      throws IOException, InterruptedException {
    SoakCluster cluster = new SoakCluster(folder, Processes.freePorts(2 * NODES));
    try {
      cluster.startAll(settings);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  private void startAll(Settings settings) throws IOException, InterruptedException {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: soak
        nodes:
          - {id: 1, region: oregon, host: 127.0.0.1, port: %d}
          - {id: 2, region: belgium, host: 127.0.0.1, port: %d}
          - {id: 3, region: taiwan, host: 127.0.0.1, port: %d}
        shards: {split: [i, r], replicas: 3}
        """
            .formatted(ports.toArray()));
    long freeMib = Files.getFileStore(folder).getUsableSpace() >> 20;
    for (int node = 1; node <= NODES; node++) {
      Files.createDirectories(temporary(node));
      boolean isFull = node == FULL && settings.has(Fault.FULL);
      long headroom = isFull ? Math.round(freeMib * HEADROOM_OVER_FREE) : HEADROOM_MIB;
      Files.writeString(folder.resolve(name(node) + ".yaml"), config(node, headroom, settings));
      // A relative path, as blanks separate options.
      String options =
          "-Xms%1$dm -Xmx%1$dm -XX:+AlwaysPreTouch -Djava.io.tmpdir=tmp-%2$d %3$s"
              .formatted(settings.heapMib(), node, RemoteHeap.JVM);
      processes.start(
          name(node),
          Map.of("MERIDIAN_JAVA_OPTS", options),
          "server",
          "--config",
          name(node) + ".yaml");
    }
    for (int node = 1; node <= NODES; node++) {
      processes.awaitSaid(name(node), LISTENS, START_SECONDS_MAX);
    }
  }

  /// Whatever is kept for a while is kept for a short one, so that it is level before growth is
  /// measured. The segments and spares of the log follow its retained entries, in steps.
  private String config(int node, long headroomMib, Settings settings) {
    // A split is withdrawn if it stalls for this long, and sampling the heap stalls a server.
    int snapshotSeconds = settings.isMixed() ? 15 : 1;
    // A merged shard keeps its log and its place in the map for this long (rule H9).
    int outcomeSeconds = settings.isMixed() ? 60 : 600;
    return """
        node: %d
        cluster: cluster.yaml
        data: data-%d
        health: 127.0.0.1:%d
        tuning:
          disk-headroom: %dMiB
          snapshots: %ds
          outcomes: %ds
          flush-after: 2s
          flush-bytes: 1MiB
          retained-entries: 100
        """
        .formatted(
            node, node, ports.get(NODES + node - 1), headroomMib, snapshotSeconds, outcomeSeconds);
  }

  static String name(int node) {
    return "n" + node;
  }

  Processes processes() {
    return processes;
  }

  Path data(int node) {
    return folder.resolve("data-" + node);
  }

  Path temporary(int node) {
    return folder.resolve("tmp-" + node);
  }

  int healthPort(int node) {
    return ports.get(NODES + node - 1);
  }

  /// `host:port` of all servers, the dead one too, as an application has them.
  List<String> endpoints() {
    return IntStream.range(0, NODES).mapToObj(i -> "127.0.0.1:" + ports.get(i)).toList();
  }

  /// Kills one for good.
  void kill(int node) throws InterruptedException {
    killed.add(node);
    processes.kill(name(node));
  }

  /// Servers that have ended by themselves, with their last words.
  List<String> casualties() throws IOException {
    List<String> casualties = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      if (!killed.contains(node) && !processes.isAlive(name(node))) {
        String said = processes.said(name(node));
        String words =
            said.lines()
                .filter(line -> line.startsWith("meridian: ") && line.contains("cannot go on"))
                .findFirst()
                .orElse(said.substring(Math.max(0, said.length() - LAST_WORDS)).strip());
        casualties.add(name(node) + " exited unexpectedly: " + words);
      }
    }
    return casualties;
  }

  @Override
  public void close() {
    processes.close();
  }
}
