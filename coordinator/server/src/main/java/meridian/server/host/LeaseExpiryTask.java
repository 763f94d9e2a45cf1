package meridian.server.host;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.control.PeriodicTask;
import meridian.directory.ChangeRefusedException;
import meridian.model.Key;

/// The periodic task that ends expired leases in the shards that a server leads. It does so in
/// transactions, so that a renewed lease is never ended (rule X7). A lease's row has a TTL, so
/// shards without expiring keys are skipped.
public final class LeaseExpiryTask {
  private static final Duration PAUSE = Duration.ofMillis(250);

  /// The interval between passes grows by one `PAUSE` per this many leases, since each pass reads
  /// all of them.
  private static final int LEASES_PER_PAUSE = 2_500;

  private final Supplier<List<NodeView.Replica>> led;
  private final Supplier<Database> database;
  private int pausesLeft;
  private Optional<String> failure = Optional.empty();
  private volatile int leases;

  public LeaseExpiryTask(Supplier<List<NodeView.Replica>> led, Supplier<Database> database) {
    this.led = led;
    this.database = database;
  }

  /// Whether a server that leads these replicas leads the shard of a key, and may find expiring
  /// keys there.
  public static boolean mayFindExpiring(List<NodeView.Replica> led, Key key) {
    return led.stream()
        .filter(replica -> replica.range().contains(key))
        .anyMatch(replica -> replica.changes().hasLifetimes());
  }

  int leases() {
    return leases;
  }

  public PeriodicTask chore() {
    return new PeriodicTask("lease-reaper", PAUSE, this::run);
  }

  private void run() throws ChangeRefusedException {
    if (pausesLeft > 0) {
      pausesLeft--;
    } else {
      pass();
    }
    if (failure.isPresent()) {
      throw ChangeRefusedException.temporary(failure.get());
    }
  }

  private void pass() {
    List<NodeView.Replica> shards =
        led.get().stream().filter(replica -> replica.changes().hasLifetimes()).toList();
    leases =
        shards.stream().mapToInt(replica -> database.get().leases().reap(replica.range())).sum();
    failure = shards.isEmpty() ? Optional.empty() : database.get().leases().takeReapingFailure();
    pausesLeft = leases / LEASES_PER_PAUSE;
  }
}
