package meridian.server.host;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.directory.ClusterEventLog;
import meridian.model.NodeId;

/// Records in the cluster's event log that a server has found damaged data. Repairs are automatic,
/// so an operator would otherwise not learn that a disk is failing.
final class DamageReporter implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /// Keeps a failing disk from filling the log.
  private static final Duration PAUSE_AFTER_EVENT = Duration.ofHours(1);

  private final Thread reporter;

  DamageReporter(NodeId self, Supplier<DamageTotals.Counts> totals, Supplier<Database> directory) {
    this.reporter =
        Thread.ofVirtual().start(() -> report(self, totals, new ClusterEventLog(self, directory)));
  }

  private static void report(
      NodeId self, Supplier<DamageTotals.Counts> totals, ClusterEventLog log) {
    long reported = 0;
    while (true) {
      try {
        Thread.sleep(PAUSE);
        long found = totals.get().damagesMet();
        if (found > reported) {
          log.append(Instant.now(), List.of(self + " has found damaged data: check its disk"));
          reported = found;
          Thread.sleep(PAUSE_AFTER_EVENT);
        }
      } catch (MeridianException notYet) {
        // The directory is unavailable. If the outcome was unknown, the event may appear twice.
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  @Override
  public void close() {
    reporter.interrupt();
  }
}
