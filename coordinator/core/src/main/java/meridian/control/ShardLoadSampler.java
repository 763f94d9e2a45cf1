package meridian.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.directory.ClusterMeasurements;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.TxnPart;
import meridian.storage.tables.SplitKeyFinder;

/// Counts the vote and read requests to a node's replicas, and samples their keys. One thread
/// counts, and any thread may collect the counts.
public final class ShardLoadSampler {
  private static final int SAMPLES = 128;

  /// A split key must leave at least `1 / PARTS` of the load on each side.
  private static final int PARTS = 4;

  private static final class Count {
    long requests;
    final List<Key> keys = new ArrayList<>();
  }

  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<ShardId, Count> counts = new HashMap<>();

  public void count(Message message) {
    if (message instanceof ParticipantMessage.PrepareTxn m) {
      count(m.part());
    } else if (message instanceof ParticipantMessage.ReadRequest m && m.isGroup()) {
      m.ranges().forEach(key -> count(m.shard(), 1, _ -> key.keys().start()));
    } else if (message instanceof ParticipantMessage.ReadRequest m) {
      count(m.shard(), m.ranges().size(), i -> m.ranges().get(i).keys().start());
    } else if (message instanceof LeaderlessMessage.Propose m) {
      count(m.part());
    } else if (message instanceof LeaderlessMessage.PreAccept m) {
      count(m.part());
    } else if (message instanceof LeaderlessMessage.QuorumRead m) {
      count(m.shard(), 1, _ -> m.key());
    }
  }

  private void count(TxnPart part) {
    int reads = part.reads().size();
    count(
        part.shard(),
        reads + part.writes().size(),
        i -> i < reads ? part.reads().get(i).range().start() : part.writes().get(i - reads).key());
  }

  /// Counts a request and samples its keys. Reservoir sampling gives every request the same
  /// probability.
  private synchronized void count(ShardId shard, int keyCount, IntFunction<Key> keys) {
    Count count = counts.computeIfAbsent(shard, any -> new Count());
    long place = random.nextLong(++count.requests);
    if (place < SAMPLES && keyCount > 0) {
      Key key = keys.apply(random.nextInt(Math.min(keyCount, SAMPLES)));
      if (count.keys.size() < SAMPLES) {
        count.keys.add(key);
      } else {
        count.keys.set((int) place, key);
      }
    }
  }

  /// Returns each shard's requests per second over the elapsed time `since`, and resets the counts.
  synchronized Map<ShardId, ClusterMeasurements.Amount> take(Duration since) {
    Map<ShardId, ClusterMeasurements.Amount> loads = new HashMap<>();
    counts.forEach(
        (shard, count) ->
            loads.put(
                shard,
                new ClusterMeasurements.Amount(
                    count.requests * 1_000 / Math.max(1, since.toMillis()), middle(count.keys))));
    counts.clear();
    return loads;
  }

  /// Returns a key that roughly halves the load. Empty if one key has nearly all the load, since no
  /// split would help.
  private static Optional<Key> middle(List<Key> keys) {
    Collections.sort(keys);
    return IntStream.rangeClosed(
            Math.max(1, keys.size() / PARTS), keys.size() - Math.max(1, keys.size() / PARTS))
        .filter(i -> !keys.get(i).equals(keys.get(i - 1)))
        .boxed()
        .min(Comparator.comparingInt(i -> Math.abs(keys.size() / 2 - i)))
        .map(i -> SplitKeyFinder.between(keys.get(i - 1), keys.get(i)));
  }
}
