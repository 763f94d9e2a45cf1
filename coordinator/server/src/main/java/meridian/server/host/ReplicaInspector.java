package meridian.server.host;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import meridian.model.ShardId;
import meridian.shard.ShardNode;
import meridian.shard.ShardReplica;
import meridian.storage.CorruptRecord;

/// Lets other threads read replicas. The node's thread runs one read per tick, so that they cannot
/// starve clients.
public final class ReplicaInspector {
  private static final long TIMEOUT_SECONDS = 2;

  private final Optional<ShardNode> shards;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  ReplicaInspector(Optional<ShardNode> shards) {
    this.shards = shards;
  }

  /// Runs a short read on the node's thread, and waits for its result. Returns empty if the shard
  /// has no replica here.
  ///
  /// @throws CorruptRecord if the read finds a corrupt record. Any other failure stops the node
  public <T> Optional<T> read(ShardId shard, Function<ShardReplica, T> read)
      throws InterruptedException, TimeoutException {
    return call(node -> node.replica(shard).map(read));
  }

  /// Like [#read], for all shards. The result is empty on a node that only coordinates.
  public <T> Optional<T> call(Function<ShardNode, Optional<T>> action)
      throws InterruptedException, TimeoutException {
    var result = new CompletableFuture<Optional<T>>();
    Runnable task =
        () -> {
          try {
            result.complete(shards.flatMap(action));
          } catch (CorruptRecord damaged) {
            result.completeExceptionally(damaged);
          }
        };
    waiting.add(task);
    try {
      return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException _) {
      throw (CorruptRecord) result.exceptionNow();
    } finally {
      waiting.remove(task);
    }
  }

  /// @return whether a read was waiting
  boolean tick() {
    Optional<Runnable> read = Optional.ofNullable(waiting.poll());
    read.ifPresent(Runnable::run);
    return read.isPresent();
  }
}
