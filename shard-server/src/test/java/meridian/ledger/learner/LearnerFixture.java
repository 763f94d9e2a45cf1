package meridian.ledger.learner;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.ledger.dispersal.HeadsAdvertisement;
import meridian.ledger.dispersal.ShareRequest;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Heads;
import meridian.ledger.format.LedgerArchive;
import meridian.ledger.format.TestChain;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// A learner whose servers serve test chains. A server's address is its number.
final class LearnerFixture implements LearnerHost {
  static final long RETENTION_MILLIS = 1_000;

  final SortedMap<ShardId, TestChain> chains = new TreeMap<>();
  final List<String> servers = new ArrayList<>(List.of("1", "2", "3"));
  final Set<String> silent = new TreeSet<>();
  final Set<String> withholding = new TreeSet<>();
  final Set<String> pruned = new TreeSet<>();
  final Set<String> garbling = new TreeSet<>();
  final Map<String, HeadsAdvertisement> falseOffers = new TreeMap<>();
  final Set<String> named = new TreeSet<>();
  final StringBuilder warnings = new StringBuilder();
  final StateStore disk = new MemoryDisk(new WireRecordFormat()).openState();
  LearnerState state = new LearnerState(disk, RETENTION_MILLIS, this::readMeanwhile);
  long shareBytes;
  int offers;
  int rounds = 4;
  boolean allowsStale = true;
  Runnable duringDeletion = () -> {};
  private final Deque<Runnable> answers = new ArrayDeque<>();

  private record Archive(SortedMap<ShardId, TestChain> chains) implements LedgerArchive {
    @Override
    public List<ShardId> shards() {
      return List.copyOf(chains.keySet());
    }

    @Override
    public Optional<ChainReader> chain(ShardId shard) {
      return Optional.ofNullable(chains.get(shard));
    }

    @Override
    public void prune(ShardId shard, long belowHeight) {
      throw new UnsupportedOperationException();
    }
  }

  TestChain chain(int shard, KeyRange keys) {
    var chain = new TestChain(new ShardId(shard), keys);
    chains.put(new ShardId(shard), chain);
    return chain;
  }

  private void readMeanwhile() {
    duringDeletion.run();
  }

  void pin() {
    SortedMap<ShardId, Head> heads = new TreeMap<>();
    chains.forEach((shard, chain) -> heads.put(shard, chain.head().orElseThrow()));
    state.initialize(new Heads(heads));
  }

  void restart() {
    answers.clear();
    state = new LearnerState(disk, RETENTION_MILLIS, this::readMeanwhile);
  }

  void follow(Hash... accepted) {
    if (!state.isInitialized()) {
      pin();
    }
    var learner = new Learner(state, List.of("1", "2", "3"), Set.of(accepted), this);
    for (int round = 0; round < rounds; round++) {
      learner.poll();
      while (!answers.isEmpty()) {
        answers.remove().run();
      }
    }
  }

  /// The rows of the newest snapshot, or the reason for a refusal.
  String read() {
    return read(Reading.Mode.NOW, Timestamp.ZERO, false);
  }

  String read(Reading.Mode mode, Timestamp at, boolean reverse) {
    var rows = new StringJoiner(" ");
    for (var rest = Optional.of(KeyRange.ALL); rest.isPresent(); ) {
      var request =
          new ClientMessage.Read(
              1, List.of(new Reading.Range(rest.get(), 1, reverse)), mode, 1, at, allowsStale);
      var reply =
          new LearnerReads(state.copy()).answer(NodeId.NONE, request, new Now(0, 0)).orElseThrow();
      if (reply instanceof ClientMessage.Refused refused) {
        return refused.reason().name();
      }
      var result = ((ClientMessage.ReadDone) reply).results().getFirst();
      result
          .pages()
          .getFirst()
          .rows()
          .forEach(row -> rows.add(row.key().toUtf8() + "=" + row.value().toUtf8()));
      rest = result.rest();
    }
    return rows.toString();
  }

  @Override
  public void requestOffer(String address, Consumer<Optional<byte[]>> callback) {
    assertTrue(servers.contains(address), address);
    offers++;
    var members =
        servers.stream()
            .map(n -> new HeadsAdvertisement.Server(new NodeId(Long.parseLong(n)), n))
            .toList();
    HeadsAdvertisement offer =
        falseOffers.getOrDefault(address, HeadsAdvertisement.of(members, new Archive(chains)));
    if (!silent.contains(address)) {
      answers.add(() -> callback.accept(Optional.of(offer.encode())));
    }
  }

  @Override
  public void requestShare(
      String address, ShareRequest request, Consumer<Optional<byte[]>> callback) {
    if (withholding.contains(address)) {
      return;
    }
    Optional<byte[]> share =
        request
            .read(new Archive(chains))
            .filter(_ -> !pruned.contains(address))
            .map(request::answer);
    shareBytes += share.map(bytes -> bytes.length).orElse(0);
    share.filter(_ -> garbling.contains(address)).ifPresent(new Random(1)::nextBytes);
    answers.add(() -> callback.accept(share));
  }

  @Override
  public void faulty(String server, String evidence) {
    named.add(server);
  }

  @Override
  public void warn(String subject, String problem) {
    warnings.append(problem);
  }
}
