package meridian.dev;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/// Finds free loopback ports for servers that start or restart later. The ports lie below the
/// ephemeral range, so the kernel does not assign the port of a stopped server to another socket.
public final class FreePorts {
  /// How many recently returned ports are excluded, since their servers may not have started yet.
  static final int REMEMBERED_MAX = 1_000;

  private static final int PORT_MIN = 12_000;
  private static final int PORT_MAX = 28_000;
  private static final int ATTEMPTS_MAX = 1_000;

  private static final SequencedSet<Integer> RECENT = new LinkedHashSet<>();

  private FreePorts() {}

  public static synchronized List<Integer> take(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = find(other -> !RECENT.contains(other) && DevOptions.areFree(other, 1));
      RECENT.add(port);
      ports.add(port);
    }
    while (RECENT.size() > REMEMBERED_MAX) {
      RECENT.removeFirst();
    }
    return ports;
  }

  static int find(IntPredicate isFree) throws IOException {
    return ThreadLocalRandom.current()
        .ints(ATTEMPTS_MAX, PORT_MIN, PORT_MAX)
        .filter(isFree)
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "found no free port on 127.0.0.1 between %d and %d: stop the processes that use them"
                        .formatted(PORT_MIN, PORT_MAX)));
  }
}
