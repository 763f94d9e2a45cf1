package meridian.server.verify;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import meridian.admin.AdminException;
import meridian.admin.Comparison;
import meridian.admin.HexKeys;
import meridian.admin.VerifyRequest;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.server.host.HostedNode;
import meridian.shard.ShardReplica;
import meridian.state.ContentHashScan;
import meridian.storage.CorruptRecord;

/// Computes the positions and hashes of this server's replicas for a [ReplicaComparison]. Its
/// methods block, and read between the node's steps.
public final class LocalReplicaHasher {
  private static final int CHUNK_KEYS = 1_000;

  /// The time limit of one hash scan, well below the timeout of requests between servers.
  private static final Duration SCAN_TIME = Duration.ofSeconds(1);

  private final HostedNode node;

  public LocalReplicaHasher(HostedNode node) {
    this.node = node;
  }

  public Comparison.Position position(VerifyRequest.Position request)
      throws AdminException, InterruptedException {
    return inspect(
        request.node(),
        request.shard(),
        replica ->
            new Comparison.Position(
                replica.shardState().slot(),
                ContentHashScan.present(replica.shardState()).packed()));
  }

  /// @throws AdminException with `CONFLICT` if the keys have moved, or the timestamp is too old
  public Comparison.Hashes hashes(VerifyRequest.Hashes request)
      throws AdminException, InterruptedException {
    var range = new KeyRange(HexKeys.parse(request.from()), request.to().map(HexKeys::parse));
    var scan =
        new ContentHashScan(
            range,
            new Timestamp(request.timestamp()),
            request.slot(),
            request.eachKey() ? 1 : CHUNK_KEYS);
    long start = System.nanoTime();
    do {
      Optional<ContentHashScan.Obstacle> obstacle =
          inspect(
              request.node(),
              request.shard(),
              replica -> scan.step(replica.shardState(), replica.shard().range()));
      if (obstacle.isPresent()) {
        return switch (obstacle.get()) {
          case BEHIND -> new Comparison.Hashes(true, List.of(), Optional.empty());
          case MOVED -> throw stale("the keys are migrating");
          case COLLECTED -> throw stale("garbage collection has passed the timestamp");
        };
      }
    } while (!scan.isDone() && System.nanoTime() - start < SCAN_TIME.toNanos());
    return new Comparison.Hashes(
        false,
        scan.chunks().stream().map(LocalReplicaHasher::chunk).toList(),
        scan.next().map(HexKeys::format));
  }

  private static Comparison.Chunk chunk(ContentHashScan.Chunk chunk) {
    return new Comparison.Chunk(
        HexKeys.format(chunk.last()), chunk.keys(), HexFormat.of().toHexDigits(chunk.hash()));
  }

  private <T> T inspect(String server, int shard, Function<ShardReplica, T> read)
      throws AdminException, InterruptedException {
    if (!node.server().self().toString().equals(server)) {
      throw new AdminException(
          ErrorReason.UNAVAILABLE, node.server().self() + " answers at the address of " + server);
    }
    try {
      return node.inspections()
          .read(new ShardId(shard), read)
          .orElseThrow(() -> stale("it has no replica of the shard"));
    } catch (TimeoutException stalled) {
      throw new AdminException(ErrorReason.UNAVAILABLE, "it is stalled", stalled);
    } catch (CorruptRecord damaged) {
      throw new AdminException(
          ErrorReason.UNAVAILABLE, damaged.extent() + " fail their checksum", damaged);
    }
  }

  private static AdminException stale(String why) {
    return new AdminException(ErrorReason.CONFLICT, why);
  }
}
