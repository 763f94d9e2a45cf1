package meridian.dev;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.model.Key;

/// A workload of transfers between accounts in all shards, which gives the console activity to
/// display.
final class SampleWorkload {
  private static final int CLIENTS = 12;
  private static final int ACCOUNTS_PER_LETTER = 100;
  private static final Duration PAUSE = Duration.ofMillis(40);
  private static final Key HOT_KEY = Key.utf8("sample-workload/hot");
  private static final System.Logger LOG = System.getLogger("meridian.dev");

  private final DevCluster cluster;
  private volatile Optional<Database> running = Optional.empty();
  private volatile boolean hasHotKey;

  SampleWorkload(DevCluster cluster) {
    this.cluster = cluster;
  }

  /// @param login that of the console's user, which is needed if `init-users` has run since the
  ///   start
  synchronized void start(String login) {
    stop();
    String uri = Banner.uri(cluster);
    Database database = Meridian.connect(uri.contains("://") ? uri : "meridian://" + login + uri);
    running = Optional.of(database);
    for (int i = 0; i < CLIENTS; i++) {
      Thread.startVirtualThread(() -> run(database));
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

  private void run(Database database) {
    while (running.equals(Optional.of(database))) {
      Key from = hasHotKey ? HOT_KEY : account();
      Key to = account();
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

  /// Returns a random account key. Its first letter varies, because the default shards divide tuple
  /// and text keys by that letter.
  private static Key account() {
    var random = ThreadLocalRandom.current();
    String name =
        Character.toString(random.nextInt('a', 'z' + 1))
            + "-sample-workload/"
            + random.nextInt(ACCOUNTS_PER_LETTER);
    return random.nextBoolean() ? Key.utf8(name) : Key.tuple(name);
  }
}
