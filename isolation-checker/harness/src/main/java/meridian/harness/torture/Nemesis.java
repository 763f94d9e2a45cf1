package meridian.harness.torture;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/// A kind of fault to inject into a cluster.
enum Nemesis {
  /// A node crashes and restarts from its files.
  KILL,

  /// All nodes crash at once and restart.
  KILL_ALL,

  /// A process is suspended and later resumed.
  PAUSE,

  /// A node is isolated from all others, in both directions.
  PARTITION,

  /// A node's wall clock is skewed.
  CLOCK,

  /// A server's table files are damaged, and it must repair them from its peers.
  DAMAGE;

  private static final int CLOCK_MILLIS_MIN = 50;
  private static final int CLOCK_MILLIS_MAX = 500;

  /// Returns a random clock offset, positive or negative.
  static int clockMillis(Random random) {
    int wrong = random.nextInt(CLOCK_MILLIS_MIN, CLOCK_MILLIS_MAX + 1);
    return random.nextBoolean() ? wrong : -wrong;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<Nemesis> named(String label) {
    return Arrays.stream(values()).filter(kind -> kind.label().equals(label)).findFirst();
  }

  static List<String> labels() {
    return Arrays.stream(values()).map(Nemesis::label).toList();
  }
}
