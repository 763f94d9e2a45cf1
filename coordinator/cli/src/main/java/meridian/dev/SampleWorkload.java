package meridian.dev;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.model.Key;

/// Transfers between accounts in all shards, so that the console has something to show.
final class SampleWorkload {
  private static final int CLIENTS = 8;
  private static final int ACCOUNTS_PER_SHARD = 500;
  private static final Duration PAUSE = Duration.ofMillis(40);
  private static final Key HOT_KEY = Key.utf8("sample-workload/hot");
  private static final System.Logger LOG = System.getLogger("meridian.dev");

  private final DevCluster cluster;
  private volatile Optional<Database> running = Optional.empty();
  private volatile boolean hasHotKey;

  SampleWorkload(DevCluster cluster) {
    this.cluster = cluster;
  }

  synchronized void start() {
    stop();
    Database database = Meridian.connect(Banner.uri(cluster));
    running = Optional.of(database);
    List<Key> prefixes =
        cluster.layout().map().shards().stream()
            .map(shard -> prefixNear(shard.range().start()))
            .toList();
    for (int i = 0; i < CLIENTS; i++) {
      Thread.startVirtualThread(() -> run(database, prefixes));
    }
  }

  synchronized void stop() {
    Optional<Database> database = running;
    running = Optional.empty();
    database.ifPresent(Database::close);
  }

  boolean isRunning() {
    return running.isPresent();
  }

  boolean hasHotKey() {
    return hasHotKey;
  }

  void setHotKey(boolean isOn) {
    hasHotKey = isOn;
  }

  /// Only the first byte of a boundary is used: a longer part could lie within a user's table.
  private static Key prefixNear(Key boundary) {
    return append(
        Key.of(Arrays.copyOf(boundary.isEmpty() ? new byte[] {'!'} : boundary.toByteArray(), 1)),
        "~sample-workload/");
  }

  private void run(Database database, List<Key> prefixes) {
    while (running.equals(Optional.of(database))) {
      Key from = hasHotKey ? HOT_KEY : account(prefixes);
      Key to = account(prefixes);
      try {
        database.transact(
            tx -> {
              tx.add(from, -1);
              tx.add(to, 1);
            });
      } catch (MeridianException | IllegalStateException interrupted) {
        LOG.log(System.Logger.Level.DEBUG, "a sample transfer was not confirmed", interrupted);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private static Key account(List<Key> prefixes) {
    var random = ThreadLocalRandom.current();
    return append(
        prefixes.get(random.nextInt(prefixes.size())),
        Integer.toString(random.nextInt(ACCOUNTS_PER_SHARD)));
  }

  private static Key append(Key prefix, String text) {
    byte[] suffix = text.getBytes(StandardCharsets.UTF_8);
    return Key.of(
        ByteBuffer.allocate(prefix.size() + suffix.length)
            .put(prefix.toByteArray())
            .put(suffix)
            .array());
  }
}
