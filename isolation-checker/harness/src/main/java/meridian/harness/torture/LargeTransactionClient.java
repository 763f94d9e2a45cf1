package meridian.harness.torture;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.checker.Level;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.harness.workload.ClientOutcome;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;

/// Overwrites its own keys, on several shards, in transactions that outgrow the client's buffer.
/// Some of them lose their connection before the commit, and the process of others is killed before
/// or during it. The keys must always have one generation, which never decreases.
final class LargeTransactionClient implements SelfCheckingClient {
  static final String NAME = "large";
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int VALUE_BYTES = 256 << 10;
  private static final int KEYS = Limits.TXN_BYTES_MAX / VALUE_BYTES + 8;
  private static final int DISCONNECTS_EVERY = 4;

  /// Kills are rarer, because each leaves the keys locked for a lease (rule L47).
  private static final int KILLS_EVERY = 6;

  /// About the time of a commit, so that kills fall before, within and after it.
  private static final int KILL_DELAY_MILLIS_MAX = 300;

  private final Database db;
  private final Supplier<Database> connect;
  private final KilledWriter killed;
  private final Random random;
  private final Findings findings;
  private final List<Key> keys;

  /// Counts the transactions that ask to commit. Those that never do write negative numbers.
  private long generation;

  /// The highest generation that is known to have committed.
  private long acknowledged;

  LargeTransactionClient(
      Database db,
      Supplier<Database> connect,
      KilledWriter killed,
      RunNamespace run,
      int number,
      Random random,
      Findings findings) {
    this.db = db.withTimeout(TIMEOUT);
    this.connect = connect;
    this.killed = killed;
    this.random = random;
    this.findings = findings;
    this.keys =
        IntStream.range(0, KEYS).mapToObj(i -> Key.utf8(run.key(NAME + number + "-", i))).toList();
  }

  @Override
  public ClientOutcome<?> step() {
    check();
    if (random.nextInt(DISCONNECTS_EVERY) == 0) {
      try (Database doomed = connect.get()) {
        write(doomed.begin(TIMEOUT), keys, -1);
      }
      return new ClientOutcome.Aborted<>("the client disconnected");
    }
    return random.nextInt(KILLS_EVERY) == 0 ? kill(random.nextBoolean()) : commit();
  }

  ClientOutcome<?> kill(boolean asksToCommit) {
    Duration delay = Duration.ofMillis(random.nextInt(KILL_DELAY_MILLIS_MAX));
    boolean hasStaged = killed.run(keys, asksToCommit ? ++generation : -1, delay);
    return hasStaged && asksToCommit
        ? new ClientOutcome.Unknown<>("the client was killed during its commit")
        : new ClientOutcome.Aborted<>("the client ended before its commit");
  }

  ClientOutcome<?> commit() {
    long next = ++generation;
    db.transact(
        tx -> {
          write(tx, keys, next);
        });
    acknowledged = next;
    check();
    return new ClientOutcome.Committed<>(next);
  }

  static void write(Transaction tx, List<Key> keys, long number) {
    String text = number + ".";
    Value value = Value.utf8(text + " ".repeat(VALUE_BYTES - text.length()));
    keys.forEach(key -> tx.put(key, value));
  }

  void check() {
    List<Long> found =
        db.transact(
            tx -> {
              return keys.stream().map(key -> generationOf(tx.get(key))).distinct().toList();
            });
    if (found.size() > 1 || found.getFirst() < acknowledged) {
      findings.add(
          Level.READ_COMMITTED,
          "the keys from %s have the generations %s after the commit of %d"
              .formatted(keys.getFirst(), found, acknowledged));
    }
    acknowledged = Math.max(acknowledged, found.getFirst());
  }

  private static long generationOf(Optional<Value> value) {
    return value
        .map(Value::toUtf8)
        .map(text -> Long.parseLong(text.substring(0, text.indexOf('.'))))
        .orElse(0L);
  }
}
