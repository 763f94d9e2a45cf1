package meridian.harness.torture;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.RangeScan;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.txn.Entry;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import tools.jackson.databind.JsonNode;

/// Splits and merges the shards of a cluster, one at a time. A split cuts at a key that a workload
/// has written, with such keys on both sides.
final class ShardChanges implements AutoCloseable {
  private static final int SHARDS_MIN = 2;
  private static final int SHARDS_MAX = 10;
  private static final int CANDIDATES_MAX = 200;
  private static final int POSITION_BYTES = 16;
  private static final Options OPTIONS = Options.defaults().withTimeout(Duration.ofSeconds(4));

  private record Shard(ShardId id, KeyRange keys) {}

  private final ClusterOperator operator;
  private final String endpoints;

  /// The shards that own keys, in key order, and the number of migrations so far.
  private List<Shard> shards = new ArrayList<>();

  private int migrations;

  /// The number of merged shards that own no keys but have not been removed yet.
  private int keyless;

  private long mergeFromNanos = System.nanoTime();

  /// @param splits the boundary keys between the initial shards, in key order
  ShardChanges(Servers servers, String endpoints, List<Key> splits) {
    this.operator = new ClusterOperator(servers);
    this.endpoints = endpoints;
    for (int i = 0; i <= splits.size(); i++) {
      Key start = i == 0 ? Key.EMPTY : splits.get(i - 1);
      shards.add(
          new Shard(
              new ShardId(i + 1),
              i < splits.size() ? KeyRange.of(start, splits.get(i)) : KeyRange.from(start)));
    }
  }

  /// Splits a random shard.
  ///
  /// @return a description, or empty if there are too many shards or none has two keys
  Optional<String> split(Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    if (shards.size() >= SHARDS_MAX) {
      return Optional.empty();
    }
    List<Shard> shuffled = new ArrayList<>(shards);
    Collections.shuffle(shuffled, random);
    for (Shard shard : shuffled) {
      Optional<Key> cut = cut(shard.keys, random, step);
      if (cut.isPresent()) {
        String hex = "0x" + HexFormat.of().formatHex(cut.get().toByteArray());
        operator.retryUntilSuccess(step, "split", shard.id.toString(), hex);
        learn(step, shards.size() + 1);
        return Optional.of("%s was split at %s".formatted(shard.id, cut.get()));
      }
    }
    return Optional.empty();
  }

  /// Merges two random adjacent shards. A merge leaves an empty shard behind for ten minutes, whose
  /// replicas must still be moved when a server is replaced. To keep empty shards from piling up,
  /// the next merge is delayed by one second for each of them, which limits their number to about
  /// thirty.
  ///
  /// @return a description, or empty if there are too few shards or the wait is not over
  Optional<String> merge(Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    if (shards.size() <= SHARDS_MIN || System.nanoTime() - mergeFromNanos < 0) {
      return Optional.empty();
    }
    int at = random.nextInt(shards.size() - 1);
    ShardId left = shards.get(at).id;
    ShardId right = shards.get(at + 1).id;
    operator.retryUntilSuccess(step, "merge", left.toString(), right.toString());
    learn(step, shards.size() - 1);
    mergeFromNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(keyless);
    return Optional.of("%s and %s were merged".formatted(left, right));
  }

  /// Reads the shards from the map, once a server shows that the change is complete.
  private void learn(Consumer<String> step, int count) throws IOException, InterruptedException {
    step.accept("waiting for a map with %d shards".formatted(count));
    Predicate<JsonNode> isNewer =
        map -> map.path("cessions").asInt() > migrations && !map.path("isMerging").asBoolean();
    do {
      JsonNode map = operator.awaitMap(isNewer);
      migrations = map.path("cessions").asInt();
      try {
        byte[] encoded = Base64.getUrlDecoder().decode(map.at("/cuts/shards").asString());
        ShardMap all = WireReader.readAll(encoded, ModelCodec::shardMap);
        shards = all.shards().stream().map(shard -> new Shard(shard.id(), shard.range())).toList();
        keyless = all.keyless().size();
      } catch (BadMessage unreadable) {
        throw new IOException("the shards of the map cannot be read", unreadable);
      }
    } while (shards.size() != count);
  }

  /// Picks a split key: a stored key of the range, other than the first.
  private Optional<Key> cut(KeyRange range, Random random, Consumer<String> step)
      throws InterruptedException {
    while (true) {
      try (Database database = Meridian.connect(endpoints, OPTIONS)) {
        List<Key> first = keys(database.scan(range).limit(1));
        List<Key> last = keys(database.scan(range).reverse().limit(1));
        if (first.isEmpty() || last.isEmpty() || first.getFirst().compareTo(last.getFirst()) >= 0) {
          return Optional.empty();
        }
        Key from = between(first.getFirst().next(), last.getFirst(), random);
        List<Key> candidates =
            keys(database.scan(new KeyRange(from, range.end())).limit(CANDIDATES_MAX));
        return candidates.isEmpty()
            ? Optional.empty()
            : Optional.of(candidates.get(random.nextInt(candidates.size())));
      } catch (MeridianException unavailable) {
        step.accept("looking for a key in %s, after %s".formatted(range, unavailable.getMessage()));
        operator.pauseBeforeRetry();
      }
    }
  }

  private static List<Key> keys(RangeScan scan) {
    return scan.list().stream().map(Entry::key).toList();
  }

  /// A random key from `low` to `high`, so that a short scan can begin anywhere in a large shard.
  static Key between(Key low, Key high, Random random) {
    BigInteger span = position(high).subtract(position(low)).add(BigInteger.ONE);
    BigInteger offset = new BigInteger(span.bitLength() + Long.SIZE, random).mod(span);
    // Set a bit above the key's bytes, so that `toByteArray` keeps leading zeros.
    byte[] bytes = position(low).add(offset).setBit(POSITION_BYTES * Byte.SIZE).toByteArray();
    Key drawn = Key.wrap(Arrays.copyOfRange(bytes, 1, bytes.length));
    return Collections.min(List.of(high, Collections.max(List.of(low, drawn))));
  }

  private static BigInteger position(Key key) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), POSITION_BYTES));
  }

  @Override
  public void close() {
    operator.close();
  }
}
