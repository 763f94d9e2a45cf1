package meridian.peers.ignite;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.bench.load.Op;
import meridian.bench.load.Records;
import meridian.bench.load.Store;
import org.apache.ignite.client.IgniteClient;
import org.apache.ignite.lang.IgniteException;
import org.apache.ignite.table.KeyValueView;
import org.apache.ignite.tx.Transaction;
import org.apache.ignite.tx.TransactionOptions;

/// Ignite through its thin client, which sends each key to its primary replica. Single keys use
/// implicit transactions, and all else serializable read-write transactions.
final class IgniteStore implements Store {
  /// The timeout for all attempts of a transaction together. Without it, one lock wait can outlast
  /// the benchmark.
  private static final long TIMEOUT_MILLIS = 10_000;

  /// The longest pause before a retry. Ignite aborts the younger transaction of a conflict at once,
  /// so retries without a pause would only add load.
  private static final long BACKOFF_NANOS_MAX = 20_000_000;

  private final IgniteClient client;
  private final KeyValueView<String, String> table;

  IgniteStore(List<String> endpoints) {
    client =
        IgniteClient.builder()
            .addresses(endpoints.toArray(String[]::new))
            .connectTimeout(60_000)
            .operationTimeout(2 * TIMEOUT_MILLIS)
            .build();
    table = client.tables().table("records").keyValueView(String.class, String.class);
    // This read waits for primary replicas, whose leases expire while the servers are suspended.
    read(LongStream.range(0, LOAD_MAX).mapToObj(Records::key).toList());
  }

  @Override
  public Done run(Op op) {
    try {
      return switch (op) {
        case Op.Get(String key) -> once(() -> table.get(null, key));
        case Op.Put(String key, String value) -> once(() -> table.put(null, key, value));
        case Op.Transfer transfer -> transact(tx -> transfer(tx, transfer));
        case Op.Modify(String key, String value) ->
            transact(
                tx -> {
                  await(table.getAsync(tx, key));
                  await(table.putAsync(tx, key, value));
                });
        case Op.Scan _, Op.Order _, Op.Payment _ ->
            throw new IllegalArgumentException("unsupported on Ignite: " + op);
      };
    } catch (IgniteException | CompletionException lost) {
      return new Done(Ending.UNKNOWN, 1);
    }
  }

  private static Done once(Runnable operation) {
    operation.run();
    return new Done(Ending.COMMITTED, 1);
  }

  private Done transact(Consumer<Transaction> work) {
    long end = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000;
    int attempt = 0;
    while (System.nanoTime() < end) {
      attempt++;
      Transaction tx =
          client.transactions().begin(new TransactionOptions().timeoutMillis(TIMEOUT_MILLIS));
      try {
        work.accept(tx);
      } catch (IgniteException | CompletionException conflict) {
        // Without a commit, the attempt has no effect even if its rollback fails.
        bounded(tx.rollbackAsync()).exceptionally(_ -> null).join();
        LockSupport.parkNanos(
            ThreadLocalRandom.current()
                .nextLong(Math.min(BACKOFF_NANOS_MAX, attempt * 1_000_000L)));
        continue;
      }
      await(tx.commitAsync());
      return new Done(Ending.COMMITTED, attempt);
    }
    return new Done(Ending.ABORTED, attempt);
  }

  private static <T> T await(CompletableFuture<T> step) {
    return bounded(step).join();
  }

  /// Limits the wait for a step of a transaction. The client's own timeout applies to requests, and
  /// not to a commit's wait for the acknowledgments of earlier writes.
  private static <T> CompletableFuture<T> bounded(CompletableFuture<T> step) {
    return step.copy().orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void transfer(Transaction tx, Op.Transfer transfer) {
    // The first request begins the transaction, so it is sent alone. With getAll, the request to a
    // second partition would wait for it too, but would continue after its failure.
    String source = await(table.getAsync(tx, transfer.from()));
    String target = await(table.getAsync(tx, transfer.to()));
    long amount = Math.min(transfer.amount(), Records.amount(source));
    await(
        table.putAllAsync(
            tx,
            Map.of(
                transfer.from(), Records.withAmount(source, Records.amount(source) - amount),
                transfer.to(), Records.withAmount(target, Records.amount(target) + amount))));
  }

  @Override
  public Runnable watch(String prefix, Consumer<String> listener) {
    throw new UnsupportedOperationException("Ignite has no watches");
  }

  @Override
  public void load(List<Op.Put> puts) {
    Map<String, String> rows = puts.stream().collect(Collectors.toMap(Op.Put::key, Op.Put::value));
    Retry.untilAvailable(() -> table.putAll(null, rows));
  }

  @Override
  public Map<String, String> read(List<String> keys) {
    Map<String, String> found = new HashMap<>();
    Retry.untilAvailable(() -> found.putAll(table.getAll(null, keys)));
    return found;
  }

  @Override
  public void close() {
    client.close();
  }
}
