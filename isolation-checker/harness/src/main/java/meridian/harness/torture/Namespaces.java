package meridian.harness.torture;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.harness.cluster.Processes;
import meridian.launch.ChildProcess;

/// The private network of `torture --network`.
///
/// The command runs again in new network, mount and PID namespaces, which have no link to the
/// machine's network, and end with it. That process hosts the clients, and is the router and
/// firewall between the servers, each of which has a further network namespace.
final class Namespaces {
  private static final String IS_INSIDE = "meridian.torture.isolated";
  private static final List<String> TOOLS = List.of("unshare", "mount", "ip", "nft");
  private static final List<String> DELAY_TOOLS = List.of("vde_switch", "wirefilter");
  private static final String PATH = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
  private static final Duration LINK_TIMEOUT = Duration.ofSeconds(30);

  /// A round trip between two servers crosses a server's link four times.
  private static final int LINK_MILLIS = 10;

  private final Processes processes;
  private final boolean hasDelays = DELAY_TOOLS.stream().allMatch(Namespaces::isInstalled);

  /// The mark of the connections that the firewall knows.
  private int generation;

  Namespaces(Processes processes) {
    this.processes = processes;
  }

  static boolean isInside() {
    return Boolean.getBoolean(IS_INSIDE);
  }

  /// Runs a `meridian` command in new namespaces, and returns its exit code.
  ///
  /// @throws ClusterUnreachableException if this machine cannot, with what it needs
  static int runInside(List<String> arguments)
      throws ClusterUnreachableException, IOException, InterruptedException {
    List<String> missing = TOOLS.stream().filter(tool -> !isInstalled(tool)).toList();
    if (!missing.isEmpty()) {
      throw new ClusterUnreachableException(
          "--network needs Linux with util-linux, iproute2 and nftables; not found: "
              + String.join(", ", missing));
    }
    String unshare = "unshare --net --mount --pid --fork --kill-child --mount-proc";
    try {
      shell(unshare + " nft 'add table ip t; add chain ip t c; add rule ip t c ct state new'");
    } catch (IOException denied) {
      throw new ClusterUnreachableException(
          "--network needs root, and a kernel with namespaces and connection tracking: "
              + denied.getMessage());
    }
    List<String> command = new ArrayList<>(List.of(unshare.split(" ", -1)));
    command.addAll(Processes.launcher("-Xmx2g -D" + IS_INSIDE + "=true"));
    command.addAll(arguments);
    Process inside = new ProcessBuilder(command).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(inside::destroyForcibly));
    return inside.waitFor();
  }

  /// Returns a server's address, from the range that RFC 2544 reserves for tests.
  static String host(int server) {
    return "198.18." + server + ".1";
  }

  boolean hasDelays() {
    return hasDelays;
  }

  void create(List<Integer> servers) throws IOException, InterruptedException {
    // The steps below would damage a machine's own network.
    if (ProcessHandle.current().pid() != 1 || hasRoutes()) {
      throw new IOException("this process is not in namespaces of its own");
    }
    shell("mount -t tmpfs tmpfs /run; ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward");
    for (int server : servers) {
      shell("ip netns add s%d; ip -n s%<d link set lo up".formatted(server));
      link(server);
      shell(
          """
          ip address add 198.18.%1$d.254/24 dev v%1$d; ip link set v%1$d up
          ip -n s%1$d address add %2$s/24 dev eth0; ip -n s%1$d link set eth0 up
          ip -n s%1$d route add 198.18.0.0/16 via 198.18.%1$d.254
          """
              .formatted(server, host(server)));
    }
    nft(
        """
        add table ip torture; add chain ip torture faults; add chain ip torture state
        add chain ip torture incoming { type filter hook input priority 0; }
        add chain ip torture outgoing { type filter hook postrouting priority 0; }
        add rule ip torture incoming iif != lo jump state
        add rule ip torture outgoing oif != lo jump state
        """);
    forgetConnections();
  }

  private static boolean hasRoutes() throws IOException {
    return Files.readAllLines(Path.of("/proc/net/route")).size() > 1; // The first line is a header.
  }

  /// Connects a server's `eth0` to the router. Delays come from VDE, since many kernels lack netem.
  private void link(int server) throws IOException, InterruptedException {
    if (!hasDelays) {
      shell("ip link add v%d type veth peer eth0 netns s%<d".formatted(server));
      return;
    }
    shell("ip tuntap add v%d mode tap; ip -n s%<d tuntap add eth0 mode tap".formatted(server));
    String socket = "/run/vde" + server;
    background(
        "hub" + server,
        "ip netns exec s%d vde_switch --hub --tap eth0 --sock %s".formatted(server, socket));
    ChildProcess.await(
        List.of(),
        "create a delayed link",
        LINK_TIMEOUT,
        () -> Files.exists(Path.of(socket, "ctl")));
    background(
        "wire" + server, "wirefilter -v %s:tap://v%d -d %d".formatted(socket, server, LINK_MILLIS));
  }

  /// The VDE tools exit at the end of their input.
  private void background(String name, String command) throws IOException {
    processes.startScript(name, Map.of("PATH", PATH), "sleep infinity | " + command);
  }

  /// Makes a command run on a server's host.
  static ProcessBuilder on(int server, ProcessBuilder command) {
    List<String> prefix =
        List.of(locate("ip").findFirst().orElseThrow().toString(), "netns", "exec", "s" + server);
    return command.command(Stream.concat(prefix.stream(), command.command().stream()).toList());
  }

  /// Drops the packets that match an nftables expression, until [#heal].
  void drop(String match) throws IOException, InterruptedException {
    nft("add rule ip torture faults " + match + " drop");
  }

  void heal() throws IOException, InterruptedException {
    nft("flush chain ip torture faults");
  }

  /// Drops all packets of the present connections from now on, and admits new connections.
  void forgetConnections() throws IOException, InterruptedException {
    nft(
        """
        flush chain ip torture state
        add rule ip torture state tcp flags & (syn | ack) == syn ct mark set %1$d
        add rule ip torture state meta l4proto tcp ct mark != %1$d drop
        add rule ip torture state ct state invalid drop
        add rule ip torture state jump faults
        """
            .formatted(++generation));
  }

  private static void nft(String commands) throws IOException, InterruptedException {
    shell("nft '" + commands.strip().replace('\n', ';') + "'");
  }

  private static void shell(String script) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true);
    builder.environment().put("PATH", PATH);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(script.strip() + ": " + output.strip());
    }
  }

  private static boolean isInstalled(String tool) {
    return locate(tool).findAny().isPresent();
  }

  private static Stream<Path> locate(String tool) {
    return Stream.of(PATH.split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, tool))
        .filter(Files::isExecutable);
  }
}
