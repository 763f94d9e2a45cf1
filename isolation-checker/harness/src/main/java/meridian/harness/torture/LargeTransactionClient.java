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
/// Some of them lose their client before the commit. The keys must always have one generation.
final class LargeTransactionClient implements SelfCheckingClient {
  static final String NAME = "large";

  private static final int VALUE_BYTES = 256 << 10;
  private static final int KEYS = Limits.TXN_BYTES_MAX / VALUE_BYTES + 8;
  private static final int DISCONNECTS_EVERY = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Database db;
  private final Supplier<Database> connect;
  private final Random random;
  private final Findings findings;
  private final List<Key> keys;

  /// Counts the transactions that ask to commit. Those that never do write negative numbers.
  private long generation;

  private long acknowledged;

  LargeTransactionClient(
      Database db,
      Supplier<Database> connect,
      RunNamespace run,
      int number,
      Random random,
      Findings findings) {
    this.db = db.withTimeout(TIMEOUT);
    this.connect = connect;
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
        write(doomed.begin(TIMEOUT), -1);
      }
      return new ClientOutcome.Aborted<>("the client disconnected");
    }
    long next = ++generation;
    db.transact(
        tx -> {
          write(tx, next);
        });
    acknowledged = next;
    check();
    return new ClientOutcome.Committed<>(next);
  }

  private void write(Transaction tx, long number) {
    String text = number + ".";
    Value value = Value.utf8(text + " ".repeat(VALUE_BYTES - text.length()));
    keys.forEach(key -> tx.put(key, value));
  }

  private void check() {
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
  }

  private static long generationOf(Optional<Value> value) {
    return value
        .map(Value::toUtf8)
        .map(text -> Long.parseLong(text.substring(0, text.indexOf('.'))))
        .orElse(0L);
  }
}
