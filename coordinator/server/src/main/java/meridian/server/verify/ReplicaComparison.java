package meridian.server.verify;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import meridian.admin.AdminException;
import meridian.admin.Comparison;
import meridian.admin.Comparison.Chunk;
import meridian.admin.Comparison.Difference;
import meridian.admin.Comparison.Hashes;
import meridian.admin.Comparison.Position;
import meridian.admin.HexKeys;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.VerifyRequest;
import meridian.model.ErrorReason;
import meridian.model.ShardId;
import meridian.model.ShardMap;

/// Compares one batch of a shard's keys across its replicas. All replicas read at the same
/// timestamp, so that concurrent writes do not make correct replicas appear different (rule S18).
///
/// The replicas first hash chunks of keys. After the last chunk on which they agree, they hash
/// single keys to locate the differences. Each batch uses a new timestamp, so a long verification
/// does not require servers to retain old versions.
public final class ReplicaComparison {
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// Sends a request to a server, and waits for the answer.
  public interface Servers {
    <Q extends Request, A> A call(String node, Route<Q, A> route, Q request)
        throws AdminException, InterruptedException;
  }

  private interface Question<A> {
    A ask(String node) throws AdminException, InterruptedException;
  }

  private final Servers servers;
  private final ShardId shard;
  private final Optional<String> shardEnd;

  /// The members that have answered every request so far.
  private final SortedSet<String> members = new TreeSet<>();

  private final SortedMap<String, String> unverified = new TreeMap<>();
  private final List<Difference> differences = new ArrayList<>();
  private boolean isStale;
  private long keys;

  public ReplicaComparison(Servers servers, ShardMap.Shard shard) {
    this.servers = servers;
    this.shard = shard.id();
    this.shardEnd = shard.range().end().map(HexKeys::format);
    shard.replicas().forEach(member -> members.add(member.toString()));
  }

  public Comparison run(VerifyRequest.Compare request) throws InterruptedException {
    for (String node : request.skip()) {
      if (members.remove(node)) {
        unverified.put(node, "skipped after an earlier failure");
      }
    }
    Position at = newestPosition();
    Optional<String> next = compareChunks(request.from(), at);
    if (next.isPresent()) {
      next = compareKeys(next.get(), at);
    }
    return new Comparison(
        shard.toString(),
        List.copyOf(members),
        unverified,
        isStale,
        keys,
        differences,
        next,
        shardEnd);
  }

  private Position newestPosition() throws InterruptedException {
    Collection<Position> all =
        askAll(
                node ->
                    servers.call(
                        node,
                        Routes.REPLICA_POSITION,
                        new VerifyRequest.Position(node, shard.number())))
            .values();
    return new Position(
        all.stream().mapToLong(Position::slot).max().orElse(0),
        all.stream().mapToLong(Position::timestamp).max().orElse(0));
  }

  /// Compares the replicas' chunk hashes. Returns the key that follows the leading chunks on which
  /// all replicas agree, or empty if they agree up to the end of the shard.
  private Optional<String> compareChunks(String from, Position at) throws InterruptedException {
    Collection<Hashes> all = askAll(node -> hashes(node, from, at, false)).values();
    List<Chunk> common =
        all.stream().map(Hashes::chunks).reduce(ReplicaComparison::commonPrefix).orElse(List.of());
    keys += common.stream().mapToLong(Chunk::keys).sum();
    if (all.stream().allMatch(one -> one.next().isEmpty() && one.chunks().equals(common))) {
      return Optional.empty();
    }
    return Optional.of(
        common.isEmpty() ? from : HexKeys.format(HexKeys.parse(common.getLast().last()).next()));
  }

  private static List<Chunk> commonPrefix(List<Chunk> one, List<Chunk> other) {
    int mismatch = Arrays.mismatch(one.toArray(), other.toArray());
    return mismatch < 0 ? one : one.subList(0, mismatch);
  }

  /// Compares single keys as far as every replica has read, and records the differences. Returns
  /// the key at which the next batch must start, or empty at the end of the shard.
  private Optional<String> compareKeys(String from, Position at) throws InterruptedException {
    Map<String, Hashes> all = askAll(node -> hashes(node, from, at, true));
    Optional<String> next =
        all.values().stream().flatMap(one -> one.next().stream()).min(Comparator.naturalOrder());
    SortedMap<String, SortedMap<String, String>> byKey = new TreeMap<>();
    all.forEach(
        (node, answer) -> {
          for (Chunk chunk : answer.chunks()) {
            byKey.computeIfAbsent(chunk.last(), _ -> new TreeMap<>()).put(node, chunk.hash());
          }
        });
    next.map(byKey::headMap).orElse(byKey).forEach(this::compareKey);
    return next;
  }

  private void compareKey(String key, SortedMap<String, String> hashes) {
    keys++;
    members.forEach(node -> hashes.putIfAbsent(node, "absent"));
    if (Set.copyOf(hashes.values()).size() > 1) {
      differences.add(new Difference(key, hashes));
    }
  }

  private Hashes hashes(String node, String from, Position at, boolean eachKey)
      throws AdminException, InterruptedException {
    var request =
        new VerifyRequest.Hashes(
            node, shard.number(), from, shardEnd, at.slot(), at.timestamp(), eachKey);
    long start = System.nanoTime();
    while (System.nanoTime() - start < CATCH_UP_TIME.toNanos()) {
      Hashes answer = servers.call(node, Routes.REPLICA_HASHES, request);
      if (!answer.isBehind()) {
        return answer;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    throw new AdminException(
        ErrorReason.UNAVAILABLE,
        "it is catching up, or waits for a leader or an undecided transaction");
  }

  /// Asks all members concurrently, and drops those that fail.
  private <A> Map<String, A> askAll(Question<A> question) throws InterruptedException {
    Map<String, Future<A>> calls = new TreeMap<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      members.forEach(node -> calls.put(node, threads.submit(() -> question.ask(node))));
    }
    Map<String, A> answers = new TreeMap<>();
    for (var call : calls.entrySet()) {
      try {
        answers.put(call.getKey(), call.getValue().get());
      } catch (ExecutionException failed) {
        if (!(failed.getCause() instanceof AdminException refused)) {
          throw new IllegalStateException(failed);
        }
        members.remove(call.getKey());
        unverified.put(call.getKey(), refused.getMessage());
        isStale |= refused.reason() == ErrorReason.CONFLICT;
      }
    }
    return answers;
  }
}
