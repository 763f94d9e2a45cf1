package meridian.server.monitor;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.recorded.SqlKeyNames;

/// A node's copy of the SQL schema, for naming keys. It is read on demand and in the background, so
/// that statistics stay available while the schema's shard is not. Thread-safe.
public final class SqlSchemaCache {
  private static final Duration AGE_MAX = Duration.ofSeconds(5);
  private static final Duration WAIT = Duration.ofMillis(500);

  private final Supplier<Database> cluster;
  private volatile SqlKeyNames names = new SqlKeyNames(Catalog.EMPTY);
  private CompletableFuture<?> refreshed = CompletableFuture.completedFuture(true);
  private long dueNanos = System.nanoTime();

  public SqlSchemaCache(Supplier<Database> cluster) {
    this.cluster = cluster;
  }

  /// Names the keys of SQL and of the etcd API in a text. May block briefly.
  public String rewrite(String text) {
    if (!SqlKeyNames.IN_TEXT.matcher(text).find()) {
      return EtcdKeyNames.rewrite(text);
    }
    refreshIfDue().join();
    return EtcdKeyNames.rewrite(names.rewrite(text));
  }

  public Catalog read() {
    return cluster.get().withTimeout(AGE_MAX).read(ReadOptions.NEAREST, Catalog::read);
  }

  private synchronized CompletableFuture<?> refreshIfDue() {
    if (System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + AGE_MAX.toNanos();
      refreshed =
          CompletableFuture.supplyAsync(
                  () -> names = new SqlKeyNames(read()), Thread::startVirtualThread)
              .exceptionally(_ -> names)
              .completeOnTimeout(names, WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return refreshed;
  }
}
