package meridian.simulate.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import meridian.backup.Ticker;
import meridian.backup.job.SimulatedBackup;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Trace;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Interrupts `restore` at each of its steps by losing its coordinator, and then runs it again.
@Tag("slow")
class InterruptedRestoreTest {
  private static final List<String> KEYS = List.of("src/a", "src/b", "src/c");
  private static final NodeId SERVER = new NodeId(1);

  private final ControlCluster cluster =
      new ControlCluster(1, ControlPlan.of(3, 3, Tuning.DEFAULT, 10_000), Trace.silent());
  private final SimOperator operator = new SimOperator(cluster, 60 * SimOperator.SECONDS);
  private final ScriptedClient client = new ScriptedClient(cluster, SERVER);

  private final Ticker ticker =
      new Ticker() {
        @Override
        public long nanos() {
          return 1_000 * cluster.world().nowMicros();
        }

        // Skips the backoff, since each failed request has already waited for its timeout.
        @Override
        public void sleep(Duration time) {}
      };

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aSecondRunWritesExactlyTheMissingRows() throws IOException {
    operator.awaitSetup();
    operator.stopClients();
    KEYS.forEach(key -> client.call(operator, db -> db.put(Key.utf8(key), Value.utf8(key))));
    var rows =
        client.call(
            operator,
            db ->
                db.pagesWithLifetimes(
                        KeyRange.prefix(Key.utf8("src/")), ReadOptions.STRICT, () -> {})
                    .get());
    try (var backup = new SimulatedBackup(cluster.oracles().versions().newest(), rows)) {
      for (int stored : List.of(0, 1, KEYS.size())) {
        Key prefix = Key.utf8("to" + stored + "/");
        // The first row has a commit of its own. The next commit must not overtake the crash.
        dropCommits(commit -> commit.writes().size() > stored);
        var first =
            client.start(db -> restore(backup, prefix, db.withTimeout(Duration.ofSeconds(1))));
        while (values(prefix).size() < stored && !first.isDone()) {
          operator.pause(1_000);
        }
        cluster.world().machine(SERVER).crash();
        operator.pause(12 * SimOperator.SECONDS);
        cluster.world().machine(SERVER).boot();
        operator.await("the end of the first run", first::isDone);
        assertTrue(first.isCompletedExceptionally() || values(prefix).equals(KEYS));
        assertEquals(stored, values(prefix).size());
        dropCommits(_ -> false);

        long written = client.call(operator, db -> restore(backup, prefix, db));
        operator.pause(SimOperator.SECONDS);
        assertEquals(KEYS.size() - stored, written);
        assertEquals(KEYS, values(prefix));
      }
    }
  }

  private void dropCommits(Predicate<ClientMessage.Commit> isLost) {
    cluster
        .world()
        .network()
        .tamper(
            (from, to, message) ->
                !cluster.admits(from, to)
                        || (message instanceof ClientMessage.Commit commit && isLost.test(commit))
                    ? List.of()
                    : List.of(0L));
  }

  /// Returns the values under a prefix, according to the chosen log entries.
  private List<String> values(Key prefix) {
    return cluster
        .oracles()
        .versions()
        .asOf(KeyRange.prefix(prefix), Timestamp.MAX)
        .values()
        .stream()
        .map(row -> row.value().toUtf8())
        .toList();
  }

  private long restore(SimulatedBackup backup, Key prefix, Database database) {
    try {
      return backup.restoreUnder(prefix, database, ticker);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
