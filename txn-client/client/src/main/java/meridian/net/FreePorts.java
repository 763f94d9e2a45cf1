package meridian.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.ThreadLocalRandom;

/// Finds free loopback ports for servers that cannot bind port 0, because a cluster file or another
/// program must name the port beforehand, or a restart must reuse it. The ports lie below the
/// ephemeral range, so the kernel does not assign the port of a stopped server to another socket.
public final class FreePorts {
  /// How many recently returned ports are excluded, since their servers may not have started yet.
  public static final int REMEMBERED_MAX = 1_000;

  private static final int PORT_MIN = 12_000;
  private static final int PORT_MAX = 28_000;
  private static final int ATTEMPTS_MAX = 1_000;

  private static final SequencedSet<Integer> RECENT = new LinkedHashSet<>();

  private FreePorts() {}

  public static List<Integer> take(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      ports.add(takeOne());
    }
    return ports;
  }

  public static int takeOne() throws IOException {
    return takeAtOffsets(List.of(0));
  }

  /// Takes the ports at the given offsets from a base port, and returns the base.
  public static synchronized int takeAtOffsets(List<Integer> offsets) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      int base = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
      List<Integer> ports = offsets.stream().map(offset -> base + offset).toList();
      if (ports.stream().allMatch(port -> !RECENT.contains(port) && areFree(port, 1))) {
        RECENT.addAll(ports);
        while (RECENT.size() > REMEMBERED_MAX) {
          RECENT.removeFirst();
        }
        return base;
      }
    }
    throw new IOException(
        "found no free port on 127.0.0.1 between %d and %d: stop the processes that use them"
            .formatted(PORT_MIN, PORT_MAX));
  }

  /// Returns whether some consecutive loopback ports are free now.
  public static boolean areFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      try {
        new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1")).close();
      } catch (IOException _) {
        return false;
      }
    }
    return true;
  }
}
